package commit

import (
	"context"
	"errors"
	"fmt"

	"kubehenge.dev/appliance/review"
	"kubehenge.dev/git"
	"kubehenge.dev/render/permission"
)

// maxTries bounds how often a change is prepared again because the branch has moved.
const maxTries = 20

// author is who wants a change, with the judge of it. A change asks Proxmox VE through these two.
type author struct {
	Person
	judge *review.Judge
}

// commit applies a change to the tip. Commits take turns, but nobody has the turn while Proxmox VE answers: it is given up
// for each new question. If the branch moves meanwhile, the next try has the answers already and keeps the turn.
func (w *Writer) commit(ctx context.Context, who Person, propose func(author, *State) (*proposal, error)) (*Result, error) {
	judge, err := w.opts.Judge.Offline(ctx)
	if err != nil {
		return nil, err
	}
	who.May = w.askOnce(who.May)
	w.turn.Lock()
	defer w.turn.Unlock()
	for range maxTries {
		result, err := w.try(ctx, author{who, judge}, propose)
		if !errors.Is(err, git.ErrNonFastForward) {
			return result, err
		}
	}
	return nil, fmt.Errorf("the branch moved %d times during this change; try again: %w", maxTries, git.ErrNonFastForward)
}

// outOfTurn releases the turn for the time of a network call. The caller holds w.turn.
func (w *Writer) outOfTurn(call func()) {
	w.turn.Unlock()
	defer w.turn.Lock()
	call()
}

// askOnce asks each question out of turn, and remembers the answer.
func (w *Writer) askOnce(may May) May {
	answers := map[string]permission.Answer{}
	return func(ctx context.Context, needs ...permission.Need) (answer permission.Answer, err error) {
		question := fmt.Sprintf("%#v", needs)
		if answer, known := answers[question]; known {
			return answer, nil
		}
		w.outOfTurn(func() { answer, err = may(ctx, needs...) })
		if err == nil {
			answers[question] = answer
		}
		return answer, err
	}
}
