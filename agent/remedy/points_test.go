package remedy

import (
	"context"
	"errors"
	"testing"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"kubehenge.dev/agent/machines/machinestest"
	"kubehenge.dev/steps"
)

// TestThereIsAKillPointBetweenAnyTwoWrites fails for a write of a replacement that no step is for.
func TestThereIsAKillPointBetweenAnyTwoWrites(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, func(c *clusterv1.Cluster) { c.Status.Initialization.ControlPlaneInitialized = nil })
	w.put(machine{Name: "shop-cp-1", ControlPlane: true, VMID: 20001, Reason: "TaskFailed", Message: "qmclone: no space left"}, unlisted)
	writes := 0
	w.Client = machinestest.Counted(w.Client, &writes)
	w.start()
	points := &machinestest.Points{Count: func() int { return writes }}
	w.patrol.interrupt = points.Reach
	w.pass(ownerPatience + time.Minute)
	if m := w.Live(w.key("shop-cp-1")); m.DeletionTimestamp.IsZero() {
		t.Fatal("the machine is not replaced")
	}
	points.End()
	if points.Most != 1 || writes != len(replacing) {
		t.Errorf("%d writes for %d steps, up to %d before %s without a kill point between them", writes, len(replacing), points.Most, points.At)
	}
}

// TestARoundWithoutAReplacementWritesOnce: dropping the record is the one write that is in no list of steps.
func TestARoundWithoutAReplacementWritesOnce(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, remedied(3))
	w.put(machine{Name: "shop-workers-1", VMID: 20000, Joined: true}, running)
	writes := 0
	w.Client = machinestest.Counted(w.Client, &writes)
	w.start()
	w.pass(settled + time.Minute)
	if writes != 1 {
		t.Errorf("%d writes, want one", writes)
	}
}

// TestAPatrolKilledAfterAnyWriteLetsTheMachineGo has a clone fail, somebody else's VM take its VMID, and the machine
// replaced. Whichever write is the agent's last, the next agent ends it, and only where the provider is kept from that VM.
func TestAPatrolKilledAfterAnyWriteLetsTheMachineGo(t *testing.T) {
	const writes = 5 // pause the provider, count, mark, release, tell Cluster API
	for last := 1; last <= writes+1; last++ {
		w := newWorld(t)
		w.Cluster(shop, nil)
		w.put(machine{Name: "shop-workers-1", VMID: 20001, Reason: "TaskFailed", Message: "qmclone: no space left"}, unlisted)
		vm := w.LiveVM(w.key("shop-workers-1"))
		vm.SetFinalizers([]string{providersFinalizer})
		if err := w.Client.Update(t.Context(), vm); err != nil {
			t.Fatal(err)
		}
		killed := w.lives(last, func() {
			if w.clock.Since(w.Live(w.key("shop-workers-1")).CreationTimestamp.Time) >= time.Minute {
				w.foreign(20001, "kubehenge/team-a.shop")
			}
			if vm := w.LiveVM(w.key("shop-workers-1")); vm != nil && vm.GetDeletionTimestamp() == nil && w.marked("shop-workers-1") {
				if !w.paused("shop-workers-1") {
					t.Errorf("killed after write %d: the provider deletes whatever has the VMID", last)
				}
				w.Delete(vm) // Cluster API does
				w.Delete(w.Live(w.key("shop-workers-1")))
			}
		})
		if killed != (last <= writes) {
			t.Errorf("killed after write %d: %v", last, killed)
		}
		if w.LiveVM(w.key("shop-workers-1")) != nil {
			t.Errorf("killed after write %d: the machine is not let go", last)
		}
	}
}

// lives makes rounds for five minutes, with an agent that is killed by its n-th write and another after it.
func (w *world) lives(n int, between func()) (killed bool) {
	w.t.Helper()
	alive, writes := w.Client, 0
	w.Client = interceptor.NewClient(alive, interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
		writes++
		if writes > n {
			return steps.ErrInterrupted
		}
		return errors.Join(c.Patch(ctx, o, p, opts...), map[bool]error{true: steps.ErrInterrupted}[writes == n])
	}})
	w.start()
	w.Client = alive
	for range 20 {
		if err := w.patrol.Round(w.t.Context()); errors.Is(err, steps.ErrInterrupted) {
			killed = true
			w.start()
		} else if err != nil {
			w.t.Fatal(err)
		}
		between()
		w.clock.Step(Every)
	}
	return killed
}
