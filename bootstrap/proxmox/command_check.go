package proxmox

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"kubehenge.dev/api/v1alpha1"
	pve "kubehenge.dev/proxmox"
	"kubehenge.dev/proxmox/access"
)

type checkOptions struct {
	common
	secrets string
}

func checkCommand(ask asker) *cobra.Command {
	var o checkOptions
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check the setup of Proxmox VE",
		Long: `Compare Proxmox VE with clusters/fleet.yaml and with what Kubehenge needs, without changing anything. Check reports
what is missing, excess permissions (extra privileges in Kubehenge's roles, extra ACL entries of its users, tokens
without privilege separation), and everything that would stop a cluster: offline nodes, clocks, networks, storages, VM
templates, datacenter options, VMIDs in use, high availability. Each finding comes with the command that fixes it.
Exits with 1 if there is a finding; advice does not count.

Sign in as an administrator, or as a user with the role PVEAuditor on /. What the user cannot see is reported as not
checked. With --secrets and no user, check signs in with each token in that directory and compares its permissions.`,
		Example: `  kubehenge proxmox check --url https://pve1.example.org:8006 --ca-file pve-root-ca.pem
  kubehenge proxmox check --url https://pve1.example.org:8006 --ca-file pve-root-ca.pem --secrets ~/kubehenge-secrets   # as the tokens themselves
  kubehenge proxmox check --url https://pve1.example.org:8006 --token-id root@pam!setup --token-file setup.token -o json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.whole(o.run(cmd, ask)) },
	}
	o.register(cmd)
	cmd.Flags().StringVar(&o.secrets, "secrets", "", "directory of the tokens' secrets, as kubehenge proxmox prepare wrote it")
	return cmd
}

func (o *checkOptions) run(cmd *cobra.Command, ask asker) error {
	if err := o.check(); err != nil {
		return err
	}
	fleet, err := o.fleet()
	if err != nil {
		return err
	}
	list := []Finding{}
	if o.secrets != "" {
		own, err := o.own(cmd.Context(), fleet)
		if err != nil {
			return err
		}
		list = append(list, own...)
	}
	if o.secrets == "" || o.given(cmd) {
		admin, err := o.admin(cmd.Context(), ask)
		if err != nil {
			return err
		}
		all, err := checkAs(cmd.Context(), admin, o.name(), fleet)
		if err != nil {
			return err
		}
		list = append(list, all...)
	}
	failures, advice := split(list)
	if o.output != "text" {
		return firstOf(o.print(cmd.OutOrStdout(), checkReport{Findings: failures, Advice: advice}), tooMany(failures))
	}
	if len(failures) == 0 {
		fmt.Fprintln(cmd.OutOrStdout(), "all is well")
	}
	return tell(cmd.OutOrStdout(), list)
}

// checkReport is what programs get.
type checkReport struct {
	Findings []Finding `json:"findings"`
	Advice   []Finding `json:"advice,omitempty"`
}

// own checks as the tokens themselves.
func (o *checkOptions) own(ctx context.Context, fleet *v1alpha1.Fleet) ([]Finding, error) {
	files := &secrets{dir: o.secrets}
	clients := map[string]*pve.Client{}
	for _, i := range access.Identities(PlaceOf(fleet, nil)) {
		options, err := o.options()
		if err != nil {
			return nil, err
		}
		options.TokenID, options.TokenFile = i.Token, files.path(i.Name())
		if _, err := os.Stat(options.TokenFile); err != nil {
			return nil, fmt.Errorf("secret of token %s: %w", i.Token, err)
		}
		if clients[i.Name()], err = pve.Connect(options); err != nil {
			return nil, err
		}
	}
	return CheckOwn(ctx, clients, fleet)
}
