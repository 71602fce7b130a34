package agent

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/stores"
)

// A frontend of distributed Chroma behind our proxy. Each test uses tenants of its own.
type frontend struct {
	url    string
	client *client.Client
	// real is false for a single node, which has no forks and indexes at once.
	real bool
}

func TestTransferWithDistributedServers(t *testing.T) {
	skip.Below(t, level.All)
	f := behindProxy(t, realFrontend(t), true)
	t.Run("Contract", func(t *testing.T) {
		path := transfer.Path{Tenant: rand.Text(), Database: "shop", Name: "docs"}
		stores.Contract(t, stores.Backend{Target: f.api(""), Collection: transfer.Collection{Path: path, Dimension: 3}})
	})
	t.Run("GrownRecord", f.grownRecordRestores)
	t.Run("Filters", f.filtersAgreeWithSingleNode)
	t.Run("UnusualCollections", f.filtersInUnusualCollections)
}

// A single node merges the parts of a record as the real servers do.
func TestTransferThroughProxyOfFrontend(t *testing.T) {
	skip.Below(t, level.All)
	single, _ := url.Parse(server.Start(t, server.Require(t, version), server.Options{Volume: t.TempDir()}).URL)
	routes := http.NewServeMux()
	routes.Handle("/", httputil.NewSingleHostReverseProxy(single))
	routes.HandleFunc("/api/v2/pre-flight-checks", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"max_batch_size":1000,"supports_base64_encoding":true}`)
	})
	// A single node has indexed each write that it has acknowledged, but answers this route with 500.
	routes.HandleFunc("/api/v2/tenants/{t}/databases/{d}/collections/{c}/indexing_status", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"op_indexing_progress":1.0,"num_unindexed_ops":0,"num_indexed_ops":0,"total_ops":0}`)
	})
	front := httptest.NewServer(routes)
	t.Cleanup(front.Close)
	behindProxy(t, front.URL, false).grownRecordRestores(t)
}

func behindProxy(t testing.TB, address string, real bool) frontend {
	clients := server.FreeAddress(t)
	background(t, "proxy", "--server="+address, "--clients="+clients, "--address="+server.FreeAddress(t))
	awaitListener(t, clients)
	return frontend{url: "http://" + clients, client: client.New("http://" + clients), real: real}
}

func (f frontend) api(tenant string) *chromaapi.Server {
	return chromaapi.New(chromaapi.Config{URL: f.url, Tenants: func(context.Context) ([]string, error) { return []string{tenant}, nil }})
}

func (f frontend) awaitIndex(t *testing.T, place dataset.Place) {
	path, err := dataset.Path(t.Context(), f.client, place)
	must(t, err)
	for deadline := time.Now().Add(5 * time.Minute); f.real; time.Sleep(time.Second) {
		var status struct {
			Unindexed *int `json:"num_unindexed_ops"`
		}
		if must(t, f.client.Call(t.Context(), http.MethodGet, path+"/indexing_status", nil, &status)); *status.Unindexed == 0 {
			return
		} else if time.Now().After(deadline) {
			t.Fatal("timed out waiting for the index")
		}
	}
}

func (f frontend) grownRecordRestores(t *testing.T) {
	old, restored := rand.Text(), rand.Text()
	in := func(tenant, name string) dataset.Place {
		return dataset.Place{Tenant: tenant, Database: "shop", Name: name}
	}
	// grow returns a collection whose record "large" has got each value in an update of its own.
	grow := func(name string, sizes ...int) dataset.Collection {
		large := dataset.Record{Vector: []float32{1, 2}, Document: new("text"), Metadata: map[string]any{"first": true}}
		collection := dataset.Collection{Space: "l2", Records: map[string]dataset.Record{"large": large}}
		for i := range 20 {
			collection.Records[fmt.Sprint(i)] = dataset.Record{Vector: []float32{float32(i), 0}}
		}
		must(t, dataset.Data{in(old, name): collection}.Load(t.Context(), f.client))
		for i, size := range sizes {
			key, value := fmt.Sprint("key", i), strings.Repeat("x", size)
			large.Metadata[key] = value
			update := map[string]dataset.Record{"large": {Vector: large.Vector, Metadata: map[string]any{key: value}}}
			must(t, dataset.Write(t.Context(), f.client, in(old, name), "update", update))
		}
		return collection
	}
	want := dataset.Data{in(restored, "grown"): grow("grown", 4<<20-100, 200_000), in(restored, "stuck"): grow("stuck", 3<<20, 3<<20, 3<<20)}
	delete(want[in(restored, "stuck")].Records, "large")

	source, folder := transfer.Source(f.api(old)), t.TempDir()
	if f.real {
		source = chromaapi.Forks{Server: f.api(old), Warn: func(err error) { t.Error(err) }}
	}
	saved, err := archive.Save(t.Context(), source, folder, nil)
	must(t, errors.Join(err, saved.Report.Err(), f.client.In(old, "shop").DeleteCollection(t.Context(), "stuck")))
	if got := saved.Report.Warnings(); len(got) != 1 || !strings.Contains(got[0], `stuck": A restore leaves out records like "large"`) {
		t.Errorf("want one warning of the backup, got %q", got)
	}
	backup, err := archive.Open(folder)
	must(t, err)
	for range 2 {
		report, err := backup.Restore(t.Context(), f.api(restored), transfer.Options{Rename: transfer.Path{Tenant: restored}})
		if got := report.Problems(); err != nil || len(got) != 1 || !strings.Contains(got[0], `stuck: failed records: 1, like "large"`) || !report.OnlyUnfit() {
			t.Fatalf("want one record that does not fit, got %v and %q", err, got)
		}
		f.awaitIndex(t, in(restored, "grown"))
	}
	got, err := dataset.Read(t.Context(), f.client, restored)
	if diff := dataset.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v: -want, +got:\n%s", err, diff)
	}
}
