package render

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"kubehenge.dev/git"
)

// CheckCommand is `kubehenge check`.
func CheckCommand() *cobra.Command {
	var options checkOptions
	cmd := &cobra.Command{
		Use:   "check [PATH...]",
		Short: "Validate the repository, and what a change would do to existing clusters",
		Long: `Render every overlay and report each error on one line, with file and line number. Check needs only the files. PATH is
the repository or a part of it (default: the whole current repository). Notes point out what is valid but worth
knowing.

With --base, also validate the change since a commit: fields that cannot be changed later, versions, removed claims,
and removed addresses that clusters use. Exits with 1 if there is an error. The agent checks again what depends on the
running clusters.`,
		Example: `  kubehenge check
  kubehenge check ~/fleet
  kubehenge check clusters/team-a             # what concerns these clusters
  kubehenge check --base origin/main          # before a pull request is merged
  kubehenge check ~/fleet -o json`,
		RunE: func(cmd *cobra.Command, args []string) error { return options.run(cmd, args) },
	}
	cmd.Flags().StringVarP(&options.repository, "repository", "C", "", "repository directory (default: PATH or its closest parent directory with clusters/)")
	cmd.Flags().StringVar(&options.base, "base", "", "also validate the change since this Git revision, such as origin/main or HEAD~1")
	cmd.Flags().StringVarP(&options.output, "output", "o", "text", "text or json")
	return cmd
}

type checkOptions struct {
	repository string
	base       string
	output     string
}

func (o *checkOptions) run(cmd *cobra.Command, args []string) error {
	if o.output != "text" && o.output != "json" {
		return fmt.Errorf("output %q is neither text nor json", o.output)
	}
	root, paths, err := locate(o.repository, args)
	if err != nil {
		return err
	}
	tree, err := checkout(root)
	if err != nil {
		return err
	}
	rendering, problems, err := checkTree(cmd.Context(), tree, root, o.base)
	if err != nil {
		return err
	}
	outside := func(p Problem) bool { return p.Path != FleetFile && !below(p.Path, paths) }
	problems = slices.DeleteFunc(problems, outside)
	if o.output == "json" {
		encoder := json.NewEncoder(cmd.OutOrStdout())
		for _, p := range problems {
			if err := encoder.Encode(p); err != nil {
				return fmt.Errorf("print: %w", err)
			}
		}
		return tellProblems(io.Discard, problems)
	}
	for _, note := range slices.DeleteFunc(rendering.Notes(), outside) {
		if _, err := fmt.Fprintln(cmd.OutOrStdout(), "note:", note); err != nil {
			return fmt.Errorf("print: %w", err)
		}
	}
	if err := tellProblems(cmd.OutOrStdout(), problems); err != nil {
		return err
	}
	count := 0
	for _, overlay := range rendering.Overlays {
		if below(overlay.Path, paths) {
			count++
		}
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "%d overlays, no problems\n", count)
	return err
}

// checkTree renders the tree, and judges it against the base where one is given.
func checkTree(ctx context.Context, tree Tree, root, base string) (*Rendering, []Problem, error) {
	renderer := New()
	var before *Rendering
	if base != "" {
		old, done, err := baseTree(root, base)
		if err != nil {
			return nil, nil, err
		}
		defer done()
		if before, err = New().Render(ctx, old); err != nil {
			return nil, nil, fmt.Errorf("render %s: %w", base, err)
		}
	}
	after, err := renderer.Render(ctx, tree)
	if err != nil {
		return nil, nil, err
	}
	problems := after.Problems()
	if before != nil {
		problems = append(problems, CheckChange(before, after)...)
	}
	return after, problems, nil
}

// baseTree is the repository's folder as it was at a commit, until it is done with.
func baseTree(root, revision string) (tree Tree, done func(), err error) {
	repository, err := git.OpenLocal(root)
	if err != nil {
		return nil, nil, err
	}
	done = func() { _ = repository.Close() } // it was only read
	if tree, err = treeAt(repository, root, revision); err != nil {
		done()
		return nil, nil, err
	}
	return tree, done, nil
}

func treeAt(repository *git.Objects, root, revision string) (Tree, error) {
	sha, err := repository.Resolve(revision)
	if err != nil {
		return nil, err
	}
	tree, err := repository.Tree(sha)
	if err != nil {
		return nil, err
	}
	prefix, err := withinCheckout(root)
	if err != nil || prefix == "." {
		return tree, err
	}
	return subtree{tree, prefix}, nil
}

// checkout is the repository's folder with what a sparse checkout leaves out.
func checkout(root string) (Tree, error) {
	tree, err := Dir(root)
	if err != nil {
		return nil, err
	}
	files, err := git.LeftOut(root, ClustersFolder, ClassesFolder)
	if err != nil || len(files) == 0 {
		return tree, err
	}
	return Changed(tree, files), nil
}

// withinCheckout is the folder's path in the checkout that it belongs to.
func withinCheckout(root string) (string, error) {
	for at := root; ; at = filepath.Dir(at) {
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
			relative, err := filepath.Rel(at, root)
			return filepath.ToSlash(relative), err
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("%s is in no Git checkout", root)
		}
	}
}

// subtree is a folder of a tree as a tree.
type subtree struct {
	tree   Tree
	prefix string
}

func (b subtree) ReadFile(name string) ([]byte, error) {
	return b.tree.ReadFile(path.Join(b.prefix, name))
}

func (b subtree) ReadDir(name string) ([]fs.DirEntry, error) {
	return b.tree.ReadDir(path.Join(b.prefix, name))
}

func (b subtree) Digest(name string) (string, error) { return b.tree.Digest(path.Join(b.prefix, name)) }
