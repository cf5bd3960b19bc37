package blockers

import (
	"testing"
	"time"

	"kubehenge.dev/agent/machines/machinestest"
	"kubehenge.dev/proxmox"
)

func TestWhatKeepsAVMFromItsDeletionIsKnownWithinAMinuteAndForgottenOnceItIsOver(t *testing.T) {
	w := newWorld(t)
	if err := w.pve.SetLock(20001, "backup"); err != nil {
		t.Fatal(err)
	}
	for n := 1; n <= 4; n++ {
		w.leave(n)
	}
	w.pass(patience / 2)
	w.want(1, "") // no deletion succeeds at the first try
	w.pass(time.Minute - patience/2)
	w.want(1, "VM 20001 is locked (backup)")
	w.want(2, "can't remove VM 20002 - protection mode enabled")
	w.want(3, "There is a replication job '20003-0' for guest '20003' - Please remove that first.")
	w.want(4, "")
	if len(w.woken) != 1 || w.woken[0] != shop {
		t.Errorf("woken %v, want the cluster once", w.woken)
	}

	w.woken = nil
	if err := w.pve.SetLock(20001, ""); err != nil {
		t.Fatal(err)
	}
	w.pass(between)
	w.want(1, "")
	w.want(2, "can't remove VM 20002 - protection mode enabled")
	if len(w.woken) != 1 {
		t.Errorf("woken %v, want the cluster once", w.woken)
	}
	w.Remove(machinestest.Key(shop.Namespace, "w-2"))
	w.pass(0)
	w.want(2, "")
}

func TestNobodyIsAskedToChangeAnothersVM(t *testing.T) {
	w := newWorld(t)
	w.put(2, machinestest.Machine{Joined: true, Reason: "DeletionFailed", ProviderID: "proxmox://7b6ba3a5-0000-4000-8000-000000000000"})
	w.Delete(w.Live(machinestest.Key(shop.Namespace, "w-2")))
	w.pass(time.Minute)
	w.want(2, "")
}

func TestALostQuorumIsToldBeforeAllThatItLeadsTo(t *testing.T) {
	w := newWorld(t)
	w.leave(2)
	for _, node := range []string{"pve2", "pve3"} {
		if err := w.pve.SetNodeOnline(node, false); err != nil {
			t.Fatal(err)
		}
	}
	w.pass(time.Minute)
	w.want(2, "cluster not ready - no quorum?")
}

func TestAFullStorageIsNamedToAMachineThatLacksItsBootMedium(t *testing.T) {
	const refusal = "volume 'kubehenge-iso:iso/user-data-20005.iso' does not exist"
	w := newWorld(t)
	w.put(5, machinestest.Machine{Reason: "WaitingForCloudInit"})
	w.put(6, machinestest.Machine{Reason: "WaitingForCloudInit"})
	w.fail("pve1", "imgcopy", "", "import failed: cp: error writing '/iso/template/iso/user-data-20005.iso': No space left on device")
	w.fail("pve1", "qmconfig", "20005", refusal)
	w.pass(time.Minute)
	w.want(5, refusal+": import failed: cp: error writing '/iso/template/iso/user-data-20005.iso': No space left on device")
	w.want(6, "")
}

func TestANodeThatIsNotReadyTellsOfItsVM(t *testing.T) {
	w := newWorld(t)
	w.put(8, machinestest.Machine{Joined: true, NotReady: true})
	w.pass(time.Minute)
	w.want(8, "VM 20008 is stopped")
}

// The agent sees the provider's tasks by Sys.Audit on the nodes.
func TestTasksOfOthersAreSeenWithTheAgentsToken(t *testing.T) {
	w := newWorld(t)
	root, err := proxmox.SignIn(t.Context(), proxmox.Options{URL: w.pve.URL(), CA: w.pve.CA()}, proxmox.Credentials{User: "root@pam", Password: "kubehenge"})
	if err != nil {
		t.Fatal(err)
	}
	if err := w.pve.SetLock(20001, "backup"); err != nil {
		t.Fatal(err)
	}
	task, err := root.Changes().Delete(t.Context(), 20001)
	if err == nil {
		_, err = root.Tasks().Wait(t.Context(), task, nil)
	}
	if !proxmox.Is(err, proxmox.TaskFailed) {
		t.Fatalf("a locked VM was deleted: %v", err)
	}
	for after, want := range map[time.Time]int{task.Start: 1, task.Start.Add(time.Hour): 0} {
		failed, err := w.agent.History().Failed(t.Context(), "pve1", after)
		if err != nil || len(failed) != want {
			t.Errorf("%d tasks failed after %s, %v; want %d", len(failed), after, err, want)
		}
		if want > 0 && (failed[0].UPID != task || failed[0].Exit != "VM is locked (backup)") {
			t.Errorf("%s ended with %q", failed[0].UPID, failed[0].Exit)
		}
	}
}

func TestATaskThatFailedIsToldWhereNothingElseIsKnown(t *testing.T) {
	w := newWorld(t)
	for n := 7; n <= 9; n++ {
		w.leave(n)
	}
	w.clock.Step(-time.Hour)
	w.fail("pve1", "qmdestroy", "20007", "from before")
	w.clock.Step(time.Hour + time.Second)
	w.fail("pve1", "qmdestroy", "20008", "lvremove failed")
	w.fail("pve1", "qmdestroy", "20009", "VM is locked (backup)") // it is not any more
	w.pass(time.Minute)
	w.want(7, "")
	w.want(8, "lvremove failed")
	w.want(9, "")
}

func TestProxmoxVEIsAskedLittleAndOnlyAboutMachinesThatAreStuck(t *testing.T) {
	w := newWorld(t)
	for n := 1; n <= 9; n++ {
		w.put(n, machinestest.Machine{Joined: true})
	}
	w.watch.Proxmox.Machines = nil // it would panic
	w.pass(time.Minute)
	w = newWorld(t)
	for n := 1; n <= 9; n++ {
		w.leave(n)
	}
	w.pass(10 * time.Minute)
	if most := 10 * 4 * perRound; w.asked == 0 || w.asked > most {
		t.Errorf("%d configurations were read in ten minutes, want at most %d", w.asked, most)
	}
	w.want(2, "can't remove VM 20002 - protection mode enabled")
}

func TestALockIsNamedThatTheProviderDoesNotNotice(t *testing.T) {
	w := newWorld(t)
	if err := w.pve.SetLock(20001, "backup"); err != nil {
		t.Fatal(err)
	}
	w.put(1, machinestest.Machine{Reason: "Deleting", Busy: true})
	w.Delete(w.Live(machinestest.Key(shop.Namespace, "w-1")))
	w.pass(time.Minute)
	w.want(1, "VM 20001 is locked (backup)")
}
