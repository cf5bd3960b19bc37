package placement

import (
	"context"
	"errors"
	"fmt"
	gosync "sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/periodic"
	"kubehenge.dev/agent/status"
	"kubehenge.dev/agent/sync"
	"kubehenge.dev/proxmox"
)

// Source shows nodes, guests and storages in one call, and what single nodes and VMs say; *proxmox.Client is one.
type Source interface {
	Capacity(ctx context.Context) (proxmox.Capacity, error)
	Networks() proxmox.Networks
	Machines() proxmox.Machines
}

// How often Proxmox VE is looked at, in one call for all clusters.
const (
	// quietInterval while no cluster is about to place machines, busyInterval while one is.
	quietInterval = 15 * time.Second
	busyInterval  = 5 * time.Second
	// restLook is the least between two looks when a cluster that begins to place machines asks for a fresh one.
	restLook = 2 * time.Second
	// stale is how old a look may be to decide anything by.
	stale = time.Minute
)

// Placement looks at Proxmox VE and keeps the annotations of Clusters. Its loop and its controller work on the leader.
type Placement struct {
	// Client reads from the cache and writes.
	Client client.Client
	// Source is Proxmox VE as the agent's token sees it.
	Source Source
	// Store is the desired state, for what classes call their templates.
	Store *sync.Store
	// Board is where sentences for claims go.
	Board *status.Board
	// Clock is the time.
	Clock clock.WithTicker
	// Enqueue has clusters decided anew; Setup sets it.
	Enqueue func(...types.NamespacedName)

	history history
	facts   *facts // the loop's
	current atomic.Pointer[look]
	kick    chan struct{}

	mu gosync.Mutex
	// crowded and busy are clusters whose last decision found no node with room, and those about to place machines.
	crowded, busy map[types.NamespacedName]bool
}

// Prepare makes it ready; call it once.
func (p *Placement) Prepare() {
	p.history, p.kick = history{}, make(chan struct{}, 1)
	p.crowded, p.busy = map[types.NamespacedName]bool{}, map[types.NamespacedName]bool{}
}

// Start looks until the context ends.
func (p *Placement) Start(ctx context.Context) error {
	return periodic.Loop{Name: "placement", Clock: p.Clock, Round: p.look, Pause: p.interval, Wake: p.kick, Gap: restLook}.Start(ctx)
}

func (p *Placement) interval() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.busy) > 0 {
		return busyInterval
	}
	return quietInterval
}

// look looks at Proxmox VE once, and has clusters decided anew where something that lists depend on has changed.
func (p *Placement) look(ctx context.Context) error {
	before := p.current.Load()
	r, err := p.Source.Capacity(ctx)
	if err == nil && len(r.Nodes) == 0 {
		err = errors.New("Proxmox VE names no node")
	}
	now := p.Clock.Now()
	if err != nil {
		if before == nil || now.Sub(before.at) > stale {
			return errors.Join(err, p.wakeAll(ctx)) // to tell those that wait for it
		}
		return err
	}
	next := newLook(r, p.history, now)
	next.facts = p.gather(ctx, next)
	p.current.Store(next)
	if err := p.noteTemplates(ctx, next); err != nil {
		return err
	}
	if next.same(before) && now.Sub(before.at) <= stale {
		return nil
	}
	return p.wakeAll(ctx)
}

func (p *Placement) wakeAll(ctx context.Context) error {
	var clusters clusterv1.ClusterList
	if err := p.Client.List(ctx, &clusters, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list clusters: %w", err)
	}
	var keys []types.NamespacedName
	for i := range clusters.Items {
		if ours(&clusters.Items[i]) {
			keys = append(keys, client.ObjectKeyFromObject(&clusters.Items[i]))
		}
	}
	if p.Enqueue != nil {
		p.Enqueue(keys...)
	}
	return nil
}

// lookNow asks for a look before the next is due.
func (p *Placement) lookNow() {
	select {
	case p.kick <- struct{}{}:
	default: // it is asked for already
	}
}
