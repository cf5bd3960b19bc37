package gateway

import (
	"context"
	"fmt"
	"os"
	"time"

	corev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/capmox"
	"kubehenge.dev/agent/periodic"
	"kubehenge.dev/api/v1alpha1"
)

// Publisher writes into the provider's namespace who vouches for the gateway. It is a manager's Runnable for the leader.
type Publisher struct {
	// Client writes the ConfigMap.
	Client client.Client
	// CAFile holds the CA's certificate in PEM.
	CAFile string
	// Clock is the time.
	Clock clock.Clock
}

// publishEvery is the time between two writes: somebody may have changed the ConfigMap, or installed the provider.
const publishEvery = time.Minute

// Start writes until the context ends.
func (p *Publisher) Start(ctx context.Context) error {
	return periodic.Loop{Name: "gateway", Clock: p.Clock, Round: p.Publish, Pause: periodic.Every(publishEvery)}.Start(ctx)
}

// Publish writes once.
func (p *Publisher) Publish(ctx context.Context) error {
	ca, err := os.ReadFile(p.CAFile)
	if err != nil {
		return fmt.Errorf("read the gateway's CA: %w", err)
	}
	published := corev1.ConfigMap(capmox.GatewayCA, capmox.Namespace).WithData(map[string]string{"ca.crt": string(ca)})
	if err := p.Client.Apply(ctx, published, client.FieldOwner(v1alpha1.GatewayFieldManager), client.ForceOwnership); err != nil {
		return fmt.Errorf("write ConfigMap %s/%s: %w", capmox.Namespace, capmox.GatewayCA, err)
	}
	return nil
}
