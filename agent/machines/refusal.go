package machines

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/api/v1alpha1"
)

// NoteRefusal records why Proxmox VE refused a call of the provider. It counts until the machine reaches its next stage,
// so nobody has to remove it.
func NoteRefusal(ctx context.Context, w client.Writer, m Record, answer string) error {
	o := Object{Kind, types.NamespacedName{Namespace: m.Namespace, Name: m.Name}, m.UID}
	return Annotate(ctx, w, o, v1alpha1.GatewayFieldManager, v1alpha1.RefusedAnnotation, stagePrefix(m.Reason, m.Leaving)+answer)
}

// readRefusal is the answer in the annotation; empty if that is of an earlier stage.
func readRefusal(annotations map[string]string, reason string, leaving bool) string {
	if answer, current := strings.CutPrefix(annotations[v1alpha1.RefusedAnnotation], stagePrefix(reason, leaving)); current {
		return answer
	}
	return ""
}

func stagePrefix(reason string, leaving bool) string {
	if leaving {
		reason = Deleting
	}
	return reason + ": "
}
