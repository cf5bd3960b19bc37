package proxmox

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	pve "kubehenge.dev/proxmox"
	"kubehenge.dev/proxmox/access"
)

type prepareOptions struct {
	common
	out    string
	renew  []string
	dryRun bool
}

func prepareCommand(ask asker) *cobra.Command {
	var o prepareOptions
	cmd := &cobra.Command{
		Use:   "prepare",
		Short: "Create roles, pools, users, tokens and permissions",
		Long: `Create what Kubehenge needs in Proxmox VE for the pools, storages and networks in clusters/fleet.yaml: roles, pools,
the group of the clusters' users, and users, tokens and permissions for the agent, the appliance, the provider and
(with proxmox.ha) HA. Storages are not created; the ISO storage must exist. Prepare adds only what is missing and is
safe to run again, also after an interruption.

Sign in as an administrator, with an API token or with a password (from a hidden prompt or a file) and a second factor
if required. The secrets of new tokens are written only to files in the --out directory, which only you can read. At
the end, prepare runs the checks of kubehenge proxmox check.`,
		Example: `  kubehenge proxmox prepare --url https://pve1.example.org:8006 --ca-file pve-root-ca.pem --out ~/kubehenge-secrets --dry-run
  kubehenge proxmox prepare --url https://pve1.example.org:8006 --ca-file pve-root-ca.pem --out ~/kubehenge-secrets
  kubehenge proxmox prepare --url https://pve1.example.org:8006 --token-id root@pam!setup --token-file setup.token --out ~/kubehenge-secrets
  kubehenge proxmox prepare --url https://pve1.example.org:8006 --out ~/kubehenge-secrets --renew agent   # its old token stops at once`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.whole(o.run(cmd, ask)) },
	}
	o.register(cmd)
	cmd.Flags().StringVar(&o.out, "out", "", "directory for the tokens' secrets, outside any Git repository")
	cmd.Flags().StringSliceVar(&o.renew, "renew", nil, "replace these tokens: agent, appliance, ha, provider")
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "show what would be done, and change nothing")
	return cmd
}

func (o *prepareOptions) run(cmd *cobra.Command, ask asker) error {
	if err := o.check(); err != nil {
		return err
	}
	fleet, err := o.fleet()
	if err != nil {
		return err
	}
	for _, name := range o.renew {
		if !slices.ContainsFunc(access.Identities(PlaceOf(fleet, nil)), func(i access.Identity) bool { return i.Name() == name }) {
			return fmt.Errorf("--renew %s: there is no such token of this Fleet", name)
		}
	}
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	admin, err := o.admin(ctx, ask)
	if err != nil {
		return err
	}
	done := []Done{}
	plan := Plan{Fleet: fleet, Secrets: o.out, Renew: o.renew, DryRun: o.dryRun, User: o.name(), Tell: func(d Done) {
		done = append(done, d)
		o.line(out, d)
	}}
	err = Prepare(ctx, admin, o.try(ctx), plan)
	var left []Finding
	if err == nil && !o.dryRun {
		left, err = checkAs(ctx, admin, o.name(), fleet)
	}
	left, next := withoutNext(left)
	if o.output != "text" {
		failures, advice := split(left)
		return firstOf(o.print(out, prepareReport{DryRun: o.dryRun, Done: done, Findings: failures, Next: next, Advice: advice}), err, tooMany(failures))
	}
	if err != nil {
		return err
	}
	o.end(out, done)
	lines(out, "next: ", next)
	return tell(out, left)
}

// withoutNext takes out what comes after prepare: it makes no VM templates, and has not failed where there are none yet.
func withoutNext(list []Finding) (left, next []Finding) {
	for _, f := range list {
		if f.Help == noTemplate {
			next = append(next, f)
		} else {
			left = append(left, f)
		}
	}
	return left, next
}

// prepareReport is what programs get.
type prepareReport struct {
	DryRun   bool      `json:"dryRun,omitempty"`
	Done     []Done    `json:"done"`
	Findings []Finding `json:"findings,omitempty"`
	Next     []Finding `json:"next,omitempty"`
	Advice   []Finding `json:"advice,omitempty"`
}

func (o *prepareOptions) line(w io.Writer, d Done) {
	switch {
	case o.output != "text":
	case d.Kept || !o.dryRun:
		fmt.Fprintf(w, "%s: %s\n", d.Step, d.What)
	default:
		fmt.Fprintf(w, "%s: would %s\n", d.Step, d.What)
	}
}

func (o *prepareOptions) end(w io.Writer, done []Done) {
	changed := slices.ContainsFunc(done, func(d Done) bool { return !d.Kept })
	switch {
	case !changed:
		fmt.Fprintln(w, "nothing is missing")
	case o.dryRun:
		fmt.Fprintln(w, "nothing was changed")
	default:
		fmt.Fprintf(w, "done; secrets are in %s\n", o.out)
	}
}

// try makes a call with a token's secret.
func (o *prepareOptions) try(ctx context.Context) func(tokenID, secret string) error {
	return func(tokenID, secret string) error {
		options, err := o.options()
		if err != nil {
			return err
		}
		options.TokenID, options.Secret = tokenID, strings.TrimSpace(secret)
		client, err := pve.Connect(options)
		if err == nil {
			_, err = client.Version(ctx)
		}
		return err
	}
}

func firstOf(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
