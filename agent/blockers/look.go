package blockers

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/proxmox"
)

// round is what one round has asked of Proxmox VE already.
type round struct {
	*Watch
	guests map[int]proxmox.Machine
	// oldest is since when the first of the machines is as it is: tasks before that are of no interest.
	oldest time.Time
	jobs   []proxmox.ReplicationJob
	asked  bool // for jobs
	failed map[string][]proxmox.Task
}

// look finds out what blocks machines. What cannot be found out now stays as it was known.
func (w *Watch) look(ctx context.Context, stuck []*machines.Machine, known map[types.NamespacedName]note) error {
	list, err := w.Proxmox.Machines(ctx)
	if err != nil {
		return fmt.Errorf("look for what blocks machines: %w", err)
	}
	r := &round{Watch: w, guests: map[int]proxmox.Machine{}, failed: map[string][]proxmox.Task{}}
	for _, g := range list {
		r.guests[g.VMID] = g
	}
	r.oldest = begin(slices.MinFunc(stuck, func(a, b *machines.Machine) int { return begin(a).Compare(begin(b)) }))
	var errs []error
	for _, m := range stuck {
		s := w.seen[m.UID]
		s.looked = w.Clock.Now()
		w.seen[m.UID] = s
		said, err := r.blocker(ctx, m)
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("look for what blocks VM %d of %s: %w", m.VM.ID, m.Name, err))
		case said == "":
			delete(known, vmKey(m))
		default:
			known[vmKey(m)] = note{cluster: m.Key(), said: said}
		}
	}
	return errors.Join(errs...)
}

// begin is when a machine's deletion began, or for any other its making.
func begin(m *machines.Machine) time.Time {
	if m.Staying() {
		return m.Created
	}
	return m.Leaving
}

// stuckVM is the VM of a machine that stays as it is.
type stuckVM struct {
	*machines.Machine
	row    proxmox.Machine
	config proxmox.MachineConfig
}

// blocker is something that can block a VM; said is what Proxmox VE says of it then, empty where this is not it.
type blocker struct {
	name string
	said func(*round, context.Context, *stuckVM) (string, error)
}

// blockers are looked for in this order, the cheapest first.
var blockers = []blocker{
	{"a lost quorum", (*round).quorum},
	{"a lock", (*round).lock},
	{"a VM that is off", (*round).power},
	{"protection", (*round).protection},
	{"a replication job", (*round).replication},
	{"a task that failed", (*round).task},
}

// blocker is the first thing that is found. What is said may ask a person to change the VM, so it must be proven to be the
// machine's. Package remedy tells of VMs that are gone, out of their pool, or on a node that is offline.
func (r *round) blocker(ctx context.Context, m *machines.Machine) (string, error) {
	g, listed := r.guests[m.VM.ID]
	if !listed {
		return "", nil
	}
	config, err := r.Proxmox.Config(ctx, g)
	if proxmox.Is(err, proxmox.NotFound, proxmox.NodeOffline) {
		return "", nil
	}
	if err != nil || !m.VM.Owns(machines.GuestOf(&g, config)) {
		return "", err
	}
	vm := &stuckVM{m, g, config}
	for _, b := range blockers {
		if said, err := b.said(r, ctx, vm); said != "" || err != nil {
			return said, err
		}
	}
	return "", nil
}

// quorum tells of it in Proxmox VE's words for all that it then refuses. More than half of the nodes must be online.
func (r *round) quorum(ctx context.Context, _ *stuckVM) (string, error) {
	nodes, err := r.Proxmox.Nodes(ctx)
	if err != nil {
		return "", err
	}
	online := 0
	for _, n := range nodes {
		if n.Online {
			online++
		}
	}
	if 2*online > len(nodes) {
		return "", nil
	}
	return "cluster not ready - no quorum?", nil
}

