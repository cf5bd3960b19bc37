package machines

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Record is what the provider has noted of one of its machines, whoever the machine belongs to.
type Record struct {
	VM
	// Namespace is the machine's.
	Namespace string
	// Leaving is true once the machine is being deleted.
	Leaving bool
	// Task is the task of Proxmox VE that the provider follows; empty for none.
	Task string
}

// Records reads the provider's machines, all of them or those that the options name.
type Records func(context.Context, ...client.ListOption) ([]Record, error)

// RecordsFrom reads them from a cache or from the API server.
func RecordsFrom(r client.Reader) Records {
	return func(ctx context.Context, options ...client.ListOption) ([]Record, error) {
		list := unstructured.UnstructuredList{}
		list.SetGroupVersionKind(Kind.GroupVersion().WithKind(Kind.Kind + "List"))
		if err := r.List(ctx, &list, append(options, client.UnsafeDisableDeepCopy)...); err != nil {
			return nil, fmt.Errorf("read the provider's machines: %w", err)
		}
		records := make([]Record, 0, len(list.Items))
		for i := range list.Items {
			u := &list.Items[i]
			task, _, _ := unstructured.NestedString(u.Object, "status", "taskRef")
			records = append(records, Record{VM: ReadVM(u), Namespace: u.GetNamespace(), Leaving: u.GetDeletionTimestamp() != nil, Task: task})
		}
		return records, nil
	}
}
