package machines

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"kubehenge.dev/api/v1alpha1"
)

// Kind is capmox's machine; its module cannot be imported.
var Kind = schema.GroupVersionKind{Group: "infrastructure.cluster.x-k8s.io", Version: "v1alpha2", Kind: "ProxmoxMachine"}

// ProvisionedCondition is the condition whose reason is the state of capmox's machine.
const ProvisionedCondition = "VirtualMachineProvisioned"

// Its reasons in their order, then those of failures (capmox, api/v1alpha2/conditions_consts.go).
const (
	WaitingForClusterInfrastructure       = "WaitingForClusterInfrastructure"
	WaitingForClusterInfrastructureReady  = "WaitingForClusterInfrastructureReady"
	WaitingForBootstrapData               = "WaitingForBootstrapData"
	Cloning                               = "Cloning"
	WaitingForDiskReconciliation          = "WaitingForDiskReconciliation"
	WaitingForStaticIPAllocation          = "WaitingForStaticIPAllocation"
	WaitingForBootstrapDataReconciliation = "WaitingForBootstrapDataReconciliation"
	WaitingForVMPowerUp                   = "WaitingForVMPowerUp"
	WaitingForClusterAPIMachineAddresses  = "WaitingForClusterAPIMachineAddresses"
	WaitingForCloudInit                   = "WaitingForCloudInit"
	WaitingForBootstrapReady              = "WaitingForBootstrapReady"
	Deleting                              = "Deleting"
	CloningFailed                         = "CloningFailed"
	TaskFailed                            = "TaskFailed"
	PoweringOnFailed                      = "PoweringOnFailed"
	VMProvisionFailed                     = "VMProvisionFailed"
	DeletionFailed                        = "DeletionFailed"
)

// VM is what capmox says of a machine's VM.
type VM struct {
	// Name is the ProxmoxMachine's and the VM's; empty before there is one.
	Name string
	UID  types.UID
	// ID is the VMID; 0 before the clone call was answered.
	ID int
	// ProviderID is proxmox:// and the VM's SMBIOS UUID; empty before the provider has seen the VM.
	ProviderID string
	// Pool is the Proxmox VE pool that the VM is cloned into.
	Pool string
	// Node is the Proxmox VE node that the provider has recorded.
	Node string
	// Mark is the node that the provider was told to look on; empty mostly.
	Mark string
	// Provisioned is true once the provider takes the VM for ready, Addressed once it gave it an address.
	Provisioned, Addressed bool
	// Address is its first internal address.
	Address string
	// CPU, MemoryBytes and DiskBytes are its size; 0 where the provider is not told.
	CPU, MemoryBytes, DiskBytes int64
	// Busy is true while the provider follows a task of Proxmox VE.
	Busy bool
	// Paused is true while the provider leaves the VM alone, Spared where the agent has seen to that.
	Paused, Spared bool
	// Nudged is when the agent last had the provider look again, in RFC 3339; empty for never.
	Nudged string
	// Done is true when the condition VirtualMachineProvisioned holds; Reason and Message are that condition's, the
	// reason being capmox's state machine (api/v1alpha2/conditions_consts.go).
	Done            bool
	Reason, Message string
	// Refused is the answer with which Proxmox VE names a privilege that the provider lacks in this stage; mostly empty.
	Refused string
}

// StartFailed is true for the condition after a start task that failed. capmox keeps its reason, and the task for a minute.
func StartFailed(reason, message string) bool {
	return reason == WaitingForVMPowerUp && strings.Contains(message, "qmstart")
}

// ReadVM reads a ProxmoxMachine.
func ReadVM(u *unstructured.Unstructured) VM {
	text := func(path ...string) string { s, _, _ := unstructured.NestedString(u.Object, path...); return s }
	spec := func(path ...string) int64 { return int64(number(u.Object, append([]string{"spec"}, path...)...)) }
	notes := u.GetAnnotations()
	vm := VM{
		Name: u.GetName(), UID: u.GetUID(), ID: int(spec("virtualMachineID")), ProviderID: text("spec", "providerID"),
		Pool: text("spec", "pool"), Node: text("status", "proxmoxNode"), Busy: text("status", "taskRef") != "",
		CPU: spec("numCores") * max(1, spec("numSockets")), MemoryBytes: spec("memoryMiB") << 20, DiskBytes: spec("disks", "bootVolume", "sizeGb") << 30,
		Mark: notes[v1alpha1.ProxmoxNodeAnnotation], Nudged: notes[v1alpha1.NudgeAnnotation],
		Paused: has(notes, clusterv1.PausedAnnotation), Spared: notes[clusterv1.PausedAnnotation] == ByAgent,
	}
	vm.Provisioned, _, _ = unstructured.NestedBool(u.Object, "status", "initialization", "provisioned")
	addresses := statusList(u, "addresses")
	vm.Addressed = len(addresses) > 0
	vm.Address, _ = ofType(addresses, "InternalIP")["address"].(string)
	if c := ReadCondition(u); c != nil {
		vm.Done, vm.Reason, vm.Message = c.Status == metav1.ConditionTrue, c.Reason, c.Message
	}
	vm.Refused = readRefusal(notes, vm.Reason, u.GetDeletionTimestamp() != nil)
	return vm
}

// ReadCondition reads the ProvisionedCondition of a ProxmoxMachine; nil where either does not exist yet.
func ReadCondition(u *unstructured.Unstructured) *metav1.Condition {
	if u == nil {
		return nil
	}
	fields := ofType(statusList(u, "conditions"), ProvisionedCondition)
	if fields == nil {
		return nil
	}
	text := func(name string) string { s, _ := fields[name].(string); return s }
	c := &metav1.Condition{Type: ProvisionedCondition, Status: metav1.ConditionStatus(text("status")), Reason: text("reason"), Message: text("message")}
	if at, err := time.Parse(time.RFC3339, text("lastTransitionTime")); err == nil {
		c.LastTransitionTime = metav1.NewTime(at)
	}
	return c
}

func statusList(u *unstructured.Unstructured, name string) []any {
	value, _, _ := unstructured.NestedFieldNoCopy(u.Object, "status", name)
	list, _ := value.([]any)
	return list
}

// ofType is the first item with that type; nil for none.
func ofType(list []any, name string) map[string]any {
	for _, item := range list {
		if fields, _ := item.(map[string]any); fields["type"] == name {
			return fields
		}
	}
	return nil
}

// number reads a whole number, which JSON decoders make an int64 or a float64.
func number(o map[string]any, path ...string) int {
	value, _, _ := unstructured.NestedFieldNoCopy(o, path...)
	switch n := value.(type) {
	case int64:
		return int(n)
	case float64:
		return int(n)
	}
	return 0
}
