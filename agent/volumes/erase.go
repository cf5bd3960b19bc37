package volumes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"kubehenge.dev/proxmox"
	"kubehenge.dev/steps"
)

// eraser deletes volumes of one cluster through its owner VM. It serves one piece of work and is not safe for
// concurrent use.
type eraser struct {
	cluster Cluster
	// agent finds and moves the owner VM; as deletes.
	agent, as Proxmox
	// after is called after each step of each volume, with the step's name; an error of it ends all work at once, as a
	// crash would. Tests set it.
	after func(step string) error

	// users are the VMs that have a volume, by volume; nil: not known. They are read again after each move.
	users map[string]int
	// bare is true while this work has taken the protection off the owner VM.
	bare bool
}

type eraseStep = steps.Step[func(*eraser, context.Context, Volume) error]

// eraseSteps delete one volume. Each looks before it acts, so that whoever begins again after any of them goes on.
var eraseSteps = []eraseStep{
	{Name: "see that no VM has the volume", Do: (*eraser).seeDetached},
	{Name: "have the owner VM on a node that reaches it", Do: (*eraser).reach},
	{Name: "make it an unused disk of the owner VM", Do: (*eraser).adopt},
	{Name: "take the owner VM's protection off", Do: func(e *eraser, ctx context.Context, _ Volume) error { return e.unprotect(ctx) }},
	{Name: "delete the unused disk", Do: (*eraser).free},
	{Name: "protect the owner VM again", Do: func(e *eraser, ctx context.Context, _ Volume) error { return e.protect(ctx) }},
	{Name: "see that it is gone", Do: (*eraser).seeGone},
}

// erase deletes volumes, those first that need no move. What cannot be deleted does not hold up the others.
func (e *eraser) erase(ctx context.Context, volumes []Volume) error {
	owner, err := findOwner(ctx, e.agent, e.cluster)
	if err != nil {
		return err
	}
	volumes = slices.Clone(volumes)
	slices.SortStableFunc(volumes, func(a, b Volume) int {
		return cmp.Or(cmp.Compare(distance(a, owner), distance(b, owner)), cmp.Compare(a.Node, b.Node))
	})
	var errs []error
	for _, v := range volumes {
		err := e.one(ctx, v)
		if errors.Is(err, steps.ErrInterrupted) || ctx.Err() != nil {
			return err
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// distance is 0 for a volume that the owner VM has where it is.
func distance(v Volume, owner proxmox.Machine) int {
	if v.reachedFrom(owner.Node) {
		return 0
	}
	return 1
}

func (e *eraser) one(ctx context.Context, v Volume) error {
	if v.VMID != e.cluster.OwnerVMID {
		return fmt.Errorf("volume %s belongs to VM %d and not to VM %d; it is left alone", v.ID, v.VMID, e.cluster.OwnerVMID)
	}
	err := steps.Run(eraseSteps, steps.Options{Interrupt: e.after}, func(s eraseStep) error {
		if err := s.Do(e, ctx, v); err != nil {
			return e.protectAfter(ctx, fmt.Errorf("delete volume %s: %w", v.ID, s.Wrap(err)))
		}
		return nil
	})
	if err != nil {
		return err
	}
	log.FromContext(ctx).Info("Deleted a volume", "volume", v.ID, "node", v.Node, "owner", v.VMID)
	return nil
}

// seeDetached sees that no VM of the cluster has the volume. Proxmox VE would not look: it deletes an unused disk
// although another VM uses it.
func (e *eraser) seeDetached(ctx context.Context, v Volume) error {
	if e.users == nil {
		users, err := usersOf(ctx, e.agent, e.cluster)
		if err != nil {
			return err
		}
		e.users = users
	}
	if vmid, used := e.users[v.ID]; used {
		return waitForDetach(v, vmid)
	}
	return nil
}

// adopt makes the volume an unused disk of the owner VM. Proxmox VE lets whoever may configure a VM's disks do that with
// volumes that bear the VM's VMID, and with others only who may configure the disks of their VMs too.
func (e *eraser) adopt(ctx context.Context, v Volume) error {
	config, err := e.as.Machines().Config(ctx, e.cluster.OwnerVMID)
	if err != nil {
		return err
	}
	if unusedNames(config)[v.ID] != "" {
		return nil
	}
	set := proxmox.MachineConfig{freeUnused(config): v.ID, "digest": config["digest"]}
	return e.as.Changes().Configure(ctx, e.cluster.OwnerVMID, set)
}

// free deletes the unused disk, and the volume with it. The digest makes sure that the entry still names it.
func (e *eraser) free(ctx context.Context, v Volume) error {
	config, err := e.as.Machines().Config(ctx, e.cluster.OwnerVMID)
	if err != nil {
		return err
	}
	name := unusedNames(config)[v.ID]
	if name == "" {
		return nil // by an attempt that did not live to see it
	}
	return deleteDisks(ctx, e.as, e.cluster.OwnerVMID, config, name)
}

// deleteDisks removes drives and unused disks from a VM, and waits for it: how long the deletion of a volume takes depends on
// its size and its storage.
func deleteDisks(ctx context.Context, px Proxmox, vmid int, config proxmox.MachineConfig, options ...string) error {
	task, err := px.Changes().Reconfigure(ctx, vmid, proxmox.MachineConfig{"digest": config["digest"]}, options...)
	if err == nil {
		_, err = px.Tasks().Wait(ctx, task, nil)
	}
	return err
}

func (e *eraser) seeGone(ctx context.Context, v Volume) error {
	owner, err := findOwner(ctx, e.agent, e.cluster)
	if err != nil {
		return err
	}
	left, err := e.as.Storages().Volumes(ctx, owner.Node, v.Storage, e.cluster.OwnerVMID)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(left, func(l proxmox.Volume) bool { return l.ID == v.ID }) {
		return fmt.Errorf("volume %s is still there", v.ID)
	}
	return nil
}
