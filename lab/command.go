package lab

import (
	"os"

	"github.com/spf13/cobra"

	"kubehenge.dev/lab/build"
	"kubehenge.dev/lab/capmox"
	"kubehenge.dev/lab/plugins"
	"kubehenge.dev/lab/progress"
	"kubehenge.dev/proxmox/simulator"
)

// Command is the verb lab with its own verbs.
func Command() *cobra.Command {
	var o Options
	cmd := &cobra.Command{
		Use:   "lab",
		Short: "Run Kubehenge on this machine with a simulated Proxmox VE",
		Long: `Run Kubehenge on this machine: a simulated three-node Proxmox VE, a real Kubernetes control plane with Cluster API,
the software inside the simulated VMs, the appliance with its web page and Git repository, and the agent. The lab
needs no containers, virtualisation or root. It uses the addresses 127.<index>.0.0/16 and stops on Ctrl-C; the logs
stay in the data directory until the next start.

The first start builds the programs from their Go modules, which takes minutes; they are kept in your cache directory.`,
		Example: `  kubehenge lab                 # start, print where everything is, stay until Ctrl-C
  kubehenge lab demo            # the same, and bring up the example cluster
  kubehenge lab --index 11      # a second one beside it, on 127.11.0.0/16
  kubehenge lab proxmox         # the simulated Proxmox VE alone

  # the machines on your own Proxmox VE, which ~/fleet/clusters/fleet.yaml describes
  kubehenge proxmox prepare -C ~/fleet --url https://pve1.example.org:8006 --user root@pam --out ~/kubehenge-secrets
  kubehenge lab demo --proxmox https://pve1.example.org:8006 --proxmox-secrets ~/kubehenge-secrets --fleet ~/fleet/clusters/fleet.yaml`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return o.serve(cmd.Context(), cmd.OutOrStdout(), nothing)
		},
	}
	o.addFlags(cmd)
	proxmox := "https://" + Addresses{index: DefaultIndex}.Proxmox()
	cmd.AddCommand(buildCommand(), demoCommand(), simulator.Command(), simulator.FaultCommand(proxmox), capmox.Command())
	cmd.AddCommand(plugins.Commands()...)
	return cmd
}

func (o *Options) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.IntVar(&o.Index, "index", DefaultIndex, "which lab: its addresses are 127.<index>.0.0/16")
	f.StringVar(&o.DataDir, "data", "", "the lab's directory, emptied at each start (default ~/.local/state/kubehenge/lab-<index>)")
	f.StringVar(&o.BinDir, "bin-dir", "", "directory of prebuilt programs from kubehenge lab build --output")
	f.Float64Var(&o.Pace, "pace", defaultPace, "duration of Proxmox VE tasks, as a fraction of their real duration")
	f.StringVar(&o.Own.URL, "proxmox", "", "create the VMs on this Proxmox VE, such as https://pve1.example.org:8006, after kubehenge proxmox prepare (default: a simulated one)")
	f.StringVar(&o.Own.CAFile, "proxmox-ca-file", "", "CA certificates (PEM) to trust for Proxmox VE (default: system CAs)")
	f.StringVar(&o.Own.SecretsDir, "proxmox-secrets", "", "directory of the tokens' secrets, as kubehenge proxmox prepare --out wrote it")
	f.StringVar(&o.Own.FleetFile, "fleet", "", "fleet.yaml for --proxmox, with a network for the VMs")
	f.StringVar(&o.Own.User, "proxmox-user", "", "account that makes the lab's first commit, such as root@pam (default: none, and no appliance)")
	f.StringVar(&o.Own.PasswordFile, "proxmox-password-file", "", "file with the password of --proxmox-user")
	f.StringVar(&o.ProxmoxVersion, "proxmox-version", "9.2", "Proxmox VE version to simulate: 8.4, 9.2 or 9.2.31")
	f.StringVar((*string)(&o.Guests), "guests", string(AutoGuests), "what runs inside VMs: light (in memory), real (etcd and kube-apiserver in each control-plane VM), or auto (real when memory allows)")
	f.StringVar(&o.Capmox, "capmox", "", "run this capmox in place of the stand-in")
	f.StringVar(&o.CapmoxManifests, "capmox-manifests", "", "manifests for --capmox: a YAML file or a kustomization directory")
	f.IntVar(&o.Agents, "agents", 1, "how many replicas of the agent run")
	f.StringArrayVar(&o.AgentArgs, "agent-arg", nil, "an argument for the agent; may be repeated")
	f.BoolVar(&o.WithoutAppliance, "without-appliance", false, "start no appliance, and serve the repository without any check of pushes")
	f.BoolVar(&o.WithoutAgent, "without-agent", false, "start all but the agent")
}

func buildCommand() *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "build",
		Short: "Build the lab's programs without starting it",
		Example: `  kubehenge lab build                  # into the user's cache folder
  kubehenge lab build --output ./bin   # and copy them, for --bin-dir elsewhere`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			options := build.Options{Progress: progress.New(cmd.OutOrStdout())}
			if output != "" {
				return build.Export(cmd.Context(), options, output)
			}
			_, err := build.Ensure(cmd.Context(), options)
			return err
		},
	}
	cmd.Flags().StringVar(&output, "output", "", "copy programs and manifests to this directory")
	return cmd
}

// own makes the running program the lab's agent: it is the one the person asked for.
func (o *Options) own() {
	if path, err := os.Executable(); err == nil && o.Kubehenge == "" {
		o.Kubehenge = path
	}
}
