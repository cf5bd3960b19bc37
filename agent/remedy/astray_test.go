package remedy

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"kubehenge.dev/agent/status"
)

// hide takes a machine's VM out of every pool, as a person does: no list shows it any more.
func (w *world) hide(vmid int) {
	delete(w.guests, vmid)
	w.hidden[vmid] = true
}

// comeback is how a VM comes back into its pool: the command does nothing where another VM has the VMID.
func comeback(name string, vmid int) string {
	return fmt.Sprintf("as root on a Proxmox VE node, with grep -qi %s /etc/pve/nodes/*/qemu-server/%d.conf && pveum pool modify kubehenge/team-a.shop --vms %d --allow-move 1. "+
		"If that changes nothing, it is another VM: give it a VMID outside the range in fleet.yaml",
		uuidOf(name), vmid, vmid)
}

var missing = "VM 20001 (shop-workers-1) is in no pool that Kubehenge can see: put it back, " + comeback("shop-workers-1", 20001)

func TestAVMInNoPoolIsToldWithinAMinuteAndItsMachineIsLeftAlone(t *testing.T) {
	for sentence, m := range map[string]machine{
		"a machine that has joined":                {VMID: 20001, Joined: true},
		"one whose node is not ready":              {VMID: 20001, Joined: true, NotReady: true},
		"one that boots":                           {VMID: 20001, Addressed: true, Reason: "WaitingForCloudInit"},
		"one whose start failed":                   {VMID: 20001, Reason: "VMProvisionFailed", Message: "no"},
		"one that is deleted, which cannot happen": {VMID: 20001, Joined: true, Reason: "DeletionFailed", Deleting: clusterv1.MachineDeletingWaitingForInfrastructureDeletionReason},
	} {
		t.Run(sentence, func(t *testing.T) {
			w := newWorld(t)
			w.Cluster(shop, nil)
			m.Name = "shop-workers-1"
			m = seen(m)
			w.put(m, running)
			w.pass(time.Minute)
			w.events = nil
			before := w.marked(m.Name)
			w.hide(20001)
			w.pass(45 * time.Second) // the list is up to twenty seconds old
			w.wantSentence(missing)
			if n := w.board.Notices(shop); n[0].Kind != status.Terminal {
				t.Errorf("a person is not called: %+v", n)
			}
			w.pass(10 * time.Minute)
			if w.marked(m.Name) != before {
				t.Error("it is marked for replacement")
			}
			if len(w.events) != 1 || w.events[0] != "Astray: "+missing {
				t.Errorf("events %q", w.events)
			}
			w.put(m, running)
			w.pass(Every)
			if strings.Contains(w.sentence(), "pool") {
				t.Errorf("it is back, and the claim says %q", w.sentence())
			}
		})
	}
}

func TestSeveralVMsInNoPoolAreToldOneAfterTheOther(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	w.put(seen(machine{Name: "shop-cp-1", ControlPlane: true, VMID: 20000, Joined: true}), running)
	w.put(seen(machine{Name: "shop-workers-1", VMID: 20001, Joined: true}), running)
	w.hide(20000)
	w.hide(20001)
	w.pass(time.Minute)
	w.wantSentence("VMs 20000 (shop-cp-1), 20001 (shop-workers-1) are in no pool that Kubehenge can see: put the first back, " + comeback("shop-cp-1", 20000))
	w.Remove(w.key("shop-cp-1"))
	w.pass(Every)
	w.wantSentence(missing)
}

// TestAVMIDThatAnotherVMHasIsNotTheMachines has every way in which a stranger's VM gets a machine's VMID. It is never
// said to be the machine's, and nobody is told to put it anywhere; the provider is kept from it before anything is deleted.
func TestAVMIDThatAnotherVMHasIsNotTheMachines(t *testing.T) {
	failed := machine{VMID: 20001, Reason: "TaskFailed", Message: "clone failed: no space left on device"}
	joined := seen(machine{Name: "shop-workers-1", VMID: 20001, Joined: true, NotReady: true})
	for sentence, c := range map[string]struct {
		machine machine
		taken   func(*world)
	}{
		"a clone that failed, and a VM in the cluster's pool": {failed, func(w *world) { w.foreign(20001, "kubehenge/team-a.shop") }},
		"a clone that failed, and a VM in no pool":            {failed, func(w *world) { w.hidden[20001] = true }},
		"a VM that was deleted, and one in the pool":          {joined, func(w *world) { w.pass(Every); w.foreign(20001, "kubehenge/team-a.shop") }},
		"a VM that was deleted, and one in no pool":           {joined, func(w *world) { w.pass(Every); w.hidden[20001] = true }},
		"a VM of the same name and pool, and another UUID": {joined, func(w *world) {
			w.put(joined, running)
			w.uuids[20001] = uuidOf("precious")
		}},
	} {
		t.Run(sentence, func(t *testing.T) {
			w := newWorld(t)
			w.Cluster(shop, nil)
			c.machine.Name = "shop-workers-1"
			w.put(c.machine, unlisted)
			c.taken(w)
			w.pass(time.Minute)
			said := w.sentences()
			if !slices.Contains(said, "VMID 20001 now belongs to another VM, which is left alone; shop-workers-1 has no VM") {
				t.Errorf("the claim says %q", said)
			}
			if strings.Contains(strings.Join(append(said, w.events...), " "), "pveum") {
				t.Errorf("a person is told to touch it: %q, %q", said, w.events)
			}
			if !w.paused("shop-workers-1") {
				t.Error("the provider may delete it")
			}
			if c.machine.Joined == w.marked("shop-workers-1") {
				t.Errorf("marked: %v", !c.machine.Joined)
			}
		})
	}
}

