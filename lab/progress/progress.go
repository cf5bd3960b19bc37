// Package progress tells a person what a lab is doing: one line a step, with the seconds since the start.
package progress

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"kubehenge.dev/steps"
)

// Log writes progress lines. It may be used by several goroutines at once; the zero value and nil write nothing.
type Log struct {
	mu    sync.Mutex
	out   io.Writer
	start time.Time
}

// New makes a Log whose seconds count from now.
func New(out io.Writer) *Log { return &Log{out: out, start: time.Now()} }

// Printf writes one line.
func (l *Log) Printf(format string, args ...any) {
	if l == nil || l.out == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	fmt.Fprintf(l.out, "%6.1fs  %s\n", time.Since(l.start).Seconds(), fmt.Sprintf(format, args...))
}

// Step is one step of a sequence. Its name says what is being done, such as "start etcd".
type Step = steps.Step[func(context.Context) error]

// Run does steps in order, one line each, and stops at the first error, which says which step it was.
func (l *Log) Run(ctx context.Context, list []Step) error {
	started := time.Now()
	ended := func(p steps.Progress) {
		l.Printf("%s (%.1f s)", p.Name, time.Since(started).Seconds())
		started = time.Now()
	}
	return steps.Run(list, steps.Options{Progress: ended}, func(s Step) error { return s.Wrap(s.Do(ctx)) })
}
