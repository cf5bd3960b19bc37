package machines

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"kubehenge.dev/api/v1alpha1"
)

// Machine is one machine of a cluster, as live objects have it.
type Machine struct {
	// Namespace, Name and UID are the Machine's, Cluster its cluster's name.
	Namespace, Name, Cluster string
	UID                      types.UID
	// ControlPlane is true for a control-plane machine; Pool is the worker pool of any other.
	ControlPlane bool
	Pool         string
	// Created is when the Machine was made.
	Created time.Time
	// Leaving is when its deletion was asked for; zero while it stays.
	Leaving time.Time
	// Held is true once nothing but pre-terminate hooks stands between the Machine and its VM's deletion.
	Held bool
	// Joined is true once a node of the cluster belongs to it, Ready while that node is ready.
	Joined, Ready bool
	// Unready is since when that node is not ready; zero while it is, and before there is one.
	Unready time.Time
	// Hooked is true while the HA hook holds its deletion; Hook is that annotation's value.
	Hooked bool
	Hook   string
	// Marked is true while it is to be remediated.
	Marked bool
	// Exempt is true where a person has forbidden its remediation, Paused where Cluster API leaves it alone.
	Exempt, Paused bool
	// Awaited is true while the agent itself holds its remediation, since its Proxmox VE node may come back.
	Awaited bool
	// Woken is true once the agent has told Cluster API that the machine's ProxmoxMachine is gone.
	Woken bool
	// Owner is what the Machine's owner says about a remediation that was asked for; empty when nothing.
	Owner string
	// VM is what the provider has made of it.
	VM VM
}

// Key is the cluster that the machine belongs to.
func (m *Machine) Key() types.NamespacedName {
	return types.NamespacedName{Namespace: m.Namespace, Name: m.Cluster}
}

// Staying is true for a machine that nobody has asked to go.
func (m *Machine) Staying() bool { return m.Leaving.IsZero() }

// ByAgent is the value of Cluster API's annotations that the agent sets for a while and takes away again; those of people
// have others.
const ByAgent = "kubehenge"

func newMachine(m *clusterv1.Machine) *Machine {
	_, plane := m.Labels[clusterv1.MachineControlPlaneLabel]
	out := &Machine{
		Namespace: m.Namespace, Name: m.Name, UID: m.UID, Cluster: m.Labels[clusterv1.ClusterNameLabel],
		ControlPlane: plane, Pool: m.Labels[clusterv1.ClusterTopologyMachineDeploymentNameLabel], Created: m.CreationTimestamp.Time,
		Joined: m.Status.NodeRef.IsDefined(), Ready: meta.IsStatusConditionTrue(m.Status.Conditions, clusterv1.MachineNodeReadyCondition),
		Hooked: has(m.Annotations, v1alpha1.HAHookAnnotation), Hook: m.Annotations[v1alpha1.HAHookAnnotation], Marked: has(m.Annotations, clusterv1.RemediateMachineAnnotation),
		Woken: has(m.Annotations, v1alpha1.NudgeAnnotation), Paused: has(m.Annotations, clusterv1.PausedAnnotation), Awaited: m.Annotations[clusterv1.MachineSkipRemediationAnnotation] == ByAgent,
	}
	out.Exempt = has(m.Annotations, clusterv1.MachineSkipRemediationAnnotation) && !out.Awaited
	if !m.DeletionTimestamp.IsZero() {
		out.Leaving = m.DeletionTimestamp.Time
	}
	if c := meta.FindStatusCondition(m.Status.Conditions, clusterv1.MachineNodeReadyCondition); c != nil && out.Joined && !out.Ready {
		out.Unready = c.LastTransitionTime.Time
	}
	if c := meta.FindStatusCondition(m.Status.Conditions, clusterv1.DeletingCondition); c != nil {
		out.Held = c.Reason == clusterv1.MachineDeletingWaitingForPreTerminateHookReason
	}
	if c := meta.FindStatusCondition(m.Status.Conditions, clusterv1.MachineOwnerRemediatedCondition); c != nil {
		out.Owner = c.Message
	}
	return out
}

func has(annotations map[string]string, name string) bool {
	_, there := annotations[name]
	return there
}
