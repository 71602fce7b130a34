//go:build e2e && linux

package e2e

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/traffic"
)

// An application uses a Chroma through the address of its Service, as a Pod does, and never retries.
type application struct {
	*scene

	name, address, token string
	// via is where all connections go. Empty: to the host of the address.
	via string
	// tls is nil for plain HTTP.
	tls *tls.Config
	// collection has the ID of the only collection with records.
	collection string
	// names is the number of records and collections that were named so far.
	names atomic.Int64

	// compactions so far. Each one appends an entry without an effect to the log.
	compactions int

	lock sync.Mutex
	// acknowledged has the IDs of the records. Each one had a request of its own.
	acknowledged []string
}

// newApplication creates a collection with one record.
func (s *scene) newApplication(name, token string, config *tls.Config) *application {
	s.Helper()
	scheme, service := "http://", read[corev1.Service](s, kindService, chroma.ServiceName(name))
	if config != nil {
		scheme = "https://"
	}
	a := &application{scene: s, name: name, token: token, tls: config, address: scheme + net.JoinHostPort(service.Spec.ClusterIP, strconv.Itoa(workload.Port))}
	server := client.NewVia(a.address, a.connect(token, false))
	s.wait("a route to "+service.Name, patience, func() (string, bool) { // kube-proxy notices a new Service late.
		err := server.Heartbeat(s.Context())
		return fmt.Sprint(err), err == nil
	})
	collection, err := server.CreateCollection(s.Context(), client.Collection{Name: "books"})
	if err != nil {
		s.Fatal(err)
	}
	a.collection = collection.ID
	if err := a.addRecord(s.Context(), server); err != nil {
		s.Fatal(err)
	}
	return a
}

// connect with a token, or without one.
func (a *application) connect(token string, keepAlive bool) *http.Client {
	transport := a.node.Transport()
	transport.TLSClientConfig, transport.DisableKeepAlives = a.tls.Clone(), !keepAlive
	if a.via != "" {
		transport.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) { return a.dial(ctx, network, a.via) }
	}
	return &http.Client{Transport: traffic.Once{Transport: transport, Token: token}, Timeout: patience}
}

func (a *application) addRecord(ctx context.Context, server *client.Client) error {
	number := int(a.names.Add(1))
	id := fmt.Sprintf("id-%d", number)
	if err := server.Add(ctx, a.collection, client.Records{IDs: []string{id}, Embeddings: [][]float32{embedding(number)}}); err != nil {
		return err
	}
	a.lock.Lock()
	defer a.lock.Unlock()
	a.acknowledged = append(a.acknowledged, id)
	return nil
}

// A request of a client.
type request func(context.Context, *client.Client) error

// clients of an application, each with the requests that it sends in turn.
func (a *application) clients() []loadClient {
	query := func(ctx context.Context, server *client.Client) error {
		found, err := server.Query(ctx, a.collection, client.Query{Embeddings: [][]float32{embedding(1)}, Results: 1})
		if err == nil && len(slices.Concat(found.IDs...)) != 1 {
			return fmt.Errorf("want one record, got %v", found.IDs)
		}
		return err
	}
	count := func(ctx context.Context, server *client.Client) error {
		_, err := server.Count(ctx, a.collection)
		return err
	}
	// The server refuses to create or delete a collection twice.
	name := ""
	create := func(ctx context.Context, server *client.Client) error {
		name = fmt.Sprintf("scratch-%d", a.names.Add(1))
		_, err := server.CreateCollection(ctx, client.Collection{Name: name})
		return err
	}
	remove := func(ctx context.Context, server *client.Client) error { return server.DeleteCollection(ctx, name) }
	const busy = 40 * time.Millisecond
	return []loadClient{
		{"writer with keep-alive", true, busy, []request{a.addRecord}},
		{"writer with new connections", false, 2 * busy, []request{a.addRecord}},
		{"reader with keep-alive", true, busy, []request{query, count}},
		{"reader with new connections", false, 2 * busy, []request{query, count}},
		{"creator of collections", true, 2 * busy, []request{create, remove}},
		{"writer with an idle connection", true, 3 * time.Second, []request{a.addRecord}},
	}
}

type loadClient struct {
	name      string
	keepAlive bool
	pause     time.Duration
	requests  []request
}

// A tally of the requests of one client.
type tally struct {
	requests int
	longest  time.Duration
	failures []error
}

// send requests until the stop. The last one is completed.
func (c loadClient) send(ctx context.Context, server *client.Client, stop <-chan struct{}) (out tally) {
	for {
		began := time.Now()
		if err := c.requests[out.requests%len(c.requests)](ctx, server); err != nil {
			out.failures = append(out.failures, fmt.Errorf("%s, from %s to %s: %w", c.name, began.Format(time.StampMilli), time.Now().Format(time.StampMilli), err))
		}
		out.requests, out.longest = out.requests+1, max(out.longest, time.Since(began))
		select {
		case <-stop:
			return out
		case <-time.After(c.pause):
		}
	}
}

// underLoad makes a change while new clients send requests. None may fail.
func (a *application) underLoad(what string, change func()) {
	a.Helper()
	a.sendDuring(a.Context(), change, func(tallies []tally) { a.reportLoad(what, tallies) })
}

// sendDuring lets new clients send requests during a change, and then passes on their tallies.
func (a *application) sendDuring(ctx context.Context, change func(), report func([]tally)) {
	a.Helper()
	var group sync.WaitGroup
	clients, stop := a.clients(), make(chan struct{})
	tallies := make([]tally, len(clients))
	for i, one := range clients {
		via := a.connect(a.token, one.keepAlive)
		group.Go(func() {
			tallies[i] = one.send(ctx, client.NewVia(a.address, via), stop)
			via.CloseIdleConnections() // A stopping gateway would wait for them.
		})
	}
	// A change that times out ends the test, and must not hide the failed requests.
	defer func() {
		close(stop)
		group.Wait()
		report(tallies)
	}()
	time.Sleep(time.Second / 2) // The clients connect before the change.
	change()
	time.Sleep(2 * time.Second) // kube-proxy follows the last change within a second.
}

// reportLoad fails the test if a request has failed.
func (a *application) reportLoad(what string, tallies []tally) {
	a.Helper()
	all := tally{}
	for _, one := range tallies {
		all = tally{all.requests + one.requests, max(all.longest, one.longest), append(all.failures, one.failures...)}
		for _, failure := range one.failures[:min(len(one.failures), 5)] {
			a.Errorf("%s: %v", what, failure)
		}
	}
	a.logf("%s: %s: %d requests, %d failed, the longest took %.2f s", a.Name(), what, all.requests, len(all.failures), all.longest.Seconds())
}
