package commit

import (
	"context"
	"sync"
	"sync/atomic"

	"kubehenge.dev/render"
)

// State is the repository at one commit. All requests share it, so it must not be changed.
type State struct {
	// Commit is the tip.
	Commit string
	// Tree are its files.
	Tree render.Tree
	// Rendering is what they ask for.
	Rendering *render.Rendering
	// Classes lists all classes, unused ones included.
	Classes func() ([]*render.Class, error)
}

// tip is the newest State. It has a renderer of its own, so that no reader waits for a trial or the check of a push.
type tip struct {
	state atomic.Pointer[State]

	mu       sync.Mutex // guards renderer
	renderer *render.Renderer
}

// Current is the repository at its tip, which is rendered once when the branch has moved.
func (w *Writer) Current(ctx context.Context) (*State, error) {
	if _, state, err := w.rendered(ctx); state != nil || err != nil {
		return state, err
	}
	w.tip.mu.Lock()
	defer w.tip.mu.Unlock()
	commit, state, err := w.rendered(ctx)
	if state != nil || err != nil {
		return state, err
	}
	tree, err := w.opts.Repository.Tree(commit)
	if err != nil {
		return nil, err
	}
	// A cancelled rendering would empty the renderer's cache, and other requests wait for this one.
	rendering, err := w.tip.renderer.Render(context.WithoutCancel(ctx), tree)
	if err != nil {
		return nil, err
	}
	classes := sync.OnceValues(func() ([]*render.Class, error) { return render.ListClasses(tree) })
	state = &State{Commit: commit, Tree: tree, Rendering: rendering, Classes: classes}
	w.tip.state.Store(state)
	return state, nil
}

// rendered reads the branch's tip, and returns its State if that exists already.
func (w *Writer) rendered(ctx context.Context) (string, *State, error) {
	commit, err := w.opts.Repository.Head(ctx)
	if state := w.tip.state.Load(); err == nil && state != nil && state.Commit == commit {
		return commit, state, nil
	}
	return commit, nil, err
}
