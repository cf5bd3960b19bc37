package lab_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kubehenge.dev/api/v1alpha1"
	"kubehenge.dev/lab"
)

const ownProxmoxIndex = 35

// TestOwnProxmox puts the machines on a Proxmox VE that the lab only knows by its address: the one that the environment
// names (KUBEHENGE_PROXMOX, _CA_FILE, _SECRETS and _FLEET, as the flags of kubehenge lab), or else that of another lab.
func TestOwnProxmox(t *testing.T) {
	t.Parallel()
	own := proxmoxFromEnvironment()
	pace := 0.0 // as in life
	left := func() string { return "" }
	if own.URL == "" {
		other := startLab(t, lab.Options{Index: ownProxmoxIndex, WithoutAppliance: true, WithoutAgent: true})
		own, pace = proxmoxOf(t, other), 0.2
		left = func() string {
			var names []string
			for _, vm := range other.Proxmox.Snapshot().VMs {
				if !vm.Template {
					names = append(names, vm.Name)
				}
			}
			return strings.Join(names, ", ")
		}
	}
	w := startWorld(t, lab.Options{Index: ownProxmoxIndex + 1, Own: own, Pace: pace})
	_, endpoint, err := w.lab.ExampleNetwork()
	if err != nil {
		t.Fatal(err)
	}
	w.overlay(t, "team-a", "shop", endpoint, 1, 1)
	w.applied(t, w.clone.push(t, "a cluster on a Proxmox VE of one's own"))
	w.running(t, "team-a", "shop", 2, 2*creation)
	w.audit(t)
	w.clone.replace(t, shopClaim, "spec:", "spec:\n  state: Deleted")
	w.clone.push(t, "the cluster goes")
	until(t, 2*change, "the cluster is gone, and its VMs with it", func() string {
		if claim := w.claim(t, "team-a", "shop"); claim.Status.Phase != v1alpha1.PhaseDeleted {
			return claim.Status.Message
		}
		return left()
	})
	w.audit(t)
}

// proxmoxOf is another lab's Proxmox VE as kubehenge proxmox prepare leaves one.
func proxmoxOf(t *testing.T, other *lab.Lab) lab.OwnProxmox {
	t.Helper()
	dir := t.TempDir()
	fleet, err := other.Fleet()
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"fleet.yaml": string(fleet), "ca.pem": string(other.Proxmox.CA())}
	for name, token := range map[string]string{"agent": lab.AgentToken, "provider": lab.ProviderToken, "appliance": lab.ApplianceToken} {
		secret, ok := other.Proxmox.TokenSecret(token)
		if !ok {
			t.Fatalf("no token %s", token)
		}
		files[name+".secret"] = secret + "\n"
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return lab.OwnProxmox{URL: other.Proxmox.URL(), CAFile: filepath.Join(dir, "ca.pem"), SecretsDir: dir, FleetFile: filepath.Join(dir, "fleet.yaml")}
}
