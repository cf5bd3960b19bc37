package steps_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kubehenge.dev/steps"
)

func TestRun(t *testing.T) {
	full, killed := errors.New("storage is full"), errors.New("killed")
	for name, test := range map[string]struct {
		second, cause       error
		killAfter, did, err string
	}{
		"whole":       {did: "clone 1/3 resize 2/3 start 3/3", err: "<nil>"},
		"failed":      {second: full, cause: full, did: "clone 1/3 resize", err: "resize: storage is full"},
		"interrupted": {killAfter: "clone", cause: killed, did: "clone 1/3", err: "interrupted after clone: killed"},
	} {
		var did []string
		options := steps.Options{
			Progress:  func(p steps.Progress) { did = append(did, fmt.Sprintf("%d/%d", p.Number, p.Total)) },
			Interrupt: func(step string) error { return map[string]error{test.killAfter: killed}[step] },
		}
		list := []steps.Step[error]{{Name: "clone"}, {Name: "resize", Do: test.second}, {Name: "start"}}
		err := steps.Run(list, options, func(s steps.Step[error]) error {
			did = append(did, s.Name)
			return s.Wrap(s.Do)
		})
		if got := strings.Join(did, " "); got != test.did || fmt.Sprint(err) != test.err {
			t.Errorf("%s: did %q, error %v", name, got, err)
		}
		if !errors.Is(err, test.cause) || errors.Is(err, steps.ErrInterrupted) != (test.killAfter != "") {
			t.Errorf("%s: %v is of the wrong kind", name, err)
		}
	}
}
