package git

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// Bare reads a bare repository on disk, where the git program can read it too.
type Bare struct {
	*Objects
	dir string
	env []string // added to the git program's environment
}

// Dir is the repository's directory.
func (r *Bare) Dir() string { return r.dir }

// Environment is the git program's whole environment: no configuration of the machine or its user, English messages, and the extra variables.
func Environment(extra ...string) []string {
	return append([]string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL=" + os.DevNull, "HOME=" + os.DevNull, "LC_ALL=C"}, extra...)
}

// quarantined are the variables that make git keep new objects in a directory apart from the repository's.
func (r *Bare) quarantined(dir string) []string {
	return []string{"GIT_OBJECT_DIRECTORY=" + dir, "GIT_ALTERNATE_OBJECT_DIRECTORIES=" + filepath.Join(r.dir, "objects")}
}

// run runs git in the repository. The error includes git's message.
func (r *Bare) run(ctx context.Context, stdout io.Writer, args ...string) error {
	cmd := exec.CommandContext(ctx, "git", append([]string{"--git-dir=" + r.dir}, args...)...)
	var stderr bytes.Buffer
	cmd.Env, cmd.Stdout, cmd.Stderr = Environment(r.env...), stdout, &stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%w: %s", cmp.Or(ctx.Err(), err), strings.TrimSpace(stderr.String()))
	}
	return nil
}

// Between are the commits that a commit stands on, itself included, and an older one does not, newest first. More than most is ErrTooLarge. An empty older
// is no commit. The git program walks, which need not read all of the history.
func (r *Bare) Between(ctx context.Context, older, newer string, most int) (list []*Commit, err error) {
	args := []string{"rev-list", "--max-count=" + strconv.Itoa(most+1), newer}
	if older != "" {
		args = append(args, "^"+older)
	}
	for _, sha := range []string{newer, orDefault(older, newer)} {
		if _, err := parseHash(sha); err != nil {
			return nil, err
		}
	}
	var out strings.Builder
	if err := r.run(ctx, &out, args...); err != nil {
		return nil, fmt.Errorf("list the commits up to %.12s: %w", newer, err)
	}
	hashes := strings.Fields(out.String())
	if len(hashes) > most {
		return nil, fmt.Errorf("more than %d commits at once: %w", most, ErrTooLarge)
	}
	list = make([]*Commit, len(hashes))
	for i, sha := range hashes {
		if list[i], err = r.Commit(sha); err != nil {
			return nil, err
		}
	}
	return list, nil
}
