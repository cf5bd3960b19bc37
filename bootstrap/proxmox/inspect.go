package proxmox

import (
	"context"
	"time"

	pve "kubehenge.dev/proxmox"
	"kubehenge.dev/proxmox/access"
)

// inspections are what a check reads beside the state that prepare compares, in order.
var inspections = []reading{
	{"datacenter", (*state).readDatacenter},
	{"Proxmox VE nodes", (*state).readHosts},
	{"boot ISOs", (*state).readISOs},
	{"HA groups", (*state).readHAGroups},
}

func (s *state) readDatacenter(ctx context.Context, c *pve.Client) (err error) {
	s.quorate, s.datacenter = true, pve.Datacenter{TagAccess: "free"}
	if !s.caller.sees("/") {
		return nil
	}
	if s.quorate, err = c.Quorate(ctx); err != nil {
		return err
	}
	s.datacenter, err = c.Datacenter(ctx)
	return err
}

// readHAGroups sees whether the HA groups of Proxmox VE 8 are still in force in 9, which then takes no rules.
func (s *state) readHAGroups(ctx context.Context, c *pve.Client) error {
	if !s.place.HA || s.version == access.V8 || !s.caller.sees("/") {
		return nil
	}
	_, err := c.HA().Groups(ctx)
	s.haGroups = err == nil
	if pve.Is(err, pve.Unsupported) {
		return nil
	}
	return err
}

// clock is how far a node's clock is ahead of this machine's: between least and most, as the answer took its time and
// has whole seconds.
type clock struct{ least, most time.Duration }

// readHosts asks each node that clusters may use.
func (s *state) readHosts(ctx context.Context, c *pve.Client) error {
	s.hosts, s.clocks, s.space = map[string]pve.Host{}, map[string]clock{}, map[string]map[string]pve.Storage{}
	for _, n := range s.nodes {
		if !n.Online || !s.uses(n.Name) || s.silent[n.Name] != "" {
			continue
		}
		err := s.readHost(ctx, c, n.Name)
		switch {
		case noAnswer(err):
			s.silent[n.Name] = reason(err)
		case pve.Is(err, pve.Forbidden):
			s.caller.blind = append(s.caller.blind, need{path: "/nodes/" + n.Name, privileges: []string{"Sys.Audit"}})
		case err != nil:
			return err
		}
	}
	return nil
}

func (s *state) readHost(ctx context.Context, c *pve.Client, node string) error {
	storages, err := c.Storages().OnNode(ctx, node)
	if err != nil {
		return err
	}
	s.space[node] = byName(storages, func(st pve.Storage) string { return st.Name })
	before := time.Now()
	at, err := c.HostTime(ctx, node)
	if err != nil {
		return err
	}
	s.clocks[node] = clock{time.Until(at), at.Add(time.Second).Sub(before)}
	s.hosts[node], err = c.Host(ctx, node)
	return err
}
