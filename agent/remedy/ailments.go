package remedy

import (
	"fmt"
	"slices"
	"time"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/agent/status"
	"kubehenge.dev/proxmox"
)

// joinLimit is how long a VM may run before its node has joined. Cluster API's own health check waits twenty minutes.
const joinLimit = 10 * time.Minute

// ailment is a named state that the provider never leaves by itself. How capmox gets there is told in each.
type ailment struct {
	name string
	// after is how long it must have been seen without a break: what lasts shorter may be on its way.
	after time.Duration
	// seen is what the machine suffers from, to follow its name; empty when this is not it.
	seen func(m *machines.Machine, g guest) string
}

// guest is a machine's VM as Proxmox VE's list has it. Another VM with the machine's VMID is not listed.
type guest struct {
	proxmox.Machine
	listed bool
	whose  whose
}

// since is when an ailment began as Proxmox VE has it, which outlives the agent; now where it does not tell.
func (a *ailment) since(g guest, now time.Time) time.Time {
	if a.after < joinLimit {
		return now
	}
	return now.Add(-time.Duration(g.UptimeSeconds) * time.Second)
}

// ailments are asked in this order; the first that is seen counts. They concern machines that have not joined and
// that nobody deletes. Proxmox VE's list is up to twenty seconds old, so that what it alone says must last a minute.
var ailments = []ailment{
	// VMProvisionFailed is capmox's end of the road: no template, no storage for ISOs, no VMID, cloud-init's error.
	{"given up", 0, func(m *machines.Machine, _ guest) string {
		if m.VM.Reason != machines.VMProvisionFailed {
			return ""
		}
		return "cannot be built: " + status.ExplainProvider(m.VM.Message)
	}},
	// After a task that failed, capmox waits a minute and then says "invalid state" for ever (task.go, vm.go).
	{"task failed", 30 * time.Second, func(m *machines.Machine, _ guest) string {
		if m.VM.Reason != machines.TaskFailed {
			return ""
		}
		return "is stuck after a failed Proxmox VE task: " + status.ExplainProvider(m.VM.Message)
	}},
	// A start call that was refused leads to PoweringOnFailed, in which no stage acts; a start task that failed is
	// noted and, at best, tried again on the same node.
	{"start failed", 90 * time.Second, func(m *machines.Machine, g guest) string {
		refused := m.VM.Reason == machines.PoweringOnFailed
		failed := machines.StartFailed(m.VM.Reason, m.VM.Message)
		if !g.stopped() || !refused && !failed {
			return ""
		}
		return "cannot be started: " + status.ExplainProvider(m.VM.Message)
	}},
	// A first try that failed, if only because one node was silent, leaves CloningFailed standing though a later
	// clone succeeds: no stage configures or starts that VM, and it is taken for ready.
	{"never configured", time.Minute, func(m *machines.Machine, g guest) string {
		if m.VM.Reason != machines.CloningFailed || !g.stopped() || g.Lock != "" || m.VM.Busy {
			return ""
		}
		return "is stuck: the provider does not continue after a repeated clone"
	}},
	{"ready without address", time.Minute, func(m *machines.Machine, g guest) string {
		if !m.VM.Provisioned || m.VM.Addressed || !g.stopped() {
			return ""
		}
		return "is reported as ready by the provider, but is off and has no address"
	}},
	// These states come after the start; the provider then asks the guest agent of a VM that is off, for ever.
	{"off after its start", time.Minute, func(m *machines.Machine, g guest) string {
		if !started(m) || !g.stopped() || m.VM.Busy {
			return ""
		}
		return "was started and does not run"
	}},
	{"VM gone", time.Minute, func(m *machines.Machine, g guest) string {
		switch {
		case m.VM.Busy, slices.Contains([]string{"", machines.Cloning, machines.CloningFailed}, m.VM.Reason) && g.whose != stranger:
			return ""
		case g.whose == stranger:
			return fmt.Sprintf("has lost its VM: VMID %d now belongs to another VM", m.VM.ID)
		case g.whose == nobody:
			return fmt.Sprintf("has lost its VM: VM %d no longer exists in Proxmox VE", m.VM.ID)
		}
		return ""
	}},
	{"never joined", joinLimit, func(m *machines.Machine, g guest) string {
		if !started(m) || g.Status != "running" {
			return ""
		}
		return fmt.Sprintf("has been running for %d minutes without joining the cluster: check its console", int(joinLimit.Minutes()))
	}},
}

func (g guest) stopped() bool { return g.listed && g.Status == "stopped" }

// started is true once the provider has started the VM.
func started(m *machines.Machine) bool {
	return m.VM.Done || m.VM.Provisioned ||
		slices.Contains([]string{machines.WaitingForClusterAPIMachineAddresses, machines.WaitingForCloudInit, machines.WaitingForBootstrapReady}, m.VM.Reason)
}

// patient is a machine with what it suffers from.
type patient struct {
	*machines.Machine
	whose    whose
	ailment  string
	sentence string
	since    time.Time
}

// diagnose is the first ailment that is seen now, whether or not it has lasted; nil when the machine is well.
func diagnose(m *machines.Machine, g guest) (*ailment, string) {
	if m.Joined || !m.Staying() || m.VM.Name == "" {
		return nil, ""
	}
	for i := range ailments {
		if s := ailments[i].seen(m, g); s != "" {
			return &ailments[i], s
		}
	}
	return nil, ""
}
