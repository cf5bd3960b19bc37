package orphans

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/agent/periodic"
	"kubehenge.dev/agent/status"
	"kubehenge.dev/api/v1alpha1"
	"kubehenge.dev/proxmox"
)

const (
	// Every is the time between two looks.
	Every = 30 * time.Second
	// patience is how long a VM must belong to nobody to be told of: deletions and clones pass through that state.
	patience = 5 * time.Minute
	// suspicion is how long it must to be noted, so that another agent goes on counting.
	suspicion = time.Minute
	// Topic is the board's topic of orphans.
	Topic = "orphans"
	// OthersTopic is the board's topic of other VMs in a cluster's pool.
	OthersTopic = "other VMs"
)

// Guests is Proxmox VE's list of guests; *proxmox.Cache is one.
type Guests interface {
	// Machines is all guests that the agent's token may see.
	Machines(ctx context.Context) ([]proxmox.Machine, error)
}

// Watch finds orphans and lists them at their claims.
type Watch struct {
	// Client reads from the cache and writes.
	Client client.Client
	// Fleet is the platform's settings in force; nil before the first.
	Fleet func() *v1alpha1.Fleet
	// Guests is Proxmox VE's list; Config is a VM's configuration.
	Guests Guests
	Config func(ctx context.Context, vmid int) (proxmox.MachineConfig, error)
	// Board shows what is found at the claims.
	Board *status.Board
	// Events tells people at the claim; nil tells nobody.
	Events events.EventRecorder
	// Clock is the time.
	Clock clock.WithTicker

	// seen is since when each VM belongs to nobody: this process' memory. What a claim lists already has waited, or says
	// since when.
	seen map[lone]spell
}

// lone is a VM of a claim's that belongs to nobody.
type lone struct {
	claim types.NamespacedName
	vmid  int
}

// spell is since when a VM belongs to nobody. Another name is another VM; there is none while its node does not report.
type spell struct {
	name  string
	since time.Time
}

// Start looks until the context ends.
func (w *Watch) Start(ctx context.Context) error {
	return periodic.Loop{Name: "orphans", Clock: w.Clock, Round: w.Look, Pause: periodic.Every(Every)}.Start(ctx)
}

// Look compares once what Proxmox VE shows with what machines there are.
func (w *Watch) Look(ctx context.Context) error {
	fleet := w.Fleet()
	if fleet == nil {
		return nil
	}
	// The guests come first: one that is made in between is then not seen, and none is without its machine.
	guests, err := w.Guests.Machines(ctx)
	if err != nil {
		return fmt.Errorf("look for orphaned VMs: %w", err)
	}
	s, err := gather(ctx, w.Client, fleet, guests)
	if err != nil {
		return err
	}
	found, before := s.find(), w.seen
	w.seen = map[lone]spell{}
	var errs []error
	for i := range s.claims {
		c := &s.claims[i]
		key := client.ObjectKeyFromObject(c)
		orphans, suspects := w.lasting(c, found[key].orphans, before)
		others, _ := w.lasting(c, found[key].others, before)
		// A cluster that is gone has its pool emptied next, and what is in there is named by that.
		errs = append(errs, w.report(ctx, c, w.identified(ctx, c, orphans), suspects, s.clusters[key] == nil))
		w.sayOthers(key, others, s.clusters[key] == nil)
	}
	return errors.Join(errs...)
}

// gather reads machines and claims.
func gather(ctx context.Context, r client.Reader, fleet *v1alpha1.Fleet, guests []proxmox.Machine) (*sight, error) {
	clusters, err := machines.List(ctx, r)
	if err != nil {
		return nil, err
	}
	var claims v1alpha1.ClusterClaimList
	if err := r.List(ctx, &claims, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("read claims: %w", err)
	}
	return &sight{workloadPool: fleet.Spec.Proxmox.WorkloadPool, claims: claims.Items, clusters: clusters, guests: guests}, nil
}
