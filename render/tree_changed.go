package render

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// Changed is a tree with some files written over it, in memory: nothing is stored of what somebody only tries. Files are by path from the root.
func Changed(tree Tree, files map[string][]byte) Tree { return change(tree, files, false) }

// Committed is Changed as a commit of these files would leave it: nil deletes a file or a whole folder, and a folder that is left empty is gone.
func Committed(tree Tree, files map[string][]byte) Tree { return change(tree, files, true) }

func change(tree Tree, files map[string][]byte, nilDeletes bool) Tree {
	c := &changedTree{below: tree, folders: map[string]map[string]bool{}, files: map[string]*memoryNode{}, deleted: map[string]bool{}}
	for name, content := range files {
		name = path.Clean(name)
		if content == nil && nilDeletes {
			c.deleted[name] = true
		} else {
			c.files[name] = newFile(content)
		}
		for at := name; at != path.Dir(at); at = path.Dir(at) {
			above := path.Dir(at)
			if c.folders[above] == nil {
				c.folders[above] = map[string]bool{}
			}
			c.folders[above][path.Base(at)] = true
		}
	}
	return c
}

// changedTree reads from below what was not written. Folders on the way to a written file are its own, with the names of what is written in them.
type changedTree struct {
	below   Tree
	files   map[string]*memoryNode
	deleted map[string]bool
	folders map[string]map[string]bool
}

// base is the tree that has a path's unchanged content: an empty one at and below a deleted path.
func (c *changedTree) base(name string) Tree {
	for at := name; len(c.deleted) > 0 && at != path.Dir(at); at = path.Dir(at) {
		if c.deleted[at] {
			return Memory(nil)
		}
	}
	return c.below
}

// ReadFile implements Tree.
func (c *changedTree) ReadFile(name string) ([]byte, error) {
	name = path.Clean(name)
	if f := c.files[name]; f != nil {
		return f.content, nil
	}
	if c.folders[name] != nil {
		_, err := c.Digest(name)
		return nil, cmp.Or[error](err, &fs.PathError{Op: "read", Path: name, Err: fs.ErrInvalid})
	}
	return c.base(name).ReadFile(name)
}

// ReadDir implements Tree.
func (c *changedTree) ReadDir(name string) ([]fs.DirEntry, error) {
	name = path.Clean(name)
	own := c.folders[name]
	if own == nil {
		return c.base(name).ReadDir(name)
	}
	list, err := c.base(name).ReadDir(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	list = slices.DeleteFunc(slices.Clone(list), func(e fs.DirEntry) bool { return own[e.Name()] })
	for child := range own {
		if e, err := c.entry(name, child); err == nil {
			list = append(list, e)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	if len(list) == 0 && name != "." {
		return nil, &fs.PathError{Op: "list", Path: name, Err: fs.ErrNotExist}
	}
	slices.SortFunc(list, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return list, nil
}

func (c *changedTree) entry(folder, name string) (fs.DirEntry, error) {
	at := path.Join(folder, name)
	if f := c.files[at]; f != nil {
		return memoryEntry{name, f}, nil
	}
	digest, err := c.Digest(at)
	return memoryEntry{name, &memoryNode{folder: true, digest: digest}}, err
}

// Digest implements Tree. A folder's is of what is below and of what was written or deleted in it.
func (c *changedTree) Digest(name string) (string, error) {
	name = path.Clean(name)
	if f := c.files[name]; f != nil {
		return f.digest, nil
	}
	if c.folders[name] == nil {
		return c.base(name).Digest(name)
	}
	if len(c.deleted) > 0 { // the folder may be left empty
		if _, err := c.ReadDir(name); err != nil {
			return "", err
		}
	}
	was, err := c.base(name).Digest(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	h := sha256.New()
	h.Write([]byte("changed\x00" + was + "\x00"))
	c.hashChanges(h, name)
	return hex.EncodeToString(h.Sum(nil)), nil
}

// hashChanges adds what is written and deleted below a folder to a hash.
func (c *changedTree) hashChanges(h hash.Hash, folder string) {
	for _, child := range slices.Sorted(maps.Keys(c.folders[folder])) {
		at := path.Join(folder, child)
		if f := c.files[at]; f != nil {
			h.Write([]byte(at + "\x00" + f.digest + "\x00"))
		} else if c.deleted[at] {
			h.Write([]byte(at + "\x00deleted\x00"))
		}
		c.hashChanges(h, at)
	}
}
