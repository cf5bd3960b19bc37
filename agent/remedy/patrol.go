package remedy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/agent/status"
	"kubehenge.dev/api/v1alpha1"
	"kubehenge.dev/proxmox"
	"kubehenge.dev/steps"
)

// Every is the time between two rounds. With the ailments' own patience it keeps recognition under two minutes.
const Every = 15 * time.Second

// Lists are Proxmox VE's lists of guests and nodes; *proxmox.Cache has them.
type Lists interface {
	// Machines is all guests that the agent's token may see.
	Machines(ctx context.Context) ([]proxmox.Machine, error)
	Nodes(ctx context.Context) ([]proxmox.Node, error)
}

// VMs is what Proxmox VE says of single VMs; proxmox.Machines has it.
type VMs interface {
	// Taken says whether a VMID is any guest's, one that the token may not see included.
	Taken(ctx context.Context, vmid int) (bool, error)
	Config(ctx context.Context, vmid int) (proxmox.MachineConfig, error)
}

// Patrol looks at all machines and has the stuck ones replaced.
type Patrol struct {
	// Client reads from the cache and writes.
	Client client.Client
	// Direct reads from the API server, where a stale answer would do harm.
	Direct client.Reader
	// Lists are Proxmox VE's, VMs what it says of single VMs.
	Lists Lists
	VMs   VMs
	// Fleet is the platform's settings in force; nil before the first.
	Fleet func() *v1alpha1.Fleet
	// Board shows what is found at the claims.
	Board *status.Board
	// Events tells people at the claim what was done; nil tells nobody.
	Events events.EventRecorder
	// Clock is the time.
	Clock clock.PassiveClock

	// seen is since when each machine suffers from what, and since when it is marked: this process' memory, whose
	// loss costs as long as an ailment must last. What must last long is read from live objects and from Proxmox VE.
	seen map[sight]time.Time
	// holders is what is known of the VMs with the machines' VMIDs, by machine.
	holders map[types.UID]holder
	// posted are the sentences on the board.
	posted    map[post]string
	interrupt steps.Hook // tests only
}

// sight is an ailment of a machine, or its mark.
type sight struct {
	machine types.UID
	what    string
}

// marked is the sight of the mark.
const marked = "marked"

// round is what one round sees.
type round struct {
	now time.Time
	// guests is Proxmox VE's list by VMID; nil where it cannot be believed.
	guests map[int]proxmox.Machine
	// hosts are its nodes by name; nil while no machine gives reason to ask.
	hosts map[string]proxmox.Node
	// joined is when the newest machine was made that has joined its cluster.
	joined time.Time
	// before are the sights of the round before.
	before map[sight]time.Time
	// nudges counts what may be done so many times in a round.
	nudges int
}

// Round looks at every cluster once. A cluster that cannot be treated does not keep the others from it.
func (p *Patrol) Round(ctx context.Context) error {
	list, err := p.Lists.Machines(ctx)
	if err != nil {
		return fmt.Errorf("look after the machines: %w", err)
	}
	all, err := machines.List(ctx, p.Client)
	if err != nil {
		return err
	}
	hosts, err := p.hosts(ctx, all)
	if err != nil {
		return err
	}
	// From here on nothing ends the round, so that no sight is forgotten over a call that fails.
	r := &round{now: p.Clock.Now(), guests: index(list), hosts: hosts, joined: newest(all), before: p.seen}
	p.seen = map[sight]time.Time{}
	errs := []error{p.identify(ctx, all, r)}
	for _, key := range slices.SortedFunc(maps.Keys(all), compareKeys) {
		errs = append(errs, p.visit(ctx, all[key], r))
	}
	p.forgetGone(all)
	return errors.Join(errs...)
}

// visit looks at one cluster. What is kept from harm comes before what is changed.
func (p *Patrol) visit(ctx context.Context, c *machines.Cluster, r *round) error {
	err := p.spareStrangers(ctx, c, r)
	p.sayTaken(ctx, c, r)
	p.sayUnreachable(c, r)
	p.sayQuorum(c, r)
	return errors.Join(err, p.await(ctx, c, r), p.nudge(ctx, c, r), p.letGo(ctx, c, r), p.tend(ctx, p.look(c, r)))
}

func compareKeys(a, b types.NamespacedName) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// index is the list by VMID; nil for an empty one, which shows a token that may see nothing rather than that all VMs
// are gone.
func index(list []proxmox.Machine) map[int]proxmox.Machine {
	if len(list) == 0 {
		return nil
	}
	guests := make(map[int]proxmox.Machine, len(list))
	for _, g := range list {
		guests[g.VMID] = g
	}
	return guests
}

func newest(all map[types.NamespacedName]*machines.Cluster) (last time.Time) {
	for _, c := range all {
		for _, m := range c.Machines {
			if m.Ready && m.Created.After(last) {
				last = m.Created
			}
		}
	}
	return last
}

// keep remembers since when something is seen without a break.
func (p *Patrol) keep(what sight, r *round) time.Time {
	since, known := r.before[what]
	if !known {
		since = r.now
	}
	p.seen[what] = since
	return since
}

func (p *Patrol) markedSince(who *patient, now time.Time) time.Time {
	if since, known := p.seen[sight{who.UID, marked}]; known {
		return since
	}
	return now
}
