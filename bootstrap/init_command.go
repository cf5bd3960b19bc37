package bootstrap

import (
	"fmt"

	"github.com/spf13/cobra"
)

// Command is `kubehenge init`.
func Command() *cobra.Command {
	var options Options
	cmd := &cobra.Command{
		Use:   "init DIR",
		Short: "Create the files of a new cluster repository",
		Long: `Write the classes of this release and a clusters/fleet.yaml to fill in. The directory must be new, empty or a Git
checkout. In a checkout, only missing files are written and none is changed. Init does not run git.`,
		Example: `  kubehenge init fleet
  kubehenge init fleet --example      # with a first cluster, clusters/examples/hello
  cd fleet && kubehenge check && git init && git add . && git commit -m "Begin"`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			written, err := WriteRepository(args[0], options)
			if err != nil {
				return err
			}
			for _, name := range written {
				fmt.Fprintln(cmd.OutOrStdout(), name)
			}
			if len(written) == 0 {
				fmt.Fprintln(cmd.OutOrStdout(), "nothing is missing")
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&options.Example, "example", false, "add an example cluster")
	return cmd
}
