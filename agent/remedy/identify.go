package remedy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/proxmox"
)

// A machine's VMID does not say whose VM has it: a clone that failed leaves it free, people delete VMs, and whoever makes
// the next one may get it. So the patrol finds out whose each VM is (machines.VM.Owns) before it says or does anything.

// whose says whose the VM with a machine's VMID is.
type whose int

const (
	// unclear: nobody has said yet.
	unclear whose = iota
	// own: it is proven to be the machine's.
	own
	// nobody: the VMID is free.
	nobody
	// hidden: a VM has it that Kubehenge may not see. The provider once saw the machine's own, which somebody may have
	// taken out of its pool.
	hidden
	// stranger: it is another VM.
	stranger
)

// holder is what is known of a VMID that a machine has noted.
type holder struct {
	whose
	vmid int
	// since is when it became so, asked when Proxmox VE was last asked about the VM itself.
	since, asked time.Time
	// row is how the list showed the VM then.
	row machines.Guest
	// freed is true once the VMID was free: what has it since is not the machine's.
	freed bool
}

const (
	// asksPerRound is how many VMs are asked about in a round, those first that have waited longest.
	asksPerRound = 20
	// asksAgain is how long an answer about a listed VM holds while its row stays the same.
	asksAgain = 5 * time.Minute
	// settles is how long a VM must be another's, or out of sight, to be taken for it: lists are up to twenty seconds old.
	settles = 30 * time.Second
)

// whose is what is known of a machine's VM and has lasted.
func (p *Patrol) whose(m *machines.Machine, now time.Time) whose {
	h := p.holders[m.UID]
	if (h.whose == hidden || h.whose == stranger) && now.Sub(h.since) < settles {
		return unclear
	}
	return h.whose
}

// identify finds out whose the machines' VMs are. Mostly the list tells; where it leaves doubt, the VM's configuration is
// read. A question that fails changes nothing of what is known.
func (p *Patrol) identify(ctx context.Context, all map[types.NamespacedName]*machines.Cluster, r *round) error {
	if r.guests == nil {
		return nil
	}
	before := p.holders
	p.holders = map[types.UID]holder{}
	var open []*machines.Machine
	for _, c := range all {
		for _, m := range c.Machines {
			h := before[m.UID]
			if h.vmid != m.VM.ID {
				h = holder{vmid: m.VM.ID, since: r.now}
			}
			found, asks := r.glance(m, h)
			if asks {
				open = append(open, m)
			}
			p.holders[m.UID] = h.become(found, r.now)
		}
	}
	slices.SortFunc(open, func(a, b *machines.Machine) int {
		return cmp.Or(p.holders[a.UID].asked.Compare(p.holders[b.UID].asked), cmp.Compare(a.Name, b.Name))
	})
	var errs []error
	for _, m := range open[:min(len(open), asksPerRound)] {
		errs = append(errs, p.ask(ctx, m, r))
	}
	return errors.Join(errs...)
}

func (h holder) become(found whose, now time.Time) holder {
	if h.whose != found {
		h.whose, h.since = found, now
	}
	h.freed = h.freed || found == nobody
	return h
}

// glance is what the list tells of a machine's VM, and whether that leaves a question.
func (r *round) glance(m *machines.Machine, h holder) (found whose, asks bool) {
	row, listed := r.guests[m.VM.ID]
	shown, unseen := machines.GuestOf(&row, nil), m.VM
	unseen.ProviderID = ""
	switch {
	case m.VM.ID == 0, m.VM.Busy && m.VM.Reason != machines.TaskFailed && !machines.StartFailed(m.VM.Reason, m.VM.Message):
		return unclear, false
	case !listed:
		return h.whose, true
	// The name and the pool prove a VM that the provider has not seen yet, and are enough for one whose node is ready.
	case (m.Ready || m.VM.ProviderID == "") && unseen.Owns(shown):
		return own, false
	case r.silent(row), h.whose != unclear && h.row == shown && r.now.Sub(h.asked) < asksAgain:
		return h.whose, false
	}
	return h.whose, true
}

// silent is true for a VM whose node cannot be asked about it.
func (r *round) silent(row proxmox.Machine) bool {
	host, known := r.hosts[row.Node]
	return row.Status == "unknown" || r.hosts != nil && (!known || !host.Online)
}

func (p *Patrol) ask(ctx context.Context, m *machines.Machine, r *round) error {
	row, listed := r.guests[m.VM.ID]
	h := p.holders[m.UID]
	h.asked, h.row = r.now, machines.GuestOf(&row, nil)
	found, err := p.find(ctx, m.VM, row, listed, h)
	if err == nil {
		h = h.become(found, r.now)
	}
	p.holders[m.UID] = h
	if err != nil {
		return fmt.Errorf("find out whose VM %d is, which %s/%s has noted: %w", m.VM.ID, m.Namespace, m.Name, err)
	}
	return nil
}

func (p *Patrol) find(ctx context.Context, vm machines.VM, row proxmox.Machine, listed bool, h holder) (whose, error) {
	if !listed {
		taken, err := p.VMs.Taken(ctx, vm.ID)
		switch {
		case err != nil:
			return unclear, err
		case !taken:
			return nobody, nil
		case vm.ProviderID == "" || h.freed:
			return stranger, nil // the machine never had a VM, or has none any more
		}
		return hidden, nil
	}
	config, err := p.VMs.Config(ctx, vm.ID)
	if err != nil {
		return unclear, err
	}
	switch g := machines.GuestOf(&row, config); {
	case vm.Owns(g):
		return own, nil
	case vm.MayBecome(g):
		return unclear, nil
	}
	return stranger, nil
}
