package git

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"golang.org/x/crypto/ssh"
)

// Repository is a Clone with a Store in the same directory: it fetches from a server, commits, and pushes back.
type Repository struct {
	*Clone
	*Store
	temp string // holds the credentials for the git program, and the clone unless Options.Dir is set
}

// Open is OpenClone for a program that also pushes. The caller closes the Repository.
func Open(ctx context.Context, o Options) (*Repository, error) {
	temp, err := os.MkdirTemp("", "kubehenge-clone-*")
	if err != nil {
		return nil, err
	}
	r := &Repository{temp: temp}
	o.Dir = orDefault(o.Dir, filepath.Join(temp, "clone"))
	if r.Clone, err = OpenClone(ctx, o); err == nil {
		r.Store, err = newStore(r.Objects, o.Dir, r.Branch())
	}
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(temp))
	}
	return r, nil
}

// Branch is the branch that is fetched and pushed.
func (r *Repository) Branch() string { return r.opts.Branch }

// Close closes the clone and deletes the temporary files.
func (r *Repository) Close() error { return errors.Join(r.Objects.Close(), os.RemoveAll(r.temp)) }

// Preview is the tree that CommitFiles would commit; of the change it reads Files and Parent. ErrNoChange when the tree stays the same.
func (r *Repository) Preview(ctx context.Context, c Change) (*Tree, error) {
	_, after, err := r.changed(ctx, c)
	if errors.Is(err, ErrNoChange) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("preview a commit: %w", err)
	}
	return &Tree{repo: r.Objects, root: after}, nil
}

// CommitAndPush is CommitAndAdvance for the branch on the server.
func (r *Repository) CommitAndPush(ctx context.Context, build func(*Tree) (Change, error)) (string, error) {
	return update{r.Store, r.Fetch, r.Push}.run(ctx, build)
}

// Push moves the branch on the server to a commit of the clone. It never forces: ErrNonFastForward when the branch is not an ancestor of the
// commit, ErrRefused with the server's message when it rejects the push. A commit that is there already is no error.
func (r *Repository) Push(ctx context.Context, sha string) error {
	return r.withServer(func(server Outside) error {
		if err := r.PushOutside(ctx, server, sha); err != nil {
			return err
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.moveTip(plumbing.NewHash(sha))
	})
}

// PushVouch attests a commit on the server.
func (r *Repository) PushVouch(ctx context.Context, commit string, by Person, signer ssh.Signer) error {
	return r.PushVouchFor(ctx, commit, "", by, signer)
}

// PushVouchFor is PushVouch with the user who pushed the commit.
func (r *Repository) PushVouchFor(ctx context.Context, commit, user string, by Person, signer ssh.Signer) error {
	if err := r.FetchCommit(ctx, commit); err != nil {
		return err
	}
	if err := r.Attest(ctx, commit, user, by, signer); err != nil {
		return err
	}
	return r.withServer(func(server Outside) error { return r.pushVouch(ctx, server, commit) })
}

// withServer describes the clone's server for the git program, which reads secrets from files. The token is on disk only while push runs.
func (r *Repository) withServer(push func(Outside) error) error {
	r.talk.Lock()
	defer r.talk.Unlock()
	o := r.opts
	server := Outside{URL: strings.Replace(o.URL, "ssh://", "ssh://"+o.Username+"@", 1), Branch: o.Branch, Username: o.Username,
		TokenFile: filepath.Join(r.temp, "token"), SSHKeyFile: o.SSHKeyFile, KnownHostsFile: o.KnownHostsFile, Timeout: o.Timeout, MaxPack: o.MaxPack}
	if isLocal(o.URL) {
		server.URL = (&url.URL{Scheme: "file", Path: o.URL}).String()
	}
	token, err := o.secret()
	if err == nil && len(o.CABundle) > 0 {
		server.CAFile = filepath.Join(r.temp, "ca.pem")
		err = os.WriteFile(server.CAFile, o.CABundle, 0o600)
	}
	if err == nil {
		err = os.WriteFile(server.TokenFile, []byte(token), 0o600)
	}
	if err != nil {
		return fmt.Errorf("push to %s: %w", r.URL(), err)
	}
	return errors.Join(push(server), os.Remove(server.TokenFile))
}
