package orphans

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/agent/machines/machinestest"
	"kubehenge.dev/api/v1alpha1"
	"kubehenge.dev/proxmox"
	"kubehenge.dev/proxmox/access"
	"kubehenge.dev/proxmox/simulator"
	"kubehenge.dev/steps"
)

const told = "VM 20013 (left) and VM 20014 (runs) are orphaned: check them, then run kubehenge gc team-a/shop"

func TestVMsOfNobodyAreToldAfterFiveMinutes(t *testing.T) {
	w := newWorld(t)
	w.pass(patience - Every)
	if ids := w.listed(); ids != nil || len(w.board.Notices(shop)) != 0 {
		t.Fatalf("%v are listed too soon", ids)
	}
	w.pass(Every)
	if ids := w.listed(); !slices.Equal(ids, []int{20013, 20014}) {
		t.Fatalf("listed are %v", ids)
	}
	if n := w.board.Notices(shop); len(n) != 1 || n[0].Sentence != told {
		t.Errorf("the claim says %+v", n)
	}
	w.wantEvent("Orphaned: " + told)
	w.pass(10 * time.Minute)
	if len(w.events) != 1 {
		t.Errorf("it is told again: %q", w.events)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20099)
}

func TestARestartedAgentGoesOnTellingAndAnEndIsTold(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.start()
	w.pass(0)
	if ids := w.listed(); !slices.Equal(ids, []int{20013, 20014}) || len(w.board.Notices(shop)) != 1 {
		t.Fatalf("after a restart %v are listed", ids)
	}
	w.Put(machinestest.Machine{Cluster: shop, Name: "left", VMID: 20013})
	w.Put(machinestest.Machine{Cluster: shop, Name: "runs"}) // the provider has not noted the VMID yet
	w.pass(0)
	if ids := w.listed(); ids != nil || len(w.board.Notices(shop)) != 0 {
		t.Errorf("%v are listed though they have machines", ids)
	}
}

// made is a VM in the pool of shop.
func made(g proxmox.Machine) proxmox.Machine {
	g.Type, g.Pool = "qemu", "kubehenge/team-a.shop"
	return g
}

func TestAVMIsNobodys(t *testing.T) {
	for name, c := range map[string]struct {
		guest proxmox.Machine
		want  bool
	}{
		"configured by the provider":                            {made(proxmox.Machine{VMID: 7000, Tags: []string{"kubehenge", "team-a.shop"}}), true},
		"cloned, and no more":                                   {made(proxmox.Machine{VMID: 20050, Name: "shop-cp-7", Tags: []string{"kubehenge", "kubeadm-v1.36.3"}}), true},
		"somebody else's in the pool, with a VMID of the block": {made(proxmox.Machine{VMID: 20050, Name: "precious"}), false},
		"somebody's clone of a worker":                          {proxmox.Machine{Type: "qemu", VMID: 7000, Pool: "lab", Tags: []string{"kubehenge", "team-a.shop"}}, false},
		"somebody's backup of a worker":                         {proxmox.Machine{Type: "qemu", VMID: 7000, Name: "cp-1", Tags: []string{"kubehenge", "team-a.shop"}}, false},
		"somebody else's in the block":                          {proxmox.Machine{Type: "qemu", VMID: 20050}, false},
		"another cluster's":                                     {proxmox.Machine{Type: "qemu", VMID: 7000, Pool: "kubehenge/team-b.shop", Tags: []string{"team-b.shop"}}, false},
		"a template":                                            {made(proxmox.Machine{VMID: 20050, Template: true, Tags: []string{"team-a.shop"}}), false},
		"a container":                                           {proxmox.Machine{Type: "lxc", VMID: 20050, Pool: "kubehenge/team-a.shop", Tags: []string{"team-a.shop"}}, false},
		"the owner of the volumes":                              {made(proxmox.Machine{VMID: 20050, Tags: []string{"kubehenge", v1alpha1.VolumesTag, "team-a.shop"}}), false},
		"the owner while its tag is not set yet":                {made(proxmox.Machine{VMID: 20098, Name: "shop-volumes", Tags: []string{"kubehenge"}}), false},
		"of a machine":                                          {made(proxmox.Machine{VMID: 20001, Name: "whatever", Tags: []string{"team-a.shop"}}), false},
		"of another cluster's machine":                          {made(proxmox.Machine{VMID: 20002, Tags: []string{"team-a.shop"}}), false},
		"a copy of a machine's VM":                              {made(proxmox.Machine{VMID: 20050, Name: "cp-1", Tags: []string{"team-a.shop"}}), true},
		"of a machine that has no VMID yet":                     {made(proxmox.Machine{VMID: 20050, Name: "cp-2", Tags: []string{"team-a.shop"}}), false},
		"of a VM whose Machine was forced away":                 {made(proxmox.Machine{VMID: 20003, Tags: []string{"team-a.shop"}}), false},
	} {
		t.Run(name, func(t *testing.T) {
			claim := v1alpha1.ClusterClaim{}
			claim.Namespace, claim.Name = "team-a", "shop"
			claim.Status.Allocation = &v1alpha1.Allocation{VMIDs: v1alpha1.IDRange{Start: 20000, End: 20099}}
			other := machinestest.Key("team-b", "shop")
			s := &sight{workloadPool: "kubehenge", claims: []v1alpha1.ClusterClaim{claim}, guests: []proxmox.Machine{c.guest},
				clusters: map[types.NamespacedName]*machines.Cluster{
					shop:  {Machines: []*machines.Machine{{Name: "cp-1", VM: machines.VM{Name: "cp-1", ID: 20001}}, {Name: "cp-2", VM: machines.VM{Name: "cp-2"}}}, Strays: []machines.VM{{Name: "forced", ID: 20003}}},
					other: {Machines: []*machines.Machine{{VM: machines.VM{Name: "x", ID: 20002}}}},
				}}
			if got := len(s.find()[shop].orphans) == 1; got != c.want {
				t.Errorf("found is %t", got)
			}
		})
	}
}