func (r *round) lock(_ context.Context, vm *stuckVM) (string, error) {
	lock := vm.config["lock"]
	if lock == "" || lock == "destroyed" || (vm.Staying() || vm.VM.Busy) && (lock == "clone" || lock == "create") {
		return "", nil
	}
	return fmt.Sprintf("VM %d is locked (%s)", vm.row.VMID, lock), nil
}

// power tells of nodes that are not ready since their VM is off. Package remedy tells of those that are paused.
func (r *round) power(_ context.Context, vm *stuckVM) (string, error) {
	if !vm.Joined || !vm.Staying() || vm.row.Status != "stopped" {
		return "", nil
	}
	return fmt.Sprintf("VM %d is stopped", vm.row.VMID), nil
}

func (r *round) protection(_ context.Context, vm *stuckVM) (string, error) {
	if vm.Staying() || vm.config["protection"] != "1" {
		return "", nil
	}
	return fmt.Sprintf("can't remove VM %d - protection mode enabled", vm.row.VMID), nil
}

func (r *round) replication(ctx context.Context, vm *stuckVM) (string, error) {
	if vm.Staying() {
		return "", nil
	}
	if !r.asked {
		jobs, err := r.Proxmox.Replication(ctx)
		if err != nil {
			return "", err
		}
		r.jobs, r.asked = jobs, true
	}
	i := slices.IndexFunc(r.jobs, func(j proxmox.ReplicationJob) bool { return j.VMID == vm.row.VMID })
	if i < 0 {
		return "", nil
	}
	return fmt.Sprintf("There is a replication job '%s' for guest '%d' - Please remove that first.", r.jobs[i].ID, vm.row.VMID), nil
}

// over matches what a task may have failed for and the VM itself shows: it does not any more.
var over = regexp.MustCompile(`is locked|protection mode|can't lock file|is running - destroy failed`)

// noMedium is how Proxmox VE refuses to put a boot medium into a VM that was never written.
var noMedium = regexp.MustCompile(`volume '[^':]+:iso/[^']+' does not exist`)

// task is why the last task of the VM failed. Once the VM runs, only a boot medium that it lacks holds it up.
func (r *round) task(ctx context.Context, vm *stuckVM) (string, error) {
	if vm.Joined && vm.Staying() {
		return "", nil
	}
	tasks, err := r.failedOn(ctx, vm.row.Node)
	if err != nil {
		return "", err
	}
	for _, t := range tasks {
		if t.UPID.ID != strconv.Itoa(vm.row.VMID) || t.UPID.Start.Before(begin(vm.Machine)) || over.MatchString(t.Exit) {
			continue
		}
		if medium := noMedium.FindString(t.Exit); medium != "" && vm.Staying() {
			return r.medium(ctx, vm.row.VMID, medium)
		}
		if !vm.Staying() || vm.row.Status != "running" {
			return t.Exit, nil
		}
	}
	return "", nil
}

// medium adds to the refusal of a boot medium why writing it failed. The node that answered the provider wrote it, which
// may be any.
func (r *round) medium(ctx context.Context, vmid int, refusal string) (string, error) {
	nodes := map[string]bool{}
	for _, g := range r.guests {
		nodes[g.Node] = true
	}
	for node := range nodes {
		tasks, err := r.failedOn(ctx, node)
		if proxmox.Is(err, proxmox.NodeOffline) {
			continue
		}
		if err != nil {
			return "", err
		}
		for _, t := range tasks {
			if t.UPID.Type == "imgcopy" && strings.Contains(t.Exit, fmt.Sprintf("user-data-%d.iso", vmid)) {
				return refusal + ": " + t.Exit, nil
			}
		}
	}
	return refusal, nil
}

// failedOn asks each node once a round.
func (r *round) failedOn(ctx context.Context, node string) ([]proxmox.Task, error) {
	if tasks, known := r.failed[node]; known {
		return tasks, nil
	}
	tasks, err := r.Proxmox.History.Failed(ctx, node, r.oldest)
	if err == nil {
		r.failed[node] = tasks
	}
	return tasks, err
}
