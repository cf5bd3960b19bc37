package gateway

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"kubehenge.dev/agent/machines"
	"kubehenge.dev/proxmox"
)

// Gateway passes the provider's calls on to Proxmox VE.
type Gateway struct {
	// URL is Proxmox VE's API, with /api2/json and without a slash at the end; Transport reaches it.
	URL       string
	Transport http.RoundTripper
	// Guests lists the VMs with their pools, past every cache, in the agent's name: the provider may not see pools.
	Guests func(context.Context) ([]proxmox.Machine, error)
	// Machines reads the provider's machines, Live the same past every cache: before a call is refused, it is asked.
	Machines, Live machines.Records
	// Writer records missing privileges at the machines; nil records none.
	Writer client.Writer
	// Log is told of every call that is not passed on.
	Log logr.Logger
	// Clock is the time.
	Clock clock.PassiveClock

	mu sync.Mutex
	// begun are clones that were asked for here and that the provider may not have noted yet.
	begun map[types.UID]clone
}

// limit is how long a call may take. Proxmox VE gives up on another node after 30 s; an upload takes its time.
const limit = 10 * time.Minute

// ServeHTTP answers one call.
func (g *Gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), limit)
	defer cancel()
	g.answer(ctx, r).write(w)
}

func (g *Gateway) answer(ctx context.Context, r *http.Request) *answer {
	c := readCall(r)
	switch {
	case c == nil:
		return refusal(http.StatusNotImplemented, "Kubehenge's provider gateway serves the API of Proxmox VE below "+apiPrefix)
	case !strings.HasPrefix(r.Header.Get("Authorization"), "PVEAPIToken="):
		return refusal(http.StatusUnauthorized, "No API token")
	}
	for _, rule := range rules {
		if !rule.about(c) {
			continue
		}
		a, err := rule.decide(g, ctx, c)
		if err != nil {
			return refusal(http.StatusInternalServerError, oneLine(err))
		}
		if a != nil {
			g.tell(c, rule, a)
			return a.translate(c)
		}
	}
	a, err := g.pass(ctx, c)
	if err != nil {
		return refusal(http.StatusInternalServerError, oneLine(err))
	}
	g.noteRefusal(ctx, c, a)
	return g.withCause(ctx, c, a).translate(c)
}

// oneLine makes an error fit for a status line.
func oneLine(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }

func (g *Gateway) tell(c *call, r rule, a *answer) {
	if !a.ok() && !c.reads() {
		g.Log.Info("Kept a call of the provider from Proxmox VE", "method", c.Method, "path", c.path, "rule", r.name, "answer", a.reason)
	}
}
