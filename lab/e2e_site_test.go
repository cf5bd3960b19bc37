package lab_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kubehenge.dev/api/v1alpha1"
	"kubehenge.dev/lab"
	"kubehenge.dev/proxmox"
	"kubehenge.dev/proxmox/simulator"
)

// site is a Proxmox VE that the lab knows by its address alone. Tests read it through its API.
type site struct {
	fleet           v1alpha1.FleetSpec
	agent, provider *proxmox.Client
}

// proxmoxFromEnvironment has the settings of kubehenge lab --proxmox; it is empty for the simulated Proxmox VE.
func proxmoxFromEnvironment() lab.OwnProxmox {
	return lab.OwnProxmox{
		URL: os.Getenv("KUBEHENGE_PROXMOX"), CAFile: os.Getenv("KUBEHENGE_PROXMOX_CA_FILE"),
		SecretsDir: os.Getenv("KUBEHENGE_PROXMOX_SECRETS"), FleetFile: os.Getenv("KUBEHENGE_PROXMOX_FLEET"),
	}
}

func connectSite(t *testing.T, own lab.OwnProxmox) *site {
	t.Helper()
	read := func(path string) []byte {
		data, err := os.ReadFile(path)
		if err != nil && path != "" {
			t.Fatal(err)
		}
		return data
	}
	connect := func(token, file string) *proxmox.Client {
		c, err := proxmox.Connect(proxmox.Options{URL: own.URL, CA: read(own.CAFile), TokenID: token, TokenFile: filepath.Join(own.SecretsDir, file)})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	var fleet v1alpha1.Fleet
	if err := yaml.Unmarshal(read(own.FleetFile), &fleet); err != nil {
		t.Fatal(err)
	}
	if fleet.Spec.Proxmox.WorkloadPool != "kubehenge" || len(fleet.Spec.Networks) == 0 || fleet.Spec.Networks[0].Name != "lan" {
		t.Fatalf("%s: the tests need the workload pool kubehenge and a first network named lan, as kubehenge init writes them", own.FleetFile)
	}
	return &site{fleet: fleet.Spec, agent: connect(lab.AgentToken, "agent.secret"), provider: connect(lab.ProviderToken, "provider.secret")}
}

// endpoint is the i-th address for a control plane.
func (w *world) endpoint(t *testing.T, i int) string {
	t.Helper()
	if w.site == nil {
		return w.lab.Endpoint(i)
	}
	all := expand(t, w.site.fleet.Networks[0].Endpoints)
	if i >= len(all) {
		t.Fatalf("the network lan needs %d endpoints; got %d", i+1, len(all))
	}
	return all[i].String()
}

// snapshot is the VMs, pools and ISOs of the lab's Proxmox VE.
func (w *world) snapshot(t *testing.T) simulator.Snapshot {
	t.Helper()
	if w.site == nil {
		return w.lab.Proxmox.Snapshot()
	}
	pools, err := w.site.agent.Pools().List(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s := simulator.Snapshot{VMs: w.site.vms(t), Volumes: w.site.isos(t)}
	for _, p := range pools {
		s.Pools = append(s.Pools, simulator.Pool{ID: p.ID, Comment: p.Comment})
	}
	return s
}

func (s *site) vms(t *testing.T) (vms []simulator.VM) {
	t.Helper()
	list, err := s.agent.Machines().List(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range list {
		config, err := s.agent.ConfigOf(t.Context(), m)
		if err != nil && !proxmox.Is(err, proxmox.NotFound) {
			t.Fatal(err)
		}
		vms = append(vms, simulator.VM{
			VMID: m.VMID, Name: m.Name, Node: m.Node, Pool: m.Pool, Tags: m.Tags, Status: m.Status, Template: m.Template, Config: config,
		})
	}
	return vms
}

// isos are the boot media that the provider has uploaded.
func (s *site) isos(t *testing.T) (isos []simulator.Volume) {
	t.Helper()
	nodes, err := s.agent.Nodes().List(t.Context())
	for _, node := range nodes {
		storages, failed := s.provider.Storages().OnNode(t.Context(), node.Name)
		err = errors.Join(err, failed)
		for _, storage := range storages {
			if !slices.Contains(storage.Content, "iso") {
				continue
			}
			volumes, failed := s.provider.Storages().Volumes(t.Context(), node.Name, storage.Name, 0)
			err = errors.Join(err, failed)
			for _, v := range volumes {
				if strings.Contains(v.ID, ":iso/user-data-") {
					isos = append(isos, simulator.Volume{ID: v.ID, Content: v.Content})
				}
			}
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return isos
}

// accounts is the users, tokens and permissions of the lab's Proxmox VE.
func (w *world) accounts(t *testing.T) *simulator.Inventory {
	t.Helper()
	if w.site == nil {
		return w.lab.Proxmox.Save()
	}
	users, err := w.site.agent.Accounts().Users(t.Context())
	grants, failed := w.site.agent.Accounts().Grants(t.Context())
	if err := errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}
	inv := &simulator.Inventory{}
	for _, u := range users {
		inv.Users = append(inv.Users, simulator.UserSpec{ID: u.ID, Tokens: make([]simulator.TokenSpec, len(u.Tokens))})
	}
	for _, g := range grants {
		inv.ACLs = append(inv.ACLs, simulator.ACLSpec{Path: g.Path, Roles: []string{g.Role}, Users: []string{g.To}})
	}
	return inv
}
