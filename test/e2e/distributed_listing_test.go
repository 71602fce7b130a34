//go:build e2e && linux

package e2e

import (
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/transfer/paging"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestDistributedServersReorder lets a compaction end between the pages of a listing, and then overloads the compactor.
// Its store refuses checksums.
func TestDistributedServersReorder(t *testing.T) {
	in, file := newSmallInstallation(t)
	endpoint, refused := in.refuseChecksums()
	in.createBackupSecret()
	in.apply(file.With("spec.distributed.objectStorage.s3.endpoint", endpoint).With("spec.backup", map[string]any{
		"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"},
	}))
	in.waitSettled(8 * time.Minute)
	in.wantCalmStart()

	// The first page ends among the records of the next compaction, and the second one covers only a part of them.
	const indexed, total = 3000, 17_000
	for _, list := range []func(*compacting, string, int){in.missRecords, in.saveAll} {
		collection, vectors := in.collection("moving"), sample.Embeddings(4)
		in.fill(in.admin(), collection, 0, indexed, 0, vectors)
		in.waitIndexed(collection)
		in.fill(in.admin(), collection, indexed, total, 0, vectors)
		transport := &compacting{in: in}
		if list(transport, collection, total); !transport.hasWaited.Load() {
			t.Error("no compaction has ended during the listing")
		}
		in.must(in.admin().DeleteCollection(t.Context(), "moving"))
	}
	if uploads := refused(); len(uploads) > 0 {
		t.Errorf("uploads with a checksum: %v", uploads)
	}
	in.overload()
}

// overload the compactor with an import, and then with a limit that is too low.
func (in *installation) overload() {
	in.fill(in.admin(), in.collection("small"), 0, 10, 0, sample.Embeddings(4))
	in.chromaCommand(fine, "backup", "create", "demo", "--wait")
	in.fill(in.admin(), in.collection("imported"), 0, 50_000, 100, sample.Embeddings(64))
	in.waitCondition("demo", "Indexing", "False", "BacklogLarge")
	output := in.chromaCommand(fine, "status", "demo")
	in.Log(output)
	in.says(output, "Clients write faster", "in imported", `{"limits":{"cpu":"2"}}`)

	in.kubectl("patch", "chroma/demo", "--type=merge", "-p",
		`{"spec": {"distributed": {"compactionService": {"resources": {"limits": {"memory": "100Mi"}}}}}}`)
	in.kubectl("wait", "chroma/demo", "--for=condition=CapacityAvailable=False", "--timeout=4m")
	in.says(in.waitCondition("demo", "CapacityAvailable", "False", "ComponentKilled"), "compaction-service-0", `{"memory":"200Mi"}`)
	in.must(in.admin().DeleteCollection(in.Context(), "imported"))
	in.waitSettled(5 * time.Minute)
	output = in.chromaCommand(fine, "status", "demo")
	in.Log(output)
	in.says(output, "ran out of memory", `{"memory":"200Mi"}`)

	const warning = "warning: \"small\": The compactors of the target need"
	in.says(in.chromaCommand(fine, "copy", "demo", "demo", "--collection=small", "--to-collection=copied"), warning)
	in.says(in.chromaCommand(fine, "restore", "latest", "--into=demo", "--collection=small", "--to-collection=restored"), warning)

	in.kubectl("patch", "chroma/demo", "--type=merge", "-p", // As status advises.
		`{"spec":{"distributed":{"compactionService":{"resources":{"limits":{"memory":"200Mi"}}}}}}`)
	in.kubectl("wait", "chroma/demo", "--for=condition=CapacityAvailable", "--timeout=4m")
}

// wantCalmStart fails if a container has ended, or Crossplane has given up on a reconciliation.
func (in *installation) wantCalmStart() {
	in.Helper()
	ends := in.kubectl("get", "pods", "-l", "app", "-o", `jsonpath={range .items[*]}{.metadata.name} {..lastState}{"\n"}{end}`)
	if events := in.kubectl("get", "events", "--field-selector=type=Warning"); strings.Contains(ends, "terminated") || strings.Contains(events, "stabilize") {
		in.Errorf("want a calm start, got:\n%s\n%s", ends, events)
	}
}

