package periodic_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache/informertest"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"kubehenge.dev/agent/periodic"
)

func TestRoundsComeAfterThePauseOrAnUpdateThatMatters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
		defer cancel()
		informers := &informertest.FakeInformers{}
		pods, err := informers.FakeInformerFor(ctx, &corev1.Pod{})
		if err != nil {
			t.Fatal(err)
		}
		start, rounds := time.Now(), []time.Duration{}
		living, deleted := &corev1.Pod{}, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: new(metav1.Now())}}
		loop := periodic.Loop{Clock: clock.RealClock{}, Pause: periodic.Every(15 * time.Second), Round: func(context.Context) error {
			if rounds = append(rounds, time.Since(start)); len(rounds) == 2 {
				pods.Update(living, deleted)
				pods.Update(living, deleted)
			}
			pods.Update(deleted, deleted)
			return nil
		}}
		if err := loop.OnUpdate(informers, periodic.DeletionBegan, &corev1.Pod{})(ctx); err != nil {
			t.Fatal(err)
		}
		if got, want := fmt.Sprint(rounds), "[0s 15s 15.5s 30.5s]"; got != want {
			t.Errorf("rounds at %s, want %s", got, want)
		}
	})
}

func TestFailuresAreLoggedOnceAndEndNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		away := errors.New("no route to host")
		results, round, logged := []error{away, away, nil, away}, 0, []int{}
		logger := funcr.New(func(string, string) { logged = append(logged, round) }, funcr.Options{})
		ctx, cancel := context.WithTimeout(log.IntoContext(t.Context(), logger), 4500*time.Millisecond)
		defer cancel()
		err := periodic.Loop{Clock: clock.RealClock{}, Pause: periodic.Every(time.Second), Round: func(context.Context) error {
			round++
			return results[round-1] // the fifth round panics
		}}.Start(ctx)
		if err != nil || fmt.Sprint(logged) != "[1 4 5]" {
			t.Errorf("logged in rounds %v, error %v", logged, err)
		}
	})
}
