package remedy

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/agent/status"
	"kubehenge.dev/api/v1alpha1"
)

// A VM that somebody took out of its pool is out of reach of all tokens of Kubehenge's, which have their rights on the
// pool: Proxmox VE does not list it, and the provider can neither change nor delete it, so that its Machine stays. Only
// that its VMID is taken is told to everybody. Whether it still is the machine's VM, or another that got the VMID, only a
// person can see: so the command that puts it back looks for the machine's SMBIOS UUID first, and does nothing to another.

// sayTaken tells at the claim which VMIDs are taken by VMs that Kubehenge may not see, or by somebody else's.
func (p *Patrol) sayTaken(ctx context.Context, c *machines.Cluster, r *round) {
	var away, others []*machines.Machine
	for _, m := range c.Machines {
		switch p.whose(m, r.now) {
		case hidden:
			away = append(away, m)
		case stranger:
			others = append(others, m)
		}
	}
	fleet, sentence, kind := p.Fleet(), "", status.Waiting
	switch {
	case len(away) > 0 && fleet != nil:
		sentence, kind = outOfPool(v1alpha1.ClusterPool(fleet.Spec.Proxmox.WorkloadPool, c.Key.Namespace, c.Key.Name), away), status.Terminal
	case len(others) > 0:
		sentence = takenByOthers(others)
	default:
		p.post(c.Key, AstrayTopic, nil)
		return
	}
	if p.post(c.Key, AstrayTopic, &status.Notice{Kind: kind, Sentence: sentence, Since: r.now}) {
		p.tell(ctx, c.Key, corev1.EventTypeWarning, "Astray", sentence)
	}
}

// outOfPool says which VMs are out of the pool, and how the first comes back; the next is told then.
func outOfPool(pool string, away []*machines.Machine) string {
	verb, them := "VM %s is", "put it back"
	if len(away) > 1 {
		verb, them = "VMs %s are", "put the first back"
	}
	uuid := strings.TrimPrefix(away[0].VM.ProviderID, "proxmox://")
	return fmt.Sprintf(verb+" in no pool that Kubehenge can see: %s, as root on a Proxmox VE node, with "+
		"grep -qi %s /etc/pve/nodes/*/qemu-server/%d.conf && pveum pool modify %s --vms %d --allow-move 1. "+
		"If that changes nothing, it is another VM: give it a VMID outside the range in fleet.yaml",
		named(away), them, uuid, away[0].VM.ID, pool, away[0].VM.ID)
}

func takenByOthers(others []*machines.Machine) string {
	if len(others) == 1 {
		return fmt.Sprintf("VMID %d now belongs to another VM, which is left alone; %s has no VM", others[0].VM.ID, others[0].Name)
	}
	return fmt.Sprintf("VMIDs %s now belong to other VMs, which are left alone; these machines have no VM", named(others))
}

// named are VMIDs with their machines, such as 20001 (shop-cp-1).
func named(list []*machines.Machine) string {
	names := make([]string, len(list))
	for i, m := range list {
		names[i] = fmt.Sprintf("%d (%s)", m.VM.ID, m.VM.Name)
	}
	return strings.Join(names, ", ")
}
