package status

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"kubehenge.dev/agent/machines"
)

// stage is how far a machine is; later stages are greater.
type stage int

const (
	stageAsked stage = iota
	stageCloning
	stageCloned
	stageStarted
	stageJoining
	stageReady
)

// waitsForBootstrapData is told as a wait for the control plane, where that is what the data waits for.
const (
	waitsForBootstrapData = "waits for its bootstrap data"
	waitsForControlPlane  = "waits for the control plane"
	// waitsForSuccessor is told of a machine that cannot be built though the cause is gone.
	waitsForSuccessor = "waits to be replaced"
)

// progress is a reason of capmox's state machine in our words.
type progress struct {
	stage stage
	waits string
}

var progressOf = map[string]progress{
	"":                                       {stageAsked, "waits for its VM to be cloned"},
	machines.WaitingForClusterInfrastructure: {stageAsked, "waits for its network"},
	machines.WaitingForClusterInfrastructureReady: {stageAsked, "waits for its network"},
	machines.WaitingForBootstrapData:              {stageAsked, waitsForBootstrapData},
	machines.Cloning:                              {stageCloning, "is being cloned"},
	machines.WaitingForDiskReconciliation:         {stageCloned, "waits for its disk"},
	machines.WaitingForStaticIPAllocation:         {stageCloned, "waits for its address"},
	machines.WaitingForBootstrapDataReconciliation: {
		stageCloned, "waits for its boot medium"},
	machines.WaitingForVMPowerUp:                  {stageCloned, "waits for its start"},
	machines.WaitingForClusterAPIMachineAddresses: {stageStarted, "waits for its boot"},
	machines.WaitingForCloudInit:                  {stageStarted, "waits for its boot"},
	machines.WaitingForBootstrapReady:             {stageStarted, "waits for kubeadm to end"},
}

// failed are the reasons that say something went wrong, and how far the machine then is.
var failed = map[string]progress{
	machines.CloningFailed:     {stageAsked, "cannot be cloned"},
	machines.TaskFailed:        {stageCloning, "had a task fail"},
	machines.PoweringOnFailed:  {stageCloned, "cannot be started"},
	machines.VMProvisionFailed: {stageCloned, "cannot be built"},
	machines.DeletionFailed:    {stageCloned, "cannot be deleted"},
}

// needsPerson is the reason after which capmox does nothing more; a machine health check replaces the machine.
const needsPerson = machines.VMProvisionFailed

// locate says how far a machine is, what it waits for and since when.
func (m *member) locate(created time.Time, joined bool, node, vm *metav1.Condition) {
	m.since = created
	switch {
	case joined && node != nil:
		m.stage, m.waits, m.since = stageJoining, "waits for its node to be ready", node.LastTransitionTime.Time
		if node.Status == metav1.ConditionTrue {
			m.stage, m.waits = stageReady, ""
		}
	case vm == nil:
		m.locateVM(&metav1.Condition{})
	default:
		m.locateVM(vm)
	}
}

// locateVM places a machine without a node by its VM's condition.
func (m *member) locateVM(c *metav1.Condition) {
	if !c.LastTransitionTime.IsZero() {
		m.since = c.LastTransitionTime.Time
	}
	if c.Status == metav1.ConditionTrue {
		m.stage, m.waits = stageStarted, "waits to join the cluster"
		return
	}
	reason := c.Reason
	if machines.StartFailed(reason, c.Message) {
		reason = machines.PoweringOnFailed
	}
	if p, ok := failed[reason]; ok {
		m.stage, m.waits = p.stage, p.waits
		m.trouble, m.terminal = explainProvider(c.Message), c.Reason == needsPerson
		return
	}
	p, ok := progressOf[c.Reason]
	if !ok {
		p = progress{stageCloned, "waits for Proxmox VE"}
	}
	m.stage, m.waits = p.stage, p.waits
	if code := proxmoxAnswer(c.Message); code != "" {
		m.trouble = explainProvider(c.Message)
	}
}
