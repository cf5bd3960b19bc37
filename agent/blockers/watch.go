package blockers

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/agent/periodic"
	"kubehenge.dev/proxmox"
)

const (
	// Every is the time between two rounds.
	Every = 15 * time.Second
	// patience is how long a machine may stay as it is before it counts as stuck. Proxmox VE refuses the first try of
	// every deletion, since the VM has not stopped yet.
	patience = 20 * time.Second
	// perRound is how many machines are looked at in a round, the others wait for theirs; each is left alone for a while
	// after. That bounds what a VM costs that nobody lets go for days.
	perRound, between = 4, 2 * Every
)

// Proxmox is what is asked of Proxmox VE.
type Proxmox struct {
	// Machines lists all VMs; *proxmox.Cache has it from memory.
	Machines func(context.Context) ([]proxmox.Machine, error)
	// Nodes lists the nodes, from memory too.
	Nodes func(context.Context) ([]proxmox.Node, error)
	// Config is the configuration of a VM of that list.
	Config func(context.Context, proxmox.Machine) (proxmox.MachineConfig, error)
	// Replication lists the replication jobs.
	Replication func(context.Context) ([]proxmox.ReplicationJob, error)
	// History has the tasks that failed.
	History proxmox.History
}

// Watch looks for what blocks machines, and remembers it for the claims' sentences: it is a status.Refusals.
type Watch struct {
	// Client reads from the cache.
	Client client.Reader
	// Proxmox is asked about machines that are stuck.
	Proxmox Proxmox
	// Wake is called with the clusters of which something else is known than before.
	Wake func(...types.NamespacedName)
	// Clock is the time.
	Clock clock.WithTicker

	// seen is since when machines are as they are.
	seen map[types.UID]sight

	mu    sync.Mutex
	notes map[types.NamespacedName]note
}

// sight is a state of a machine, and since when it is seen.
type sight struct {
	state         string
	since, looked time.Time
}

// note is what is known of a VM.
type note struct {
	cluster types.NamespacedName
	// said is in Proxmox VE's own words.
	said string
}

// Why implements status.Refusals. Since when it is so, the machine's own time tells, which survives a restart.
func (w *Watch) Why(namespace, machine string) (string, time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.notes[types.NamespacedName{Namespace: namespace, Name: machine}].said, time.Time{}
}

// Start implements manager.Runnable.
func (w *Watch) Start(ctx context.Context) error {
	return periodic.Loop{Name: "blockers", Clock: w.Clock, Round: w.Round, Pause: periodic.Every(Every)}.Start(ctx)
}

// Round looks at the machines that are stuck.
func (w *Watch) Round(ctx context.Context) error {
	all, err := machines.List(ctx, w.Client)
	if err != nil {
		return err
	}
	stuck := w.stuck(all)
	known := w.still(stuck)
	stuck = slices.DeleteFunc(stuck, func(m *machines.Machine) bool { return w.Clock.Since(w.seen[m.UID].looked) < between })
	if len(stuck) > 0 {
		err = w.look(ctx, stuck[:min(len(stuck), perRound)], known)
	}
	w.replace(known)
	return err
}

// still are the notes of machines that are stuck as before.
func (w *Watch) still(stuck []*machines.Machine) map[types.NamespacedName]note {
	known := map[types.NamespacedName]note{}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, m := range stuck {
		if n, was := w.notes[vmKey(m)]; was {
			known[vmKey(m)] = n
		}
	}
	return known
}

// stuck are the machines that stay as they are, those first that were not looked at for the longest time.
func (w *Watch) stuck(all map[types.NamespacedName]*machines.Cluster) []*machines.Machine {
	now, seen := w.Clock.Now(), map[types.UID]sight{}
	var list []*machines.Machine
	for _, c := range all {
		for _, m := range c.Machines {
			state := stateOf(m)
			if state == "" {
				continue
			}
			s := w.seen[m.UID]
			if s.state != state {
				s = sight{state: state, since: now}
				if !m.Staying() {
					s.since = m.Leaving
				}
			}
			seen[m.UID] = s
			if now.Sub(s.since) >= patience {
				list = append(list, m)
			}
		}
	}
	w.seen = seen
	slices.SortFunc(list, func(a, b *machines.Machine) int {
		return cmp.Or(seen[a.UID].looked.Compare(seen[b.UID].looked), a.Created.Compare(b.Created), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// notReady is the state of a machine whose node was ready before.
const notReady = "NodeNotReady"

// stateOf is what a machine that can be blocked does now; empty for any other. The provider's own words come first.
func stateOf(m *machines.Machine) string {
	switch {
	case m.VM.ID == 0 || m.VM.Busy && m.Staying():
		return ""
	case !m.Staying():
		// A destroy task that fails is no error to the provider: it stays at Deleting.
		if m.VM.Reason != machines.DeletionFailed && m.VM.Reason != machines.Deleting {
			return ""
		}
	case m.Ready:
		return ""
	case m.Joined:
		return notReady
	case m.VM.Message != "":
		return ""
	}
	return m.VM.Reason
}

// replace takes what is known now, and wakes the clusters of which that is something else.
func (w *Watch) replace(known map[types.NamespacedName]note) {
	woken := map[types.NamespacedName]bool{}
	w.mu.Lock()
	for key, n := range known {
		if w.notes[key].said != n.said {
			woken[n.cluster] = true
		}
	}
	for key, n := range w.notes {
		if known[key].said == "" {
			woken[n.cluster] = true
		}
	}
	w.notes = known
	w.mu.Unlock()
	if len(woken) > 0 {
		w.Wake(slices.Collect(maps.Keys(woken))...)
	}
}

func vmKey(m *machines.Machine) types.NamespacedName {
	return types.NamespacedName{Namespace: m.Namespace, Name: m.VM.Name}
}
