package providers

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/types"

	"kubehenge.dev/steps"
)

// step is one part of starting or stopping the providers of a distribution. Each looks before it acts, so that it may
// be repeated, and the agent killed after any of them.
// Its function says whether it had nothing to do.
type step = steps.Step[func(p *Providers, ctx context.Context, distribution string) (was bool, err error)]

// errLater ends the steps for this round without a failure.
var errLater = errors.New("the next round goes on")

// starting are the steps by which a distribution's providers run.
func starting(distribution string) []step { return scaling(distribution, 1) }

// stopping are the steps by which they cease to: their webhooks admit the deletion of the class's objects, so that those
// go first, and a class that comes meanwhile must not take the providers for serving.
func stopping(distribution string) []step {
	return append([]step{
		{Name: "remove classes", Do: (*Providers).removeClasses},
		{Name: "forget that they serve", Do: (*Providers).forget},
	}, scaling(distribution, 0)...)
}

// scaling is a step for each provider.
func scaling(distribution string, replicas int32) []step {
	var list []step
	for _, key := range Deployments[distribution] {
		list = append(list, step{Name: "scale " + key.Name, Do: scaleOne(key, replicas)})
	}
	return list
}

func scaleOne(key types.NamespacedName, replicas int32) func(*Providers, context.Context, string) (bool, error) {
	return func(p *Providers, ctx context.Context, _ string) (bool, error) { return p.scale(ctx, key, replicas) }
}

// take takes the steps in order, and says whether all of them were taken and none had anything to do.
func (p *Providers) take(ctx context.Context, distribution string, list []step) (was bool, err error) {
	was = true
	err = steps.Run(list, steps.Options{Interrupt: p.interrupt}, func(s step) error {
		had, err := s.Do(p, ctx, distribution)
		was = was && had
		return err
	})
	if errors.Is(err, errLater) {
		return false, nil
	}
	return was && err == nil, err
}

func (p *Providers) forget(_ context.Context, distribution string) (bool, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.serving, distribution)
	delete(p.starting, distribution)
	return true, nil
}
