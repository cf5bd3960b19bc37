package git

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
)

// Changed are the files that differ between two commits in content or mode, sorted; links and submodules count as files. An empty before is no commit, and
// then every file is new. Folders that are the same are not walked, so that the cost grows with the change; more than a file system could hold is ErrTooLarge.
func (r *Objects) Changed(before, after string) ([]string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	was, err := r.rootOf(before)
	if err != nil {
		return nil, err
	}
	is, err := r.rootOf(after)
	if err != nil {
		return nil, err
	}
	d := &difference{r: r}
	if err := d.folder("", was, is); err != nil {
		return nil, fmt.Errorf("compare commits: %w", err)
	}
	slices.Sort(d.files)
	return d.files, nil
}

// rootOf is a commit's root folder; the empty one for no commit. The caller holds r.mu.
func (r *Objects) rootOf(sha string) (plumbing.Hash, error) {
	if sha == "" {
		return emptyTree, nil
	}
	h, err := parseHash(sha)
	if err != nil {
		return h, err
	}
	c, err := r.commit(h)
	if err != nil {
		return h, err
	}
	return plumbing.NewHash(c.Tree), nil
}

// The most that is compared, so that folders which hold themselves many times over, as Git's can, take no one's time.
const (
	maxCompared = 300_000 // entries
	maxPath     = 4096    // bytes
)

// difference gathers the files in which two folders differ.
type difference struct {
	r        *Objects
	files    []string
	compared int
}

// folder compares the entries of two folders, which are sorted by name.
func (d *difference) folder(at string, was, is plumbing.Hash) error {
	if was == is {
		return nil
	}
	old, err := d.r.entries(was)
	if err != nil {
		return err
	}
	now, err := d.r.entries(is)
	if d.compared += len(old) + len(now); d.compared > maxCompared {
		return fmt.Errorf("more than %d files and folders differ: %w", maxCompared, ErrTooLarge)
	}
	for err == nil && len(old)+len(now) > 0 {
		switch {
		case len(now) == 0 || len(old) > 0 && old[0].name < now[0].name:
			err = d.entry(at, old[0], entry{})
			old = old[1:]
		case len(old) == 0 || now[0].name < old[0].name:
			err = d.entry(at, entry{}, now[0])
			now = now[1:]
		default:
			if old[0] != now[0] {
				err = d.entry(at, old[0], now[0])
			}
			old, now = old[1:], now[1:]
		}
	}
	return err
}

// entry notes an entry that differs; the zero entry is none.
func (d *difference) entry(at string, was, is entry) error {
	name := path.Join(at, cmp.Or(was.name, is.name))
	if len(name) > maxPath {
		return fmt.Errorf("%.60s... is longer than %d characters: %w", name, maxPath, ErrTooLarge)
	}
	if isFile(was) || isFile(is) {
		d.files = append(d.files, name)
	}
	return d.folder(name, below(was), below(is))
}

func isFile(e entry) bool { return e.name != "" && !e.isFolder() }

// below is the folder that an entry is; the empty one where it is none.
func below(e entry) plumbing.Hash {
	if e.isFolder() {
		return e.hash
	}
	return emptyTree
}

// Brings are the files that a commit has as none of its parents has them, sorted.
func (r *Objects) Brings(c *Commit) ([]string, error) {
	before := ""
	if len(c.Parents) > 0 {
		before = c.Parents[0]
	}
	files, err := r.Changed(before, c.Hash)
	if err != nil || len(c.Parents) < 2 {
		return files, err
	}
	for _, p := range c.Parents[1:] {
		others, err := r.Changed(p, c.Hash)
		if err != nil {
			return nil, err
		}
		files = slices.DeleteFunc(files, func(f string) bool { _, found := slices.BinarySearch(others, f); return !found })
	}
	return files, nil
}