func (in *installation) fill(server *client.Client, collection string, from, total, textSize int, vectors func() []float32) {
	in.Helper()
	for first := from; first < total; first += 1000 {
		in.must(server.Add(in.Context(), collection, chunks(first, min(1000, total-first), textSize, vectors)))
	}
}

// missRecords is the control, which shows that Chroma reorders.
func (in *installation) missRecords(transport *compacting, collection string, total int) {
	server := client.NewVia("http://"+in.addressOf("rust-frontend-service")+":8000", &http.Client{Transport: transport})
	pages, err := paging.List[string]{
		Size: 10_000, ID: func(id string) string { return id }, Count: func() (int, error) { return total, nil },
		Fetch: func(offset, limit int) ([]string, error) {
			var page client.Records
			ask := map[string]any{"include": []string{}, "offset": offset, "limit": limit}
			err := server.Call(in.Context(), http.MethodPost, recordsPath(collection, "get"), ask, &page)
			return page.IDs, err
		},
	}.Pages()
	in.must(err)
	missed := total - len(slices.Concat(pages...))
	if in.Logf("one reading lacks %d of %d records", missed, total); missed == 0 {
		in.Error("the test proves nothing")
	}
}

// saveAll as a backup does.
func (in *installation) saveAll(transport *compacting, _ string, total int) {
	server := chromaapi.New(chromaapi.Config{URL: "http://" + in.addressOf("rust-frontend-service") + ":8000", Transport: transport})
	saved, err := archive.Save(in.Context(), chromaapi.Forks{Server: server, Warn: func(err error) { in.Error(err) }}, in.TempDir(), nil)
	if got := saved.Report.Total(); err != nil || got.Written != total || got.Records != total || len(saved.Incomplete) > 0 {
		in.Errorf("want a backup of %d records, got %+v, %v and the error %v", total, got, saved.Incomplete, err)
	}
}

// A compacting transport holds the first page of IDs back until its collection has had a compaction.
type compacting struct {
	in        *installation
	hasWaited atomic.Bool
}

func (c *compacting) RoundTrip(request *http.Request) (*http.Response, error) {
	isPage := false
	if request.GetBody != nil {
		body, _ := request.GetBody()
		text, _ := io.ReadAll(body)
		isPage = strings.Contains(string(text), `"limit":10000`)
	}
	if !isPage || c.hasWaited.Load() {
		return c.in.node.Transport().RoundTrip(request)
	}
	parts := strings.Split(request.URL.Path, "/")
	collection := parts[len(parts)-2]
	before := c.in.progress(collection)
	response, err := c.in.node.Transport().RoundTrip(request)
	if err != nil || before.Indexed == before.Total {
		return response, err
	}
	page, err := io.ReadAll(response.Body)
	response.Body = io.NopCloser(strings.NewReader(string(page)))
	c.in.wait("a compaction", 5*time.Minute, eachSecond(func() (string, bool) { return "", c.in.progress(collection).Indexed > before.Indexed }))
	c.hasWaited.Store(true)
	return response, err
}

// refuseChecksums puts a proxy before the store that refuses uploads with a checksum, as older stores do.
func (in *installation) refuseChecksums() (endpoint string, refused func() []string) {
	listener, err := in.node.ListenForPods(in.Context())
	in.must(err)
	store, _ := url.Parse(storeEndpoint)
	forward := &httputil.ReverseProxy{Transport: in.node.Transport(), Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.RawQuery = store.Scheme, store.Host, r.In.URL.RawQuery
	}}
	uploads := make(chan string, 10)
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		headers := []string{"X-Amz-Sdk-Checksum-Algorithm", "X-Amz-Checksum-Crc32", "X-Amz-Trailer"}
		if r.Method != http.MethodPut || !slices.ContainsFunc(headers, func(name string) bool { return r.Header.Get(name) != "" }) {
			forward.ServeHTTP(w, r)
			return
		}
		select {
		case uploads <- r.URL.Path:
		default:
		}
		http.Error(w, "<Error><Code>XAmzContentSHA256Mismatch</Code></Error>", http.StatusBadRequest)
	})}
	go server.Serve(listener)
	in.Cleanup(func() { server.Close() })
	return "http://" + listener.Addr().String(), func() (paths []string) {
		for range len(uploads) {
			paths = append(paths, <-uploads)
		}
		return paths
	}
}
