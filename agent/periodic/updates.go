package periodic

import (
	"context"
	"fmt"
	"time"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// updateGap makes one round of updates that come together.
const updateGap = 500 * time.Millisecond

// OnUpdate is the loop, also woken by each update that matters of an object of these kinds.
func (l Loop) OnUpdate(informers cache.Informers, matters func(before, after client.Object) bool, kinds ...client.Object) manager.RunnableFunc {
	wake := make(chan struct{}, 1)
	l.Wake, l.Gap = wake, updateGap
	handler := toolscache.ResourceEventHandlerFuncs{UpdateFunc: func(before, after any) {
		if matters(before.(client.Object), after.(client.Object)) {
			select {
			case wake <- struct{}{}:
			default: // a round is due already
			}
		}
	}}
	return func(ctx context.Context) error {
		for _, kind := range kinds {
			informer, err := informers.GetInformer(ctx, kind)
			if err == nil {
				_, err = informer.AddEventHandler(handler)
			}
			if err != nil && ctx.Err() == nil {
				return fmt.Errorf("%s: watch %T: %w", l.Name, kind, err)
			}
		}
		return l.Start(ctx)
	}
}

// DeletionBegan is true for the update with which an object's deletion is requested.
func DeletionBegan(before, after client.Object) bool {
	return before.GetDeletionTimestamp().IsZero() && !after.GetDeletionTimestamp().IsZero()
}
