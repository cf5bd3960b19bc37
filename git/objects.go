package git

import (
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/storage"
)

// Limits of objects other than files. A folder entry takes about 40 bytes, so the tree limit is over 400,000 entries in one folder.
const (
	maxCommit = 1 << 20
	maxTree   = 16 << 20
)

// Objects reads the commits and trees of a repository. It is safe for concurrent use.
type Objects struct {
	maxFile int64

	mu      sync.Mutex // go-git's storage is not safe for concurrent use
	store   storage.Storer
	folders *folders
	corrupt bool
}

func newObjects(store storage.Storer, maxFile int64) *Objects {
	return &Objects{store: store, maxFile: maxFile, folders: newFolders()}
}

// Close closes the repository's files. The directory stays.
func (r *Objects) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s, ok := r.store.(io.Closer); ok {
		return s.Close()
	}
	return nil
}

// readable checks that a branch's tip and its root tree can be read. The caller holds r.mu.
func (r *Objects) readable(tip plumbing.Hash) error {
	root, err := r.rootOf(tip.String())
	if errors.Is(err, ErrUnknownCommit) {
		return r.damaged(err)
	}
	if err == nil {
		_, err = r.entries(root)
	}
	return err
}

// reference is what a reference names; zero where there is none. The caller holds r.mu.
func (r *Objects) reference(name plumbing.ReferenceName) (plumbing.Hash, error) {
	ref, err := r.store.Reference(name)
	if errors.Is(err, plumbing.ErrReferenceNotFound) {
		return plumbing.ZeroHash, nil
	}
	if err != nil {
		return plumbing.ZeroHash, fmt.Errorf("read %s: %w", name, err)
	}
	return ref.Hash(), nil
}

// object reads one object and checks its content against its name, so that nothing damaged on disk is ever believed. The caller holds r.mu.
func (r *Objects) object(kind plumbing.ObjectType, h plumbing.Hash, limit int64) ([]byte, error) {
	o, err := r.store.EncodedObject(kind, h)
	if errors.Is(err, plumbing.ErrObjectNotFound) || errors.Is(err, ErrTooLarge) {
		return nil, err
	}
	if err != nil {
		return nil, r.damaged(fmt.Errorf("read %s %s: %w", kind, h, err))
	}
	if o.Size() > limit {
		return nil, fmt.Errorf("%s %s has %d bytes, more than %d: %w", kind, h, o.Size(), limit, ErrTooLarge)
	}
	content, err := readAll(o)
	if err != nil {
		return nil, r.damaged(fmt.Errorf("read %s %s: %w", kind, h, err))
	}
	if plumbing.ComputeHash(kind, content) != h {
		return nil, r.damaged(fmt.Errorf("%s %s has another content than its name says", kind, h))
	}
	return content, nil
}

func readAll(o plumbing.EncodedObject) (content []byte, err error) {
	rd, err := o.Reader()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rd.Close()) }()
	content = make([]byte, o.Size())
	_, err = io.ReadFull(rd, content)
	return content, err
}

// needed is object for what must be there because something that is there names it.
func (r *Objects) needed(kind plumbing.ObjectType, h plumbing.Hash, limit int64) ([]byte, error) {
	content, err := r.object(kind, h, limit)
	if errors.Is(err, plumbing.ErrObjectNotFound) {
		return nil, r.damaged(fmt.Errorf("%s %s is missing", kind, h))
	}
	return content, err
}

// damaged marks the clone, so that the next Fetch clones afresh.
func (r *Objects) damaged(err error) error {
	r.corrupt = true
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

// parseHash takes 40 hexadecimal digits and nothing else.
func parseHash(s string) (plumbing.Hash, error) {
	if !plumbing.IsHash(s) {
		return plumbing.ZeroHash, fmt.Errorf("%q is not the name of a commit (40 hexadecimal digits): %w", s, ErrUnknownCommit)
	}
	return plumbing.NewHash(s), nil
}
