package transfer_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	chroma    = "1.5.9"
	oldChroma = "1.0.21"
	// firstSchemas answers 500 where later versions answer 400.
	firstSchemas = "1.3.3"
	vecturaDB    = "1.0.0-preview.3.post1"
)

var modern = dataset.Abilities{Lists: true, Schemas: true}

// A system is a real server.
type system struct {
	testing.TB

	version, volume string
	running         *server.Server
	client          *client.Client
}

func start(t testing.TB, version string, data dataset.Data) *system {
	t.Helper()
	s := &system{TB: t, volume: t.TempDir()}
	s.serve(version)
	must(t, data.Load(t.Context(), s.client))
	return s
}

// serve the volume with a version, after a clean stop of the running server.
func (s *system) serve(version string) {
	if s.running != nil {
		server.StopClean(s.TB, s.running)
	}
	s.version, s.running = version, server.Start(s.TB, server.Require(s.TB, version), server.Options{Volume: s.volume})
	s.client = client.New(s.running.URL)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s *system) api() *chromaapi.Server { return apiAt(s.running.URL) }

func apiAt(address string) *chromaapi.Server {
	return chromaapi.New(chromaapi.Config{URL: address, RetryTimeout: time.Minute})
}

// A call is a request about records, as a proxy sees it.
type call struct {
	verb  string
	size  int
	IDs   []string
	Limit int
}

// behind returns the server behind a proxy. If answer returns a status, the request does not reach the server.
func (s *system) behind(answer func(call) (status int, message string)) *chromaapi.Server {
	target, _ := url.Parse(s.running.URL)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorHandler = func(response http.ResponseWriter, _ *http.Request, _ error) {
		response.WriteHeader(http.StatusBadGateway)
	}
	front := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		body, _ := io.ReadAll(request.Body)
		seen := call{verb: request.Method + " " + path.Base(request.URL.Path), size: len(body)}
		_ = json.Unmarshal(body, &seen)
		if status, message := answer(seen); status != 0 {
			http.Error(response, message, status)
			return
		}
		request.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(response, request)
	}))
	s.Cleanup(front.Close)
	return apiAt(front.URL)
}

func (s *system) wantData(want dataset.Data) {
	s.Helper()
	got, err := dataset.Read(s.Context(), s.client, "default_tenant", "acme")
	must(s, err)
	if diff := dataset.Diff(want, got); diff != "" {
		s.Errorf("the data of %s: -want, +got:\n%s", s.version, diff)
	}
}

func compare(t testing.TB, from transfer.Source, to transfer.Target, options transfer.Options) *transfer.Plan {
	t.Helper()
	plan, err := transfer.Compare(t.Context(), from, to, options)
	must(t, err)
	return plan
}

func run(t testing.TB, from transfer.Source, to transfer.Target, options transfer.Options) transfer.Report {
	t.Helper()
	report, err := compare(t, from, to, options).Apply(t.Context())
	must(t, err)
	return report
}

func wantCounts(t testing.TB, report transfer.Report, want transfer.Counts) {
	t.Helper()
	if diff := cmp.Diff(want, report.Total()); diff != "" || report.Complete() != (want.Failed == 0) {
		t.Errorf("the report: -want, +got:\n%s\nproblems: %q", diff, report.Problems())
	}
}

func allOf(data dataset.Data) transfer.Options {
	return transfer.Options{Selection: transfer.Selection{Tenants: data.Tenants()}}
}

func allNew(data dataset.Data) transfer.Counts {
	return transfer.Counts{Records: data.Records(), Missing: data.Records(), Written: data.Records()}
}

func save(t testing.TB, from transfer.Source) (saved archive.Saved, folder string) {
	t.Helper()
	folder = t.TempDir()
	saved, err := archive.Save(t.Context(), from, folder, nil)
	must(t, err)
	return saved, folder
}

func restore(t testing.TB, folder string, to transfer.Target, options transfer.Options) transfer.Report {
	t.Helper()
	backup, err := archive.Open(folder)
	must(t, err)
	report, err := backup.Restore(t.Context(), to, options)
	if err != nil {
		t.Fatalf("%v: %q", err, report.Problems())
	}
	return report
}

// wantSentence wants one that has a text. For an empty text, it wants none.
func wantSentence(t testing.TB, sentences []string, text string) {
	t.Helper()
	if all := strings.Join(sentences, "\n"); !strings.Contains(all, text) || text == "" && all != "" {
		t.Errorf("want %q, got:\n%s", text, all)
	}
}
