package git

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/storage/filesystem"
)

// Store writes to a bare repository on disk, beside a server that accepts pushes to it. It works on one branch; OnBranch gives any other.
// It is safe for concurrent use.
type Store struct {
	*Bare
	ref    plumbing.ReferenceName
	moving *sync.Mutex // one reference update at a time, across branches; taken before mu
}

// OpenStore opens the bare repository in dir. The branch defaults to main and need not exist yet.
func OpenStore(dir, branch string) (*Store, error) {
	abs, err := filepath.Abs(dir)
	if err == nil {
		_, err = os.Stat(filepath.Join(abs, "objects"))
	}
	if err != nil {
		return nil, fmt.Errorf("open the bare repository %s: %w", dir, err)
	}
	objects := newObjects(reindexing{filesystem.NewStorage(boundTo(abs), newObjectCache())}, defaultMaxFile)
	return newStore(objects, abs, orDefault(branch, "main"))
}

func newStore(objects *Objects, dir, branch string) (*Store, error) {
	return (&Store{Bare: &Bare{Objects: objects, dir: dir}, moving: &sync.Mutex{}}).OnBranch(branch)
}

// OnBranch is a Store for another branch of the same repository, with the same caches. The first Advance creates the branch.
func (r *Store) OnBranch(name string) (*Store, error) {
	ref := plumbing.NewBranchReferenceName(name)
	if err := ref.Validate(); err != nil {
		return nil, fmt.Errorf("branch %q: %w", name, err)
	}
	return &Store{Bare: r.Bare, ref: ref, moving: r.moving}, nil
}

// Branch is the branch's name.
func (r *Store) Branch() string { return strings.TrimPrefix(r.ref.String(), "refs/heads/") }

// Head reads the commit that the branch is at. ErrNoBranch before its first commit.
func (r *Store) Head(ctx context.Context) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	tip, err := r.reference(r.ref)
	if err == nil && tip.IsZero() {
		err = fmt.Errorf("%w: %s", ErrNoBranch, r.Branch())
	}
	if err == nil {
		err = r.readable(tip)
	}
	if err != nil {
		return "", fmt.Errorf("read %s: %w", r.Branch(), err)
	}
	return tip.String(), ctx.Err()
}

// Advance moves the branch to a commit. It never forces: ErrNonFastForward when the branch is not the commit or one of its ancestors.
func (r *Store) Advance(ctx context.Context, sha string) error {
	to, err := parseHash(sha)
	if err != nil {
		return err
	}
	r.moving.Lock()
	defer r.moving.Unlock()
	from, err := r.target(r.ref)
	if err != nil || from == to {
		return err
	}
	if err := r.fastForward(ctx, from, to); err != nil {
		return err
	}
	return r.updateRef(ctx, r.ref, from, to)
}

// target is reference for callers that do not hold r.mu.
func (r *Store) target(ref plumbing.ReferenceName) (plumbing.Hash, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.reference(ref)
}

// fastForward refuses to leave history behind: from must be to or among its ancestors.
func (r *Store) fastForward(ctx context.Context, from, to plumbing.Hash) error {
	if from.IsZero() {
		return nil
	}
	if !r.holds(from) {
		return ErrNonFastForward
	}
	ok, err := r.reaches(ctx, to, from)
	if err == nil && !ok {
		err = ErrNonFastForward
	}
	return err
}

// updateRef moves a reference if it is still at from. The git program does it, because the server obeys git's locks.
func (r *Store) updateRef(ctx context.Context, ref plumbing.ReferenceName, from, to plumbing.Hash) error {
	switch err := r.run(ctx, nil, "update-ref", "--no-deref", ref.String(), to.String(), from.String()); {
	case err == nil:
		return nil
	case moved(err.Error()):
		return fmt.Errorf("%w: %w", ErrNonFastForward, err)
	default:
		return fmt.Errorf("move %s: %w", ref, err)
	}
}

// moved recognises the ways in which Git servers say that somebody else was faster: builtin/receive-pack.c and refs/files-backend.c of Git.
func moved(status string) bool {
	for _, s := range []string{"non-fast-forward", "fetch first", "failed to update ref", "incorrect old value", "but expected", "failed to lock", "cannot lock ref", "already exists"} {
		if strings.Contains(status, s) {
			return true
		}
	}
	return false
}

// put writes an object and returns its name. The caller holds r.mu.
func (r *Store) put(kind plumbing.ObjectType, content []byte) (plumbing.Hash, error) {
	o := &plumbing.MemoryObject{}
	o.SetType(kind)
	_, err := o.Write(content)
	if err == nil && r.store.HasEncodedObject(o.Hash()) != nil {
		_, err = r.store.SetEncodedObject(o)
	}
	if err != nil {
		return plumbing.ZeroHash, fmt.Errorf("write %s: %w", kind, err)
	}
	return o.Hash(), nil
}

// reindexing finds objects in packs that the git program has added since the last read.
type reindexing struct{ *filesystem.Storage }

func (s reindexing) EncodedObject(kind plumbing.ObjectType, h plumbing.Hash) (plumbing.EncodedObject, error) {
	o, err := s.Storage.EncodedObject(kind, h)
	if !errors.Is(err, plumbing.ErrObjectNotFound) {
		return o, err
	}
	s.Reindex()
	return s.Storage.EncodedObject(kind, h)
}

func (s reindexing) EncodedObjectSize(h plumbing.Hash) (int64, error) {
	if size, err := s.Storage.EncodedObjectSize(h); err == nil {
		return size, nil
	}
	s.Reindex()
	return s.Storage.EncodedObjectSize(h)
}
