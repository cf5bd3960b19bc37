package commit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/crypto/ssh"
	"k8s.io/utils/clock"

	"kubehenge.dev/appliance/review"
	"kubehenge.dev/git"
	"kubehenge.dev/render"
	"kubehenge.dev/render/permission"
)

// The trailers of a commit that the appliance makes.
const (
	// TrailerPrefix is what all of them begin with. Nobody but the appliance may write them.
	TrailerPrefix  = "Kubehenge-"
	trailerUser    = "Kubehenge-User"
	trailerSession = "Kubehenge-Session"
	trailerChecked = "Kubehenge-Checked"
)

// Options say where commits go and who signs them.
type Options struct {
	// Repository gets the commits, on its branch.
	Repository *git.Store
	// Judge judges each change.
	Judge *review.Judge
	// Signer is the appliance's key.
	Signer ssh.Signer
	// Committer is the appliance's name and address. Default: Kubehenge <kubehenge@localhost>.
	Committer git.Person
	// Clock. Default: the real one.
	Clock clock.PassiveClock
}

// Writer makes commits, one after another. Whoever else pushes may be faster; the change is then made anew on what they pushed.
type Writer struct {
	opts Options
	turn sync.Mutex
	tip  tip
}

// New is a Writer.
func New(o Options) (*Writer, error) {
	if o.Repository == nil || o.Judge == nil || o.Signer == nil {
		return nil, errors.New("make commits: a repository, a judge and a signing key are needed")
	}
	o.Committer.Name = cmp.Or(o.Committer.Name, "Kubehenge")
	o.Committer.Email = cmp.Or(o.Committer.Email, "kubehenge@localhost")
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	return &Writer{opts: o, tip: tip{renderer: render.New()}}, nil
}

// Person is who wants a change.
type Person struct {
	// User is user@realm.
	User string
	// Session is the session's short name, for the log.
	Session string
	// May asks Proxmox VE whether the person holds what is needed.
	May May
}

// May tells whether one person has privileges.
type May func(ctx context.Context, needs ...permission.Need) (permission.Answer, error)

// Result is a commit that was made.
type Result struct {
	// Commit is its 40 digits.
	Commit string `json:"commit"`
	// Subject is its first line.
	Subject string `json:"subject"`
	// Checked are the privileges that were verified.
	Checked []permission.Need `json:"checked"`
}

// proposal is a change on a state of the repository.
type proposal struct {
	subject string
	// files as in git.Change.
	files map[string][]byte
	// verify sees whether the change does what was wanted; nil where nothing can come between.
	verify func(after *render.Rendering) error
}

// changes tells whether any file differs from the tree's.
func (p *proposal) changes(tree render.Tree) bool {
	for name, content := range p.files {
		old, err := tree.ReadFile(name)
		same := err == nil && bytes.Equal(old, content)
		if content == nil {
			same = errors.Is(err, fs.ErrNotExist)
		}
		if !same {
			return true
		}
	}
	return false
}

func (w *Writer) try(ctx context.Context, who author, propose func(author, *State) (*proposal, error)) (*Result, error) {
	state, err := w.Current(ctx)
	if err != nil {
		return nil, err
	}
	p, verdict, err := w.prepare(ctx, who, state, propose)
	if err != nil {
		return nil, err
	}
	if tip, err := w.opts.Repository.Head(ctx); err != nil || tip != state.Commit {
		return nil, cmp.Or(err, git.ErrNonFastForward)
	}
	sha, err := w.opts.Repository.CommitFiles(ctx, w.change(who.Person, state, p, verdict.Needs))
	if err != nil {
		return nil, err
	}
	if err := w.opts.Repository.Advance(ctx, sha); err != nil {
		return nil, err
	}
	return &Result{Commit: sha, Subject: p.subject, Checked: verdict.Needs}, nil
}

// prepare makes a change on a state of the repository and has it judged, in memory.
func (w *Writer) prepare(ctx context.Context, who author, state *State, propose func(author, *State) (*proposal, error)) (*proposal, *review.Verdict, error) {
	p, err := propose(who, state)
	if err != nil {
		return nil, nil, err
	}
	p.subject = oneLine(p.subject)
	if !p.changes(state.Tree) {
		return nil, nil, git.ErrNoChange
	}
	verdict, err := who.judge.Judge(ctx, state.Tree, render.Committed(state.Tree, p.files))
	if err != nil {
		return nil, nil, err
	}
	return p, verdict, pass(ctx, who.Person, verdict, p)
}

// pass lets a change through, privileges first: who may not change something learns nothing of what is wrong with it.
func pass(ctx context.Context, who Person, v *review.Verdict, p *proposal) error {
	answer, err := who.May(ctx, v.Needs...)
	switch {
	case err != nil:
		return err
	case !answer.OK:
		return &DeniedError{answer}
	case len(v.Problems) > 0:
		problems, err := Tellable(ctx, v.Before, v.After, who.May, v.Problems)
		if err != nil {
			return err
		}
		return &ProblemsError{problems}
	case p.verify != nil:
		return p.verify(v.After)
	}
	return nil
}

func (w *Writer) change(who Person, state *State, p *proposal, needs []permission.Need) git.Change {
	now := w.opts.Clock.Now()
	committer := w.opts.Committer
	committer.When = now
	return git.Change{
		Files: p.files, Parent: state.Commit, Signer: w.opts.Signer,
		Author:    git.Person{Name: who.User, Email: who.User, When: now},
		Committer: committer,
		Message:   message(p.subject, who, needs),
	}
}

// oneLine keeps what becomes a commit's subject from becoming more than that, such as a trailer.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '\u2028' || r == '\u2029' {
			return ' '
		}
		return r
	}, text)
}

func message(subject string, who Person, needs []permission.Need) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n%s: %s\n%s: %s\n", subject, trailerUser, oneLine(who.User), trailerSession, who.Session)
	for _, n := range needs {
		fmt.Fprintf(&b, "%s: %s %s\n", trailerChecked, n.Privilege, n.Path)
	}
	return b.String()
}