func TestAFreshManagementClusterTouchesNothingOfAnEarlierOne(t *testing.T) {
	w := newWorld(t)
	w.Remove(machinestest.Key("team-a", "cp-1"))
	c := w.LiveClaim(shop)
	c.Status.Allocation = nil // what the allocator leaves while the pool holds VMs that it does not know
	if err := w.Client.Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	w.pass(time.Hour)
	w.ask("20001,20013,20014")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20099)
	if ids := w.listed(); ids != nil {
		t.Errorf("%v are listed", ids)
	}
	w.wantEvent("NotCollected: VM 20013 stays: the claim does not list it, or under another name")
}

func TestWhatAPersonNamedIsRemovedAndNothingElse(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.ask("20014")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20099)
	w.wantEvent("Collected: VM 20014 (runs) is removed, as a person asked")
	if c := w.LiveClaim(shop); c.Annotations[v1alpha1.CollectAnnotation] != "" || !slices.Equal(w.listed(), []int{20013}) {
		t.Errorf("annotations left: %v", c.Annotations)
	}
}

func TestWhatIsNotAnOrphanByNowStays(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.Put(machinestest.Machine{Cluster: shop, Name: "w-1", VMID: 20013, Node: "pve2"})
	w.ask("20001, 20013,100")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20099)
	w.wantEvent("NotCollected: VM 20013 stays: a machine has it by now, or it is not proven to be the cluster's")
	w.wantEvent("NotCollected: VM 20001 stays: the claim does not list it, or under another name")
	if c := w.LiveClaim(shop); c.Annotations[v1alpha1.CollectAnnotation] != "" {
		t.Error("the annotation stays")
	}
}

// TestTheCollectorBelievesNoCache has a machine that the agent's cache does not know yet.
func TestTheCollectorBelievesNoCache(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.Put(machinestest.Machine{Cluster: shop, Name: "w-1", VMID: 20013, Node: "pve2"})
	w.collector.Client = interceptor.NewClient(w.Client, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		t.Errorf("the cache was asked for %T", list)
		return c.List(ctx, list, opts...)
	}})
	w.ask("20013")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20099)
}

// TestAnotherVMUnderAListedNumberStays has somebody reuse a VMID between the list that a person saw and the removal.
func TestAnotherVMUnderAListedNumberStays(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	if err := w.agent.Changes().Configure(t.Context(), 20013, proxmox.MachineConfig{"name": "newcomer"}); err != nil {
		t.Fatal(err)
	}
	w.ask("20013")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20099)
	w.wantEvent("NotCollected: VM 20013 stays: the claim does not list it, or under another name")
}

