package remedy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/api/v1alpha1"
)

// A node of Proxmox VE that is lost for good takes its VMs with it, and capmox cannot delete them: it asks the VM's node
// before everything else (delete.go), which nobody answers, and waits for that for ever, also when an administrator has
// removed node and VM from Proxmox VE. A control plane whose machine does not go gets no other in its place.

// letGo ends the deletion of machines whose VMs Proxmox VE itself says are gone, and of those for which the patrol keeps
// the provider from doing anything. What capmox would look after beyond the VM belongs to the objects that go with the
// machine. No VM is touched.
func (p *Patrol) letGo(ctx context.Context, c *machines.Cluster, r *round) error {
	var errs []error
	for _, m := range c.Machines {
		if !m.Staying() && m.VM.UID == "" {
			errs = append(errs, p.wake(ctx, m, r.now)) // an agent that was killed has not
			continue
		}
		h := p.holders[m.UID]
		if m.Staying() || h.whose == own || !m.VM.Spared && (h.whose != nobody || r.now.Sub(h.since) < goneAfter) {
			continue // the list of ailments is for those that stay
		}
		done, err := p.release(ctx, m.VMObject())
		if err != nil {
			errs = append(errs, fmt.Errorf("let machine %s of %s go: %w", m.Name, c.Key, err))
		}
		if done {
			p.tellReleased(ctx, c.Key, m, h)
			errs = append(errs, p.wake(ctx, m, r.now))
		}
	}
	return errors.Join(errs...)
}

// wake has Cluster API look at a machine whose ProxmoxMachine is gone. Of objects that were paused it is told nothing, the
// end included (controllers/external/tracker.go), and would look by itself after ten minutes.
func (p *Patrol) wake(ctx context.Context, m *machines.Machine, now time.Time) error {
	if m.Woken {
		return nil
	}
	err := machines.Annotate(ctx, p.Client, m.Object(), v1alpha1.RemedyFieldManager, v1alpha1.NudgeAnnotation, now.UTC().Format(time.RFC3339))
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil
	}
	return err
}

func (p *Patrol) tellReleased(ctx context.Context, key types.NamespacedName, m *machines.Machine, h holder) {
	log.FromContext(ctx).Info("Let a machine go that has no VM", "cluster", key.String(), "machine", m.Name, "vmid", m.VM.ID)
	switch {
	case h.whose == stranger:
		p.tell(ctx, key, corev1.EventTypeWarning, "LetGo", fmt.Sprintf("VMID %d of %s now belongs to another VM, which is left alone; the Machine object is released", m.VM.ID, m.Name))
	case !m.VM.Spared:
		p.tell(ctx, key, corev1.EventTypeWarning, "LetGo", fmt.Sprintf("VM %d of %s no longer exists in Proxmox VE, but the provider does not notice; the Machine object is released", m.VM.ID, m.Name))
	}
}

// providersFinalizer is what holds a ProxmoxMachine until capmox has seen that its VM is gone.
const providersFinalizer = "proxmoxmachine.infrastructure.cluster.x-k8s.io"

// release takes the provider's finalizer off a ProxmoxMachine that is being deleted; done is false where it is not, or has
// none. The resourceVersion keeps a change that came in between.
func (p *Patrol) release(ctx context.Context, o machines.Object) (done bool, err error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(o.Kind)
	if err := p.Direct.Get(ctx, o.Key, live); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	rest := slices.DeleteFunc(slices.Clone(live.GetFinalizers()), func(f string) bool { return f == providersFinalizer })
	if live.GetUID() != o.UID || live.GetDeletionTimestamp() == nil || len(rest) == len(live.GetFinalizers()) {
		return false, nil
	}
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": live.GetResourceVersion(), "finalizers": rest}})
	if err != nil {
		return false, fmt.Errorf("encode the finalizers: %w", err)
	}
	err = p.Client.Patch(ctx, live, client.RawPatch(types.MergePatchType, body), client.FieldOwner(v1alpha1.RemedyFieldManager))
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return false, nil // the next round looks again
	}
	return err == nil, err
}

const (
	// nudgeEvery is the least time between two nudges of the same machine, nudgesPerRound the most of all.
	nudgeEvery     = time.Minute
	nudgesPerRound = 20
)

// nudge has the provider look at once at machines that it could not delete, and at those whose node has come back. Its own
// pauses grow to a quarter of an hour, also when the cause is gone.
func (p *Patrol) nudge(ctx context.Context, c *machines.Cluster, r *round) error {
	var errs []error
	for _, m := range c.Machines {
		_, wasAway := r.before[sight{m.UID, unreachable}]
		_, isAway := p.seen[sight{m.UID, unreachable}]
		last, err := time.Parse(time.RFC3339, m.VM.Nudged)
		due := wasAway || !m.Staying() && m.VM.Reason == machines.DeletionFailed && (err != nil || r.now.Sub(last) >= nudgeEvery)
		if !due || isAway || !inDoubt(m) || m.VM.Paused || r.guests[m.VM.ID].Lock != "" || r.nudges >= nudgesPerRound {
			continue
		}
		r.nudges++
		if err := machines.Annotate(ctx, p.Client, m.VMObject(), v1alpha1.RemedyFieldManager, v1alpha1.NudgeAnnotation, r.now.UTC().Format(time.RFC3339)); err != nil {
			errs = append(errs, fmt.Errorf("have the provider look at machine %s of %s: %w", m.Name, c.Key, err))
		}
	}
	return errors.Join(errs...)
}
