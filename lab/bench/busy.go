package bench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// churnEvery is the time between two changes of machines in a busy fleet.
const churnEvery = 200 * time.Millisecond

// churn moves one VM after another to a different Proxmox VE node, until the context ends.
func (o *office) churn(ctx context.Context) error {
	c, err := o.lab.Client()
	for i := 0; err == nil; i++ {
		moved := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"status":{"proxmoxNode":"pve%d"}}`, 2+i/o.Claims%2))
		err = errors.Join(c.Status().Patch(ctx, machineObjects(i%o.Claims, 0)[1], moved), pause(ctx, churnEvery))
	}
	return err
}

// withSilentWebhook measures while the agent tries to change a Cluster whose webhook never answers.
func (o *office) withSilentWebhook(ctx context.Context, measure func() error) (err error) {
	silent, err := net.Listen("tcp", net.JoinHostPort(o.lab.Services(), "0"))
	if err != nil {
		return err
	}
	defer silent.Close()
	c, err := client.New(o.lab.Config, client.Options{})
	if err != nil {
		return err
	}
	webhook := webhookFor(cluster(0).Name, "https://"+silent.Addr().String())
	if err := c.Create(ctx, webhook); err != nil {
		return fmt.Errorf("register a webhook: %w", err)
	}
	defer func() { err = errors.Join(err, c.Delete(ctx, webhook)) }()
	if _, err := scale(ctx, o.people[openPages], 0, 4, ""); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = silent.Close() })()
	call, err := silent.Accept()
	if err != nil {
		return fmt.Errorf("wait for a call of the webhook: %w", err)
	}
	defer call.Close()
	return measure()
}

func webhookFor(cluster, url string) *admissionv1.ValidatingWebhookConfiguration {
	return &admissionv1.ValidatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "silent"},
		Webhooks: []admissionv1.ValidatingWebhook{{
			Name: "silent.kubehenge.dev", ClientConfig: admissionv1.WebhookClientConfig{URL: &url},
			SideEffects: new(admissionv1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
			MatchConditions: []admissionv1.MatchCondition{{Name: "one", Expression: fmt.Sprintf("request.name == %q", cluster)}},
			Rules: []admissionv1.RuleWithOperations{{
				Operations: []admissionv1.OperationType{admissionv1.Update},
				Rule:       admissionv1.Rule{APIGroups: []string{"cluster.x-k8s.io"}, APIVersions: []string{"*"}, Resources: []string{"clusters"}},
			}},
		}},
	}
}
