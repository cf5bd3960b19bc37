package git

import (
	"context"
	"errors"
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"
)

// maxTries bounds an update: with many writers at once, one of them gets through in each round.
const maxTries = 20

// CommitAndAdvance commits a change of the newest tree and moves the branch to it, and starts again if another writer was faster. build is called
// once a try and must not keep state. On a new branch it gets an empty tree.
func (r *Store) CommitAndAdvance(ctx context.Context, build func(*Tree) (Change, error)) (string, error) {
	return update{r, r.Head, r.Advance}.run(ctx, build)
}

// update is a read-modify-write of a branch, here or on a server.
type update struct {
	store *Store
	read  func(context.Context) (string, error)
	move  func(context.Context, string) error
}

func (u update) run(ctx context.Context, build func(*Tree) (Change, error)) (sha string, err error) {
	for range maxTries {
		if sha, err = u.try(ctx, build); !errors.Is(err, ErrNonFastForward) {
			return sha, err
		}
	}
	return "", fmt.Errorf("after %d tries: %w", maxTries, err)
}

func (u update) try(ctx context.Context, build func(*Tree) (Change, error)) (string, error) {
	tree := &Tree{repo: u.store.Objects, root: emptyTree}
	tip, err := u.read(ctx)
	if err == nil {
		tree, err = u.store.Tree(tip)
	}
	if err != nil && !errors.Is(err, ErrNoBranch) {
		return "", err
	}
	change, err := build(tree)
	if err != nil {
		return "", err
	}
	change.Parent = orDefault(tree.commit, plumbing.ZeroHash.String()) // no parent, even if the branch exists by now
	sha, err := u.store.CommitFiles(ctx, change)
	if err != nil {
		return "", err
	}
	return sha, u.move(ctx, sha)
}
