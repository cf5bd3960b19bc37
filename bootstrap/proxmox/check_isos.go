package proxmox

import (
	"context"
	"fmt"
	"strings"

	pve "kubehenge.dev/proxmox"
)

// bootISO is an ISO that is named as the provider names that of a VM.
type bootISO struct {
	id, node string
	vmid     int
}

// readISOs lists the ISO storage on each node that has it; a shared one once.
func (s *state) readISOs(ctx context.Context, c *pve.Client) error {
	for _, n := range s.nodes {
		storage := s.space[n.Name][s.place.ISO]
		if !storage.Active || s.silent[n.Name] != "" {
			continue
		}
		volumes, err := c.Storages().Volumes(ctx, n.Name, s.place.ISO, 0)
		for _, v := range volumes {
			iso := bootISO{id: v.ID, node: n.Name}
			if _, err := fmt.Sscanf(v.ID, s.place.ISO+":iso/user-data-%d.iso", &iso.vmid); err == nil {
				s.isos = append(s.isos, iso)
			}
		}
		if err != nil || storage.Shared {
			return err
		}
	}
	return nil
}

// checkLeftISOs finds the boot ISOs of VMs that someone deleted before the provider could. A name proves no ownership, so
// a person deletes them.
func checkLeftISOs(s *state, f *findings) {
	if !s.caller.sees("/pool/" + s.place.WorkloadPool) {
		return
	}
	ofCluster := map[int]bool{}
	for _, m := range s.machines {
		ofCluster[m.VMID] = strings.HasPrefix(m.Pool, s.place.WorkloadPool+"/")
	}
	for _, iso := range s.isos {
		if !ofCluster[iso.vmid] {
			f.surplus(fmt.Sprintf("on %s: pvesm free %s", iso.node, iso.id), "boot ISO %s can contain a cluster's keys, and no cluster has VM %d", iso.id, iso.vmid)
		}
	}
}
