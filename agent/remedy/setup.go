package remedy

import (
	"k8s.io/utils/clock"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"

	"kubehenge.dev/agent/periodic"
)

// Setup adds the patrol to a manager. There is one piece of work, the round: it comes every quarter of a minute, and
// when a machine is to be deleted, so that nothing more is said about it.
func Setup(mgr ctrl.Manager, p *Patrol) error {
	loop := periodic.Loop{Name: "remedy", Clock: clock.RealClock{}, Round: p.Round, Pause: periodic.Every(Every)}
	return mgr.Add(loop.OnUpdate(mgr.GetCache(), periodic.DeletionBegan, &clusterv1.Machine{}))
}