func TestAnAnnotationThatCannotBeReadIsToldAndDropped(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.ask("all of them")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20099)
	w.wantEvent(`NotCollected: the annotation kubehenge.dev/gc is not understood: "all of them" is no VMID`)
	if c := w.LiveClaim(shop); c.Annotations[v1alpha1.CollectAnnotation] != "" {
		t.Error("the annotation stays")
	}
}

func TestATaskThatFailsIsTriedAgain(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.pve.AddFault(simulator.Fault{Method: "DELETE", Path: `/qemu/20013$`, Times: 1, TaskExit: "can't lock file '/var/lock/qemu-server/lock-20013.conf' - got timeout"})
	w.ask("20013,20014")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20099)
	if got := w.LiveClaim(shop).Annotations[v1alpha1.CollectAnnotation]; got != "20013" {
		t.Errorf("left to do is %q", got)
	}
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20099)
}

func TestWithoutTheTokenForHAWhatIsInItStaysAndIsTold(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.collector.Proxmox.HA = nil
	w.ask("20014")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	if len(w.vms()) != 5 || len(w.events) < 2 {
		t.Errorf("VMs %v, events %q", w.vms(), w.events)
	}
}

func TestACollectorKilledAfterAnyStepGoesOnWhereItWas(t *testing.T) {
	for _, st := range removing {
		t.Run(st.Name, func(t *testing.T) {
			w := newWorld(t)
			w.pass(patience)
			w.ask("20014")
			w.collector.interrupt = func(step string) error {
				if step == st.Name {
					return steps.ErrInterrupted
				}
				return nil
			}
			if err := w.collect(); !errors.Is(err, steps.ErrInterrupted) {
				t.Fatalf("it was not interrupted: %v", err)
			}
			w.start()
			if err := w.collect(); err != nil {
				t.Fatal(err)
			}
			w.pass(0)
			w.wantVMs(100, 20001, 20013, 20099)
			if !slices.Equal(w.listed(), []int{20013}) || w.LiveClaim(shop).Annotations[v1alpha1.CollectAnnotation] != "" {
				t.Errorf("left at the claim: %v", w.LiveClaim(shop).Annotations)
			}
		})
	}
}

// TestThereIsAKillPointBetweenAnyTwoWrites fails for a write of a removal that no step is for. The last write, which takes
// the wish off the claim, comes when all is done.
func TestThereIsAKillPointBetweenAnyTwoWrites(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	w.ask("20014")
	writes := 0
	w.Client = machinestest.Counted(w.Client, &writes)
	w.start()
	w.pve.ForgetCalls()
	points := &machinestest.Points{Count: func() int { return writes + w.proxmoxWrites() }}
	w.collector.interrupt = points.Reach
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	if behind := points.End(); behind != 1 || points.Most != 1 || len(points.Reached) != len(removing) {
		t.Errorf("%d writes behind the last step of %v, up to %d before %s", behind, points.Reached, points.Most, points.At)
	}
}

// proxmoxWrites are the writes to Proxmox VE so far, a person's left out.
func (w *world) proxmoxWrites() int {
	n := 0
	for _, c := range w.pve.Calls() {
		if c.Method != http.MethodGet && (c.User == access.AgentToken || c.User == access.HAToken) {
			n++
		}
	}
	return n
}

// admin is a person with all rights.
func (w *world) admin() *proxmox.Client {
	w.t.Helper()
	c, err := proxmox.SignIn(w.t.Context(), proxmox.Options{URL: w.pve.URL(), CA: w.pve.CA()}, proxmox.Credentials{User: "root@pam", Password: "kubehenge"})
	if err != nil {
		w.t.Fatal(err)
	}
	return c
}

