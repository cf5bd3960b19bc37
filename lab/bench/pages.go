package bench

import (
	"bufio"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"kubehenge.dev/appliance/client"
	"kubehenge.dev/appliance/signin"
)

const (
	// openPages is how many people have the list of clusters open, and followed how many changes they are shown.
	openPages, followed = 20, 15
	// liveTarget is how long a change may take to an open page.
	liveTarget = 2 * time.Second
)

// livePages measures how long an applied commit takes to the open pages of a busy fleet.
func (o *office) livePages(ctx context.Context) error {
	ca, err := os.ReadFile(o.lab.GitCA())
	if err != nil {
		return fmt.Errorf("read the appliance's CA: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	shown := make(chan string, openPages*(followed+2))
	for _, person := range o.people[:openPages] {
		group.Go(func() error { return page{trusting(ca), person.Session()}.follow(ctx, shown) })
	}
	group.Go(func() error { return o.churn(ctx) })
	measured := errors.New("measured") // ends the others
	group.Go(func() error {
		if err := o.withSilentWebhook(ctx, func() error { return o.showChanges(ctx, shown) }); err != nil {
			return err
		}
		return measured
	})
	if err := group.Wait(); !errors.Is(err, measured) {
		return err
	}
	return nil
}

func (o *office) showChanges(ctx context.Context, shown <-chan string) error {
	var took []time.Duration
	for k := range followed {
		result, err := scale(ctx, o.people[openPages], o.Claims-1-k, 3, "")
		if err != nil {
			return err
		}
		for begun := time.Now(); len(took) < (k+1)*openPages; {
			select {
			case commit := <-shown:
				if commit == result.Commit {
					took = append(took, time.Since(begun))
				}
			case <-ctx.Done():
				return fmt.Errorf("wait for the pages to show commit %s: %w", result.Commit, ctx.Err())
			}
		}
	}
	for _, rank := range []int{50, 99} {
		o.add(Figure{
			Name: fmt.Sprintf("commit to %d open pages, p%d", openPages, rank), Value: percentile(took, rank).Seconds(), Unit: Seconds, Target: liveTarget.Seconds(),
			Note: fmt.Sprintf("until a page's list shows it as applied, %d commits; a machine changes every %s, and one cluster's webhook never answers", followed, churnEvery),
		})
	}
	return nil
}

// page is a browser with the list of clusters open.
type page struct {
	browser *http.Client
	session client.Session
}

func (p page) get(ctx context.Context, path string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.session.URL+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept-Encoding", "gzip")
	request.Header.Set("Cookie", signin.CookieName+"="+p.session.ID)
	return p.browser.Do(request)
}

// follow asks for the list after each event, and sends each commit that it newly shows as applied.
func (p page) follow(ctx context.Context, shown chan<- string) error {
	events, err := p.get(ctx, "/api/events")
	if err != nil {
		return err
	}
	defer events.Body.Close()
	lines, last := bufio.NewScanner(events.Body), ""
	for lines.Scan() {
		if !strings.Contains(lines.Text(), `"clusters"`) {
			continue
		}
		commit, err := p.applied(ctx)
		if err != nil {
			return fmt.Errorf("list the clusters: %w", err)
		}
		if commit != last {
			shown <- commit
			last = commit
		}
	}
	return errors.Join(fmt.Errorf("the events have ended (%s)", events.Status), lines.Err())
}

var appliedCommit = regexp.MustCompile(`"agent":\{"commit":"(\w+)"`)

// applied receives the whole list and unpacks its beginning only: browsers do not share the server's cores.
func (p page) applied(ctx context.Context) (string, error) {
	list, err := p.get(ctx, "/api/clusters")
	if err != nil {
		return "", err
	}
	defer list.Body.Close()
	text, err := gzip.NewReader(list.Body)
	if err != nil {
		return "", fmt.Errorf("%s: %w", list.Status, err)
	}
	head, err := io.ReadAll(io.LimitReader(text, 200))
	found := appliedCommit.FindSubmatch(head)
	if found == nil {
		return "", errors.Join(fmt.Errorf("no applied commit in %q", head), err)
	}
	_, err = io.Copy(io.Discard, list.Body)
	return string(found[1]), err
}
