package agent

import (
	"context"

	"kubehenge.dev/agent/providers"
)

// addProviders runs the providers of a distribution only while a cluster uses it.
func (p *parts) addProviders(context.Context) error {
	if !p.options.ScaleProviders {
		return nil
	}
	part := &providers.Providers{
		Client: p.manager.GetClient(), Direct: p.manager.GetAPIReader(), Desired: p.store.Get, Clock: p.clock, Wake: p.wakeAll,
		Collect: p.reconciler.CollectClass,
	}
	part.Prepare()
	p.reconciler.Prerequisites = append(p.reconciler.Prerequisites, part.Ensure)
	return p.manager.Add(part)
}
