package gateway

import (
	"context"
	"database/sql"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	_ "modernc.org/sqlite"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withoutRetry sends the token. http.Transport would repeat a GET by itself, but the clients send none.
type withoutRetry struct {
	http.RoundTripper

	token string
}

func (w withoutRetry) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.GetBody = nil
	request.Header.Set("X-Chroma-Token", w.token)
	return w.RoundTripper.RoundTrip(request)
}

// TestRestartsFailNoRequest stops a real server as the kubelet does, while clients query, write, and create and delete collections.
func TestRestartsFailNoRequest(t *testing.T) {
	restarts := 10
	if !level.Includes(level.Merge) {
		restarts = 2
	}
	for name, test := range map[string]struct {
		version   string
		withAgent bool
	}{"Direct": {release, false}, "BehindAgent": {release, true}, "VecturaDB": {server.VecturaDB, true}} {
		t.Run(name, func(t *testing.T) {
			if name != "BehindAgent" {
				skip.Below(t, level.Merge)
			}
			folder, program, hidden := t.TempDir(), server.Require(t, test.version), server.FreeAddress(t)
			address := hidden
			if test.withAgent {
				address = server.FreeAddress(t)
			}
			pods := 0
			startPod := func() (stop func()) {
				pods++
				ctx, stopAgent := context.WithCancel(t.Context())
				agent := sync.WaitGroup{}
				if test.withAgent {
					listener, handler := listen(t, address), proxy.New(&url.URL{Scheme: "http", Host: hidden}, proxy.Node{Tokens: tokens(t)})
					agent.Go(func() { proxy.Server{}.Serve(ctx, listener, handler) })
				}
				_, text, _ := net.SplitHostPort(hidden)
				port, _ := strconv.Atoi(text)
				chroma := server.Start(t, program, server.Options{Volume: folder, Port: port})
				return func() {
					if pods%2 == 0 { // Either container can get its signal first.
						stopAgent()
					}
					server.StopClean(t, chroma)
					stopAgent()
					agent.Wait()
				}
			}
			stop := startPod()
			options := Options{Server: &url.URL{Scheme: "http", Host: address}, HoldTimeout: time.Minute, Log: slog.New(slog.DiscardHandler)}
			if test.withAgent {
				options.Tokens = tokens(t)
			}
			s := serve(t, options)
			chroma := client.NewVia(s.url, &http.Client{Transport: withoutRetry{&http.Transport{MaxIdleConnsPerHost: 10}, "valid"}})
			reader := client.NewVia(s.url, &http.Client{Transport: withoutRetry{&http.Transport{}, "reader"}})
			items, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "items"})
			if err != nil {
				t.Fatal(err)
			}
			var written atomic.Int64
			var done atomic.Bool
			add := func() error {
				return chroma.Add(t.Context(), items.ID, client.Records{IDs: []string{strconv.FormatInt(written.Add(1), 10)}, Embeddings: [][]float32{{1, 2}}})
			}
			query := func() error {
				_, err := chroma.Query(t.Context(), items.ID, client.Query{Embeddings: [][]float32{{1, 2}}, Results: 1, Include: []string{"distances"}})
				return err
			}
			createAndDelete := func() error {
				if _, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "short-lived"}); err != nil {
					return err
				}
				return chroma.DeleteCollection(t.Context(), "short-lived")
			}
			open := func() error {
				const collections = "/tenants/default_tenant/databases/default_database/collections"
				return reader.Call(t.Context(), http.MethodPost, collections, map[string]any{"name": "items", "get_or_create": true}, nil)
			}
			if err := add(); err != nil {
				t.Fatal(err)
			}
			clients := sync.WaitGroup{}
			defer func() { done.Store(true); clients.Wait() }()
			works := []func() error{add, add, query, query, open, createAndDelete}
			if server.IsVecturaDB(test.version) {
				works = append(works, forking(t, chroma))
			}
			for _, work := range works {
				clients.Go(func() {
					for !done.Load() {
						if err := work(); err != nil {
							t.Error(err)
							return
						}
					}
				})
			}
			awaitWrites := func() {
				for before := written.Load(); written.Load() < before+10 && !t.Failed(); {
					time.Sleep(time.Millisecond)
				}
			}
			for range restarts {
				awaitWrites()
				stop()
				stop = startPod()
			}
			awaitWrites()
			done.Store(true)
			clients.Wait()
			records, err := chroma.Count(t.Context(), items.ID)
			if err != nil {
				t.Fatal(err)
			}
			stop()
			if diff := cmp.Diff([]int64{written.Load(), written.Load()}, []int64{int64(records), entriesOfLog(t, folder)}); diff != "" {
				t.Errorf("records, and writes that the server got: -want, +got:\n%s", diff)
			}
		})
	}
}

// forking returns a function that forks a collection and deletes the fork. A fork that is sent twice fails, because its name is taken.
func forking(t *testing.T, chroma *client.Client) func() error {
	t.Helper()
	source, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "source"})
	if err != nil {
		t.Fatal(err)
	}
	return func() error {
		path := "/tenants/default_tenant/databases/default_database/collections/" + source.ID + "/fork"
		if err := chroma.Call(t.Context(), http.MethodPost, path, map[string]string{"new_name": "fork"}, nil); err != nil {
			return err
		}
		return chroma.DeleteCollection(t.Context(), "fork")
	}
}

// entriesOfLog that the server has ever written. It ignores a second add of a record, but logs it.
func entriesOfLog(t *testing.T, folder string) (entries int64) {
	t.Helper()
	database, err := sql.Open("sqlite", filepath.Join(folder, "chroma.sqlite3"))
	if err != nil {
		t.Fatal(err)
	}
	defer database.Close()
	if err := database.QueryRowContext(t.Context(), `SELECT max(seq_id) FROM embeddings_queue`).Scan(&entries); err != nil {
		t.Fatal(err)
	}
	return entries
}
