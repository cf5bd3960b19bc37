// Package periodic runs the agent's work that comes in rounds.
package periodic

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// Loop runs one round at its start, and one after each pause. It is a manager's Runnable for the leader.
type Loop struct {
	// Name is the logger's.
	Name  string
	Clock clock.Clock
	// Round does the work once. An error is logged when it differs from the one before.
	Round func(context.Context) error
	// Pause is the time until the next round.
	Pause func() time.Duration
	// Wake ends a pause early; it can be nil. Gap is the shortest pause then.
	Wake <-chan struct{}
	Gap  time.Duration
}

// Every is a pause that is always the same.
func Every(d time.Duration) func() time.Duration { return func() time.Duration { return d } }

// Start runs rounds until the context ends.
func (l Loop) Start(ctx context.Context) error {
	ctx = log.IntoContext(ctx, log.FromContext(ctx).WithName(l.Name))
	logged := ""
	for ctx.Err() == nil {
		switch err := l.round(ctx); {
		case err == nil:
			logged = ""
		case err.Error() != logged && ctx.Err() == nil:
			logged = err.Error()
			log.FromContext(ctx).Error(err, "Round failed; retrying automatically")
		}
		paused := l.Clock.Now()
		l.wait(ctx, l.Pause(), l.Wake)
		if rest := l.Gap - l.Clock.Since(paused); rest > 0 {
			l.wait(ctx, rest, nil)
		}
	}
	return nil
}

// round keeps one part's panic from ending the agent, as controller-runtime does for a reconciler.
func (l Loop) round(ctx context.Context) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	return l.Round(ctx)
}

func (l Loop) wait(ctx context.Context, d time.Duration, wake <-chan struct{}) {
	timer := l.Clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C():
	case <-wake:
	}
}
