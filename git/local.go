package git

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"

	gogit "github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/storage"
	"github.com/go-git/go-git/v5/storage/memory"
)

// OpenLocal opens the repository that a working folder belongs to, in place and to read only: for commands that compare a checkout with a commit. Where go-git
// cannot read the clone, git's own program is asked, if there is one. The caller closes it.
func OpenLocal(dir string) (*Objects, error) {
	var store storage.Storer
	local, err := gogit.PlainOpenWithOptions(dir, &gogit.PlainOpenOptions{DetectDotGit: true, EnableDotGitCommonDir: true})
	if err == nil {
		store = local.Storer
	} else {
		said, gitErr := (&asked{dir: dir}).program("rev-parse", "--git-dir").CombinedOutput()
		if gitErr != nil {
			if words := strings.TrimSpace(string(said)); words != "" {
				err = errors.New(words)
			}
			return nil, fmt.Errorf("open the Git repository of %s: %w", dir, err)
		}
		store = memory.NewStorage()
	}
	return newObjects(&asked{Storer: store, dir: dir}, defaultMaxFile), nil
}

// Resolve turns a revision (HEAD, main, v1.0, HEAD~2, a short hash) into a commit's 40 digits.
func (r *Objects) Resolve(rev string) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	view, err := gogit.Open(r.store, nil)
	if err == nil {
		var h *plumbing.Hash
		if h, err = view.ResolveRevision(plumbing.Revision(rev)); err == nil {
			return h.String(), nil
		}
	}
	if a, ok := r.store.(*asked); ok && hasProgram() {
		sha, err := a.resolve(rev)
		if err != nil {
			return "", fmt.Errorf("resolve %q: %w", rev, err)
		}
		return sha, nil
	}
	if errors.Is(err, plumbing.ErrReferenceNotFound) || errors.Is(err, plumbing.ErrObjectNotFound) {
		err = ErrUnknownCommit
	}
	return "", fmt.Errorf("resolve %q: %w", rev, err)
}

func hasProgram() bool { _, err := exec.LookPath("git"); return err == nil }

// LeftOut are the files below some folders of a checkout that a sparse checkout does not write to disk, by their paths from dir. It is empty where there is no
// checkout, or no program git.
func LeftOut(dir string, folders ...string) (map[string][]byte, error) {
	a := &asked{Storer: memory.NewStorage(), dir: dir}
	if out, err := a.program("config", "--bool", "core.sparseCheckout").Output(); err != nil || strings.TrimSpace(string(out)) != "true" {
		return nil, nil
	}
	defer func() { _ = a.Close() }() // it was only read
	out, err := a.program(append([]string{"ls-files", "-t", "--stage", "-z", "--"}, folders...)...).Output()
	if err != nil {
		return nil, fmt.Errorf("list what the sparse checkout leaves out: %w", err)
	}
	files := map[string][]byte{}
	for line := range strings.SplitSeq(string(out), "\x00") {
		about, name, _ := strings.Cut(line, "\t")
		f := strings.Fields(about) // tag, mode, object, stage
		if len(f) != 4 || f[0] != "S" || !strings.HasPrefix(f[1], "100") {
			continue
		}
		o, err := a.ask(plumbing.NewHash(f[2]))
		if err != nil {
			return nil, fmt.Errorf("read %s, which the sparse checkout leaves out: %w", name, err)
		}
		if files[name], err = readAll(o); err != nil {
			return nil, err
		}
	}
	return files, nil
}
