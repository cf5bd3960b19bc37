package volumes

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"kubehenge.dev/agent/management"
	"kubehenge.dev/api/v1alpha1"
	"kubehenge.dev/proxmox"
)

// options are the flags of "get volumes".
type options struct {
	kubeconfig, proxmoxURL, proxmoxCAFile, output string
}

// Command is the verb "get volumes".
func Command() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "volumes NAMESPACE/CLUSTER",
		Short: "List the Proxmox VE volumes that are deleted with a cluster",
		Long: `List the Proxmox VE volumes that would be deleted with a cluster. If the cluster is reachable, each is shown with its
PersistentVolume and PersistentVolumeClaim.

You need read access to the cluster's claim and Secrets in the management cluster. The command calls Proxmox VE with
the cluster's own token, which sees only these volumes.`,
		Example: `  kubehenge get volumes team-a/shop
  kubehenge get volumes team-a/shop -o json --kubeconfig management.kubeconfig`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cluster, err := parseCluster(args[0])
			if err != nil {
				return err
			}
			write, err := writerFor(o.output)
			if err != nil {
				return err
			}
			list, err := o.list(cmd.Context(), cluster)
			if err != nil {
				return err
			}
			return write(cmd.OutOrStdout(), list)
		},
	}
	f := cmd.Flags()
	f.StringVar(&o.kubeconfig, "kubeconfig", "", "kubeconfig of the management cluster (default: as kubectl finds it)")
	f.StringVar(&o.proxmoxURL, "proxmox-url", "", "URL of Proxmox VE (default: as the cluster itself reaches it)")
	f.StringVar(&o.proxmoxCAFile, "proxmox-ca-file", "", "CA certificates (PEM) to trust for Proxmox VE (default: the cluster's, else system CAs)")
	f.StringVarP(&o.output, "output", "o", "table", "table, json or yaml")
	return cmd
}

func parseCluster(text string) (types.NamespacedName, error) {
	for i := range len(text) {
		if text[i] == '/' && i > 0 && i < len(text)-1 {
			return types.NamespacedName{Namespace: text[:i], Name: text[i+1:]}, nil
		}
	}
	return types.NamespacedName{}, fmt.Errorf("%q is not of the form NAMESPACE/CLUSTER", text)
}

// list connects to the management cluster and to Proxmox VE.
func (o options) list(ctx context.Context, cluster types.NamespacedName) (List, error) {
	kube, err := management.Client(o.kubeconfig, corev1.AddToScheme, v1alpha1.AddToScheme)
	if err != nil {
		return List{}, err
	}
	token, err := ReadToken(ctx, kube, cluster)
	if err != nil {
		return List{}, err
	}
	px, err := o.connect(token)
	if err != nil {
		return List{}, err
	}
	return ListOf(ctx, kube, NewWorkloads(kube, clock.RealClock{}.Now), px, cluster)
}

// connect is Proxmox VE as the cluster's own token sees it.
func (o options) connect(t Token) (Proxmox, error) {
	url, ca := t.URL, t.CA
	if o.proxmoxURL != "" {
		url = o.proxmoxURL
	}
	if o.proxmoxCAFile != "" {
		read, err := os.ReadFile(o.proxmoxCAFile)
		if err != nil {
			return nil, fmt.Errorf("read --proxmox-ca-file: %w", err)
		}
		ca = read
	}
	return proxmox.Connect(proxmox.Options{URL: url, CA: ca, TokenID: t.ID, Secret: t.Secret})
}

// writerFor is what writes a list in a format.
func writerFor(format string) (func(io.Writer, List) error, error) {
	if write := formats[format]; write != nil {
		return write, nil
	}
	return nil, fmt.Errorf("--output is %q; it may be table, json or yaml", format)
}
