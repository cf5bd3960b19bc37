package agent

import (
	"context"

	"kubehenge.dev/agent/ha"
)

// addHA has Proxmox VE's HA manager kept as it is to be, with a token of its own: only Sys.Console on / may write
// there, which the agent's other work must not have.
func (p *parts) addHA(context.Context) error {
	return ha.Setup(p.manager, &ha.Keeper{
		Client: p.manager.GetClient(), Fleet: p.store.Fleet, Lists: p.lists, Fresh: p.proxmox.Machines().List, HA: p.ha,
		Board: p.board, Events: p.events(), Clock: p.clock,
	})
}