// TestAVMThatIsBackIsTheProvidersAgain: restored from a backup under its own VMID, it has the UUID that it had.
func TestAVMThatIsBackIsTheProvidersAgain(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	m := seen(machine{Name: "shop-workers-1", VMID: 20001, Joined: true, NotReady: true})
	w.put(m, unlisted)
	w.foreign(20001, "")
	w.pass(time.Minute)
	if !w.paused(m.Name) {
		t.Fatal("the provider is not kept from the other VM")
	}
	w.put(m, running)
	w.pass(time.Minute)
	if w.paused(m.Name) {
		t.Error("the provider is still kept from it")
	}
	w.wantSentence("")
}

// TestAVMThatWasRenamedOrMovedIsStillTheMachines by its UUID.
func TestAVMThatWasRenamedOrMovedIsStillTheMachines(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	m := seen(machine{Name: "shop-workers-1", VMID: 20001, Joined: true})
	w.put(m, running)
	g := w.guests[20001]
	g.Name, g.Pool = "web", "kubehenge"
	w.guests[20001] = g
	w.pass(10 * time.Minute)
	w.wantSentence("")
	if w.paused(m.Name) || w.asked > 3 {
		t.Errorf("paused: %v; asked %d times in ten minutes", w.paused(m.Name), w.asked)
	}
}

func TestAVMThatIsGoneIsNoStray(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	w.put(machine{Name: "shop-workers-1", VMID: 20001, Joined: true}, unlisted)
	w.put(machine{Name: "shop-workers-2", VMID: 20002, Busy: true, Reason: "Cloning"}, unlisted)
	w.hidden[20002] = true // it is being cloned, and in its pool when that has ended
	w.pass(5 * time.Minute)
	w.wantSentence("")
}

func TestAClusterThatIsGoneLeavesNoSentence(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	w.put(seen(machine{Name: "shop-workers-1", VMID: 20001, Joined: true}), running)
	w.hide(20001)
	w.pass(time.Minute)
	w.Remove(w.key("shop-workers-1"))
	c := w.LiveCluster(shop)
	c.Finalizers = nil
	if err := w.Client.Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	w.Delete(c)
	w.pass(Every)
	w.wantSentence("")
}

func TestOnlyVMsThatLeaveDoubtAreAskedAbout(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	w.put(seen(machine{Name: "shop-workers-1", VMID: 20001, Joined: true}), running)
	w.put(machine{Name: "shop-workers-2", Reason: "WaitingForBootstrapData"}, unlisted)
	w.pass(time.Hour)
	if w.asked != 0 {
		t.Errorf("Proxmox VE was asked %d times", w.asked)
	}
}

// TestOneRoundAsksAboutSoManyVMsAndTheNextAboutTheOthers: sixty VMs that are gone cost no sixty calls each time.
func TestOneRoundAsksAboutSoManyVMsAndTheNextAboutTheOthers(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	for i := range 3 * asksPerRound {
		w.put(seen(machine{Name: fmt.Sprintf("shop-workers-%02d", i), VMID: 20001 + i, Joined: true}), unlisted)
	}
	for n := 1; n <= 3; n++ {
		w.round()
		w.clock.Step(Every)
		if w.asked != n*asksPerRound {
			t.Fatalf("%d calls in %d rounds", w.asked, n)
		}
	}
	for id, h := range w.patrol.holders {
		if h.whose != nobody {
			t.Errorf("%s was not asked about", id)
		}
	}
}

// TestASilentAnswerReplacesNothing: while nobody says whether the VMID is taken, the VM is not taken for gone.
func TestASilentAnswerReplacesNothing(t *testing.T) {
	w := newWorld(t)
	w.Cluster(shop, nil)
	w.put(machine{Name: "shop-workers-1", VMID: 20001, Addressed: true, Reason: "WaitingForCloudInit"}, unlisted)
	w.patrol.Lists, w.silent = deaf{w}, errors.New("no answer")
	for range 20 {
		if err := w.patrol.Round(t.Context()); !errors.Is(err, w.silent) {
			t.Fatalf("error %v", err)
		}
		w.clock.Step(Every)
	}
	if w.marked("shop-workers-1") {
		t.Error("it is marked for replacement")
	}
}
