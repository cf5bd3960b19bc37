package commit_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"kubehenge.dev/appliance/commit"
	"kubehenge.dev/render/permission"
	"kubehenge.dev/render/sample"
)

func TestNobodyWaitsWhileProxmoxAnswersForSomeoneElse(t *testing.T) {
	w := newWorld(t)
	slow, questions := person("alice"), 0
	slow.May = func(ctx context.Context, _ ...permission.Need) (permission.Answer, error) {
		questions++
		done := make(chan error, 1)
		go func() {
			_, err := w.Scale(ctx, person("bob"), commit.Cluster{Namespace: "team-0", Name: "shop-1"}, "", "workers", 7)
			done <- err
		}()
		select {
		case err := <-done:
			return permission.Answer{OK: true}, err
		case <-time.After(30 * time.Second):
			return permission.Answer{}, context.DeadlineExceeded
		}
	}
	if _, err := w.Scale(t.Context(), slow, commit.Cluster{Namespace: "team-0", Name: "shop-0"}, "", "workers", 6); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(w.read(sample.ClaimFile(0)), "replicas: 6") || !strings.Contains(w.read(sample.ClaimFile(1)), "replicas: 7") {
		t.Errorf("a change is lost:\n%s", w.git("log", "--stat", "main"))
	}
	if questions != 1 {
		t.Errorf("Proxmox VE was asked %d times for one change", questions)
	}
}

func TestTheTipIsRenderedOnceWhenItMoves(t *testing.T) {
	w := newWorld(t)
	current := func() *commit.State {
		s, err := w.Current(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	first := current()
	if _, err := w.TryChange(t.Context(), commit.Cluster{Namespace: "team-0", Name: "shop-0"}, commit.Field{Path: "spec.workers.replicas", Value: 6}); err != nil {
		t.Fatal(err)
	}
	if current() != first {
		t.Error("the same commit was rendered again")
	}
	pushed := w.push("Explain", map[string][]byte{"README.md": []byte("The fleet.\n")})
	if now := current(); now.Commit != pushed || now.Rendering.Overlays[0] != first.Rendering.Overlays[0] {
		t.Errorf("the state is of %s, want %s; or the trial made an overlay render again", now.Commit, pushed)
	}
}
