package agent

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/types"

	"kubehenge.dev/agent/corner"
	"kubehenge.dev/agent/volumes"
	"kubehenge.dev/proxmox"
)

// addVolumes has released volumes deleted, with each cluster's own token, and prepares what deletes all of a cluster's
// with the agent's when it goes.
func (p *parts) addVolumes(context.Context) error {
	locks := &volumes.Locks{}
	releaser := &volumes.Releaser{
		Agent: p.proxmox, Claims: p.manager.GetClient(), Secrets: p.manager.GetAPIReader(), Fleet: p.store.Fleet, Board: p.board,
		Locks: locks, Clock: p.clock, Every: p.options.VolumesEvery, Events: p.events(),
		Connect: func(t volumes.Token) (volumes.Proxmox, error) {
			return p.connect(proxmox.Options{TokenID: t.ID, Secret: t.Secret})
		},
	}
	p.volumes = keeper{&volumes.Drainer{Agent: p.proxmox, Locks: locks}, releaser}
	return p.manager.Add(releaser)
}

// keeper is what package corner asks of the volumes.
type keeper struct {
	*volumes.Drainer
	releaser *volumes.Releaser
}

// Hold implements corner.Volumes.
func (k keeper) Hold(vmid int) (done func(), free bool) { return k.Locks.Hold(vmid) }

// Suspect implements corner.Volumes.
func (k keeper) Suspect(cluster types.NamespacedName) { k.releaser.Suspect(cluster) }

// Release implements corner.Volumes. Where the owner VM is gone already, nothing is left that could be deleted.
func (k keeper) Release(ctx context.Context, o corner.Owner) error {
	err := k.Drain(ctx, volumes.Cluster{NamespacedName: o.Cluster, WorkloadPool: o.WorkloadPool, OwnerVMID: o.VMID})
	if errors.Is(err, volumes.ErrNoOwner) {
		return nil
	}
	return err
}