// vm makes a VM as somebody with all rights.
func (w *world) vm(id int, options proxmox.MachineConfig) {
	w.t.Helper()
	admin := w.admin()
	task, err := admin.Changes().Create(w.t.Context(), "pve1", id, options)
	if err == nil {
		_, err = admin.Tasks().Wait(w.t.Context(), task, nil)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// TestCopiesOfAMachinesVMAreToldWhileItsClusterLives: clones that were repeated since a patch was refused, or a backup that
// was restored beside its VM. The machine has a VMID of its own.
func TestCopiesOfAMachinesVMAreToldWhileItsClusterLives(t *testing.T) {
	w := newWorld(t)
	for id := 20020; id < 20023; id++ {
		w.vm(id, proxmox.MachineConfig{"name": "cp-1", "pool": "kubehenge/team-a.shop", "tags": "kubehenge;team-a.shop"})
	}
	w.pass(patience)
	if ids := w.listed(); !slices.Equal(ids, []int{20013, 20014, 20020, 20021, 20022}) {
		t.Errorf("listed are %v", ids)
	}
}

// TestOfSeveralClonesOfAMachineWithoutAVMIDTheNewestIsSpared, since the provider may still note it.
func TestOfSeveralClonesOfAMachineWithoutAVMIDTheNewestIsSpared(t *testing.T) {
	w := newWorld(t)
	w.Put(machinestest.Machine{Cluster: shop, Name: "shop-cp-2", ControlPlane: true})
	for id := 20020; id < 20023; id++ {
		w.vm(id, proxmox.MachineConfig{"name": "shop-cp-2", "pool": "kubehenge/team-a.shop", "tags": "kubehenge;kubeadm-v1.36.3"})
	}
	w.pass(patience)
	if ids := w.listed(); !slices.Equal(ids, []int{20013, 20014, 20020, 20021}) {
		t.Errorf("listed are %v", ids)
	}
}

// TestAStrangersVMInTheClustersPoolIsToldAndNeverCollected, whatever a person asks for.
func TestAStrangersVMInTheClustersPoolIsToldAndNeverCollected(t *testing.T) {
	w := newWorld(t)
	w.vm(20020, proxmox.MachineConfig{"name": "precious", "pool": "kubehenge/team-a.shop"})
	w.pass(patience)
	var said []string
	for _, n := range w.board.Notices(shop) {
		said = append(said, n.Sentence)
	}
	if !slices.Contains(said, "VM 20020 (precious) is in the cluster's pool, and was not made for it") || !slices.Contains(said, told) {
		t.Errorf("the claim says %q", said)
	}
	w.ask("20020")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20020, 20099)
	w.wantEvent("NotCollected: VM 20020 stays: the claim does not list it, or under another name")
}

// TestAVMThatTookTheVMIDOfAnOrphanIsNotCollected, though it has the name and tags that the orphan had.
func TestAVMThatTookTheVMIDOfAnOrphanIsNotCollected(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	task, err := w.admin().Changes().Delete(t.Context(), 20013)
	if err == nil {
		_, err = w.admin().Tasks().Wait(t.Context(), task, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	w.vm(20013, proxmox.MachineConfig{"name": "left", "pool": "kubehenge/team-a.shop", "tags": "kubehenge;team-a.shop"})
	w.ask("20013")
	if err := w.collect(); err != nil {
		t.Fatal(err)
	}
	w.wantVMs(100, 20001, 20013, 20014, 20099)
	w.wantEvent("NotCollected: VM 20013 stays: another VM has its VMID by now")
}

// TestAnotherAgentGoesOnCounting for how long VMs have had no machine.
func TestAnotherAgentGoesOnCounting(t *testing.T) {
	w := newWorld(t)
	w.pass(patience - time.Minute)
	w.start()
	w.pass(time.Minute + Every)
	if ids := w.listed(); !slices.Equal(ids, []int{20013, 20014}) {
		t.Errorf("listed are %v", ids)
	}
	if got := Suspects(w.LiveClaim(shop)); len(got) != 0 {
		t.Errorf("suspects are %v", got)
	}
}

// TestVMsOfAClusterThatIsGoneAreNotNamedTwice: what empties its pool names them.
func TestVMsOfAClusterThatIsGoneAreNotNamedTwice(t *testing.T) {
	w := newWorld(t)
	w.pass(patience)
	c := w.LiveCluster(shop)
	c.Finalizers = nil
	if err := w.Client.Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	w.Delete(c)
	w.pass(0)
	if n := w.board.Notices(shop); len(n) != 1 || n[0].Sentence != "check the orphaned VMs, then run kubehenge gc team-a/shop" {
		t.Errorf("the claim says %+v", n)
	}
}
