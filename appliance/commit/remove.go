package commit

import (
	"context"
	"fmt"
	"path"
	"strings"

	"kubehenge.dev/api/v1alpha1"
	"kubehenge.dev/render"
	"kubehenge.dev/render/permission"
	"kubehenge.dev/render/told"
)

var (
	removeFirst  = told.Define("remove-first", "{cluster} is not marked Deleted in Git: delete the cluster first")
	removeShared = told.Define("remove-shared", "the directory {folder} also contains {other}: remove {cluster} with Git")
)

// Remove removes the directory of a deleted cluster from the repository, so that its name and its addresses can be used again. Left says why that must wait,
// such as a VM that is still there; it is asked before each attempt, with the commit that the directory is removed from.
func (w *Writer) Remove(ctx context.Context, who Person, cluster Cluster, left func(ctx context.Context, tip string) error) (*Result, error) {
	return w.commit(ctx, who, func(who author, s *State) (*proposal, error) {
		if err := mayRemove(ctx, who.Person, s, cluster); err != nil {
			return nil, err
		}
		o, err := tombstone(s, cluster)
		if err != nil {
			return nil, err
		}
		w.outOfTurn(func() { err = left(ctx, s.Commit) })
		if err != nil {
			return nil, err
		}
		files := map[string][]byte{}
		if err := filesBelow(s.Tree, o.Path, files); err != nil {
			return nil, err
		}
		return &proposal{subject: fmt.Sprintf("Remove %s", cluster), files: files}, nil
	})
}

// mayRemove is a *DeniedError for who may not change the cluster: they do not learn what is left of it.
func mayRemove(ctx context.Context, who Person, s *State, cluster Cluster) error {
	if s.Rendering.Fleet == nil {
		return nil // nobody but an administrator of Proxmox VE gets further
	}
	answer, err := who.May(ctx, permission.PlaceOf(&s.Rendering.Fleet.Spec, nil).Change(cluster.Namespace, cluster.Name))
	if err == nil && !answer.OK {
		err = &DeniedError{answer}
	}
	return err
}

// tombstone is the overlay of a cluster that is marked Deleted and has its directory for itself.
func tombstone(s *State, cluster Cluster) (*render.Overlay, error) {
	o := cluster.In(s.Rendering)
	if o == nil {
		return nil, fmt.Errorf("cluster %s: %w", cluster, ErrNotFound)
	}
	if o.Claim == nil || o.Claim.Spec.State != v1alpha1.StateDeleted {
		return nil, removeFirst.With(told.Params{"cluster": cluster.String()}).Because(ErrByHand)
	}
	for _, other := range s.Rendering.Overlays {
		if strings.HasPrefix(other.Path, o.Path+"/") {
			return nil, removeShared.With(told.Params{"folder": o.Path, "other": other.Path, "cluster": cluster.String()}).Because(ErrByHand)
		}
	}
	return o, nil
}

// filesBelow adds all files of a directory as ones that go.
func filesBelow(tree render.Tree, folder string, files map[string][]byte) error {
	entries, err := tree.ReadDir(folder)
	if err != nil {
		return err
	}
	for _, e := range entries {
		at := path.Join(folder, e.Name())
		if !e.IsDir() {
			files[at] = nil
			continue
		}
		if err := filesBelow(tree, at, files); err != nil {
			return err
		}
	}
	return nil
}
