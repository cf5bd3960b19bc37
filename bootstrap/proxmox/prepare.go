package proxmox

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kubehenge.dev/api/v1alpha1"
	pve "kubehenge.dev/proxmox"
	"kubehenge.dev/steps"
)

// Plan says what Prepare is to do.
type Plan struct {
	// Fleet says for which pools, storages and networks.
	Fleet *v1alpha1.Fleet
	// Secrets is the folder that the tokens' secrets are written to, one file a token, readable by its owner alone.
	Secrets string
	// Renew are the names of users (agent, appliance, ha, provider) whose token is replaced; the old one stops at once.
	Renew []string
	// DryRun changes nothing.
	DryRun bool
	// User is who the client signed in as, for messages. May be empty.
	User string
	// Tell is told of every change, after it was made; with DryRun, of what would be made. May be nil.
	Tell func(Done)
}

// Done is a change that was made, or would be.
type Done struct {
	// Step is the step's name.
	Step string `json:"step"`
	// What was done.
	What string `json:"what"`
	// Kept is true for what was left as it is, and why.
	Kept bool `json:"kept,omitempty"`
}

// preparation is one run of Prepare.
type preparation struct {
	Plan
	admin   *pve.Client
	try     func(tokenID, secret string) error
	secrets *secrets

	// after is called after each change with its step's name, and within the making of a token; an error ends the run as a crash would. For tests.
	after func(step string) error
}

// Prepare makes Proxmox VE ready, with an administrator's client. try makes a call with a token's secret. Running it
// again does what is still missing.
func Prepare(ctx context.Context, admin *pve.Client, try func(tokenID, secret string) error, plan Plan) error {
	p := &preparation{Plan: plan, admin: admin, try: try}
	return p.run(ctx)
}

func (p *preparation) run(ctx context.Context) error {
	var err error
	if p.secrets, err = openSecrets(p.Secrets, p.DryRun); err != nil {
		return err
	}
	if err := p.allowed(ctx); err != nil {
		return err
	}
	return steps.Run(preparing, steps.Options{}, func(s step) error { return s.Wrap(p.step(ctx, s)) })
}

// allowed refuses, before anything is changed, who does not see what is compared, or may not make a change that is due. A
// dry run needs to see alone.
func (p *preparation) allowed(ctx context.Context) error {
	now, err := look(ctx, p.admin, p.User, p.Fleet)
	if err != nil {
		return err
	}
	lacks := slices.DeleteFunc(slices.Clone(now.caller.blind), func(n need) bool { return n.path == "/" || n.path == "/vms" })
	if len(lacks) == 0 && !p.DryRun {
		if lacks, err = p.lacking(ctx, now); err != nil {
			return err
		}
	}
	if len(lacks) > 0 {
		return fmt.Errorf("%s cannot prepare Proxmox VE: you need %s; sign in as an administrator, such as root@pam", now.caller, listed(lacks))
	}
	return nil
}

// lacking are the privileges that the changes of all steps take and the caller does not have.
func (p *preparation) lacking(ctx context.Context, now *state) ([]need, error) {
	if err := mayPrepare(now); err != nil {
		return nil, err
	}
	var needs []need
	for _, s := range preparing {
		changes, err := s.Do(p, now)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
		for _, c := range changes {
			needs = append(needs, c.needs...)
		}
	}
	return lacking(ctx, p.admin, needs)
}

func (p *preparation) step(ctx context.Context, s step) error {
	now, err := look(ctx, p.admin, p.User, p.Fleet)
	if err != nil {
		return err
	}
	if err := mayPrepare(now); err != nil {
		return err
	}
	changes, err := s.Do(p, now)
	if err != nil {
		return err
	}
	for _, c := range changes {
		if !p.DryRun && c.do != nil {
			if err := c.do(ctx); err != nil {
				return err
			}
			if err := p.passed(s.Name); err != nil {
				return err
			}
		}
		if p.Tell != nil {
			p.Tell(Done{Step: s.Name, What: c.what, Kept: c.do == nil})
		}
	}
	return nil
}

// passed is where a test may end the run.
func (p *preparation) passed(point string) error {
	if p.after == nil {
		return nil
	}
	return p.after(point)
}

// mayPrepare refuses what would give rights to the wrong thing, or fail half way.
func mayPrepare(s *state) error {
	var errs []error
	if _, there := s.storages[s.place.ISO]; !there {
		errs = append(errs, fmt.Errorf("no storage %[1]s in Proxmox VE for boot ISOs: run pvesm add dir %[1]s --path /var/lib/%[1]s --content iso, "+
			"or set proxmox.isoStorage in clusters/fleet.yaml", s.place.ISO))
	}
	for _, name := range s.place.Disks {
		if _, there := s.storages[name]; !there {
			errs = append(errs, fmt.Errorf("no storage %s in Proxmox VE: create it, or correct proxmox.storages in clusters/fleet.yaml", name))
		}
		if name == s.place.ISO {
			return fmt.Errorf("storage %s is for disks and for ISOs: the provider may delete everything on the ISOs' storage, so make one for them alone", name)
		}
	}
	return errors.Join(errs...)
}
