// Package steps runs work that is a list of named steps. Each step checks before it acts, so the process can be killed
// between any two and the list run again.
package steps

import (
	"errors"
	"fmt"
)

// Step is one named part of a piece of work. T is what the work needs to know of it, usually a function.
type Step[T any] struct {
	Name string
	Do   T
}

// Progress is a step that has just ended: the Number-th of Total.
type Progress struct {
	Name          string
	Number, Total int
}

// Hook is called with the name of each step that has ended. Its error stops the work as a crash would.
type Hook func(step string) error

// ErrInterrupted is in the error of work that a Hook has stopped. Callers pass it on without cleaning up or reporting.
var ErrInterrupted = errors.New("interrupted")

// Options say who is told of each step; both can be nil.
type Options struct {
	Progress func(Progress)
	// Interrupt is for crash tests.
	Interrupt Hook
}

// Run calls do for each step in order, and returns the first error.
func Run[T any](list []Step[T], o Options, do func(Step[T]) error) error {
	for i, step := range list {
		if err := do(step); err != nil {
			return err
		}
		if o.Progress != nil {
			o.Progress(Progress{Name: step.Name, Number: i + 1, Total: len(list)})
		}
		if o.Interrupt == nil {
			continue
		}
		if err := o.Interrupt(step.Name); err != nil {
			return fmt.Errorf("%w after %s: %w", ErrInterrupted, step.Name, err)
		}
	}
	return nil
}

// Wrap puts the step's name before its error; nil stays nil.
func (s Step[T]) Wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", s.Name, err)
}
