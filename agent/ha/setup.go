package ha

import (
	"context"
	"time"

	"k8s.io/utils/clock"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/periodic"
)

// The pace of rounds. A machine that is held asks for the next one soon.
const (
	every = 15 * time.Second
	soon  = 5 * time.Second
)

// Setup adds the keeper to a manager. There is one piece of work, the round: it comes every fifteen seconds, and when
// a machine joins or is to be deleted.
func Setup(mgr ctrl.Manager, k *Keeper) error {
	pause := every
	round := func(ctx context.Context) error {
		held, err := k.Round(ctx)
		if pause = every; held {
			pause = soon
		}
		return err
	}
	loop := periodic.Loop{Name: "ha", Clock: clock.RealClock{}, Round: round, Pause: func() time.Duration { return pause }}
	return mgr.Add(loop.OnUpdate(mgr.GetCache(), turned, &clusterv1.Machine{}, &clusterv1.Cluster{}))
}

// turned is true where a machine has joined, or it or a cluster is to be deleted from now on.
func turned(before, after client.Object) bool {
	a, isMachine := before.(*clusterv1.Machine)
	b, still := after.(*clusterv1.Machine)
	joined := isMachine && still && !a.Status.NodeRef.IsDefined() && b.Status.NodeRef.IsDefined()
	return joined || periodic.DeletionBegan(before, after)
}
