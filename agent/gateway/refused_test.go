package gateway

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/agent/machines/machinestest"
)

func TestAMissingPrivilegeIsRecordedAtTheMachine(t *testing.T) {
	const lacking = "Permission check failed (/vms/2000, VM.Config.Network)"
	for answer, want := range map[string]string{
		"403 " + lacking: lacking, "403 Permission check failed (/vms/2000, VM.Audit)": "", "500 VM is locked (clone)": "",
	} {
		w := machinestest.New(t)
		w.Put(machinestest.Machine{Cluster: machinestest.Key("team-a", "shop"), Name: "shop-1", VMID: 2000, ProviderID: "proxmox://" + ours, Reason: machines.Cloning})
		known := machines.RecordsFrom(w.Client)
		g := &Gateway{URL: "https://pve1.example.org:8006" + apiPrefix, Machines: known, Live: known, Writer: w.Client, Transport: &fixed{answers: map[string]string{
			"GET /nodes/pve1/qemu/2000/config": config("shop-1", ours), "POST /nodes/pve1/qemu/2000/config": answer + "\n{}",
		}}}
		r := httptest.NewRequest(http.MethodPost, apiPrefix+"/nodes/pve1/qemu/2000/config", nil)
		r.Header.Set("Authorization", "PVEAPIToken=provider@pve!capmox=secret")
		g.answer(t.Context(), r)
		if all, err := known(t.Context()); err != nil || all[0].Refused != want {
			t.Errorf("after %s: %+v, %v; want the refusal %q", answer, all, err, want)
		}
	}
}
