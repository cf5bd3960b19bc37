package gateway

import (
	"context"
	"net/http"
	"strings"

	"kubehenge.dev/agent/machines"
)

// noteRefusal records a missing privilege at the machine whose VM the call was for. The provider only logs most of them,
// and the replica that answers need not be the one that writes the claim's status.
func (g *Gateway) noteRefusal(ctx context.Context, c *call, a *answer) {
	// Proxmox VE asks for VM.Audit where a VM is not in its pool yet, or no longer.
	if g.Writer == nil || a.status != http.StatusForbidden || c.vmid == 0 || strings.Contains(a.reason, "VM.Audit") {
		return
	}
	all, err := g.Machines(ctx)
	for _, m := range all {
		if m.ID == c.vmid && m.Refused != a.reason {
			err = machines.NoteRefusal(ctx, g.Writer, m, a.reason)
		}
	}
	if err != nil {
		g.Log.Error(err, "Cannot record a missing privilege", "vmid", c.vmid, "answer", a.reason)
	}
}
