package proxmox

import (
	"context"
	"slices"

	"kubehenge.dev/api/v1alpha1"
	pve "kubehenge.dev/proxmox"
)

// check is one thing that is looked at.
type check struct {
	name string
	run  func(*state, *findings)
	// paths are those whose content must be seen for it.
	paths []string
}

// checks are everything that is looked at, in the order in which it is told. The first tells what cannot be seen.
var checks = []check{
	{"permissions", checkSight, nil},
	{"quorum", checkQuorum, nil},
	{"nodes", checkNodes, nil},
	{"clocks", checkClocks, nil},
	{"processors", checkProcessors, nil},
	{"sizes", checkSizes, nil},
	{"networks", checkNetworks, nil},
	{"storages", checkStorages, nil},
	{"ISO storage", checkISO, nil},
	{"boot ISOs", checkLeftISOs, []string{"/vms"}},
	{"storage space", checkSpace, nil},
	{"pools", checkPools, nil},
	{"VMIDs", checkVMIDs, []string{"/vms"}},
	{"tags", checkTagRules, []string{"/"}},
	{"templates", checkTemplates, nil},
	{"template options", checkTemplateOptions, nil},
	{"template settings", checkTemplateAdvice, nil},
	{"high availability", checkHA, []string{"/"}},
	{"roles", checkRoles, nil},
	{"group of the clusters", checkGroup, accountsSeen},
	{"users", checkUsers, accountsSeen},
	{"tokens", checkTokens, accountsSeen},
	{"rights", checkRights, accountsSeen},
	{"size of user.cfg", checkUserConfig, accountsSeen},
}

// siteChecks are about nodes, networks and storages, of which the provider's token sees enough.
var siteChecks = slices.DeleteFunc(slices.Clone(checks), func(c check) bool {
	return !slices.Contains([]string{"nodes", "clocks", "processors", "sizes", "networks", "ISO storage", "storage space"}, c.name)
})

// Check looks at everything that the client's user may see, and changes nothing. No findings but advice mean that all is
// well.
func Check(ctx context.Context, client *pve.Client, fleet *v1alpha1.Fleet) ([]Finding, error) {
	return checkAs(ctx, client, "", fleet)
}

// checkAs is Check with the user's name, which Proxmox VE does not tell.
func checkAs(ctx context.Context, client *pve.Client, name string, fleet *v1alpha1.Fleet) ([]Finding, error) {
	s, err := look(ctx, client, name, fleet)
	if err == nil {
		err = s.read(ctx, client, inspections)
	}
	if err != nil {
		return nil, err
	}
	return s.run(checks), nil
}

func (s *state) run(checks []check) []Finding {
	var list []Finding
	for _, c := range checks {
		if !s.caller.sees(c.paths...) {
			continue
		}
		f := &findings{check: c.name}
		c.run(s, f)
		list = append(list, f.list...)
	}
	return list
}
