package root_test

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/cmd/root"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A shelf is a real server whose collections have documents by ID.
type shelf struct {
	*client.Client

	url string
}

func newShelf(t *testing.T) shelf {
	running := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: t.TempDir()})
	return shelf{Client: client.New(running.URL), url: running.URL}
}

func (s shelf) put(t *testing.T, name string, documents map[string]string) {
	t.Helper()
	collection, err := s.Collection(t.Context(), name)
	if err != nil {
		collection, err = s.CreateCollection(t.Context(), client.Collection{Name: name})
	}
	records := client.Records{}
	for id, document := range documents {
		records.IDs, records.Documents = append(records.IDs, id), append(records.Documents, &document)
		records.Embeddings = append(records.Embeddings, []float32{float32(len(id)), 0.5})
	}
	if err == nil {
		err = s.Upsert(t.Context(), collection.ID, records)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// has these documents in a collection. Nil: the collection does not exist.
func (s shelf) has(t *testing.T, name string, want map[string]string) {
	t.Helper()
	var got map[string]string
	if collection, err := s.Collection(t.Context(), name); err == nil {
		records, err := s.Get(t.Context(), collection.ID, client.Selection{Include: []string{"documents"}})
		if err != nil {
			t.Fatal(err)
		}
		got = map[string]string{}
		for i, id := range records.IDs {
			got[id] = *records.Documents[i]
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", name, diff)
	}
}

// guarded by a proxy that needs a token. The fault can be nil.
func (s shelf) guarded(t *testing.T, token string, fault fixture.Fault) *httptest.Server {
	behind, _ := url.Parse(s.url)
	forward := httputil.NewSingleHostReverseProxy(behind)
	front := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get(chroma.TokenHeader) != token {
			w.WriteHeader(http.StatusUnauthorized)
		} else if fault == nil || !fault(w, r) {
			forward.ServeHTTP(w, r)
		}
	}))
	front.Config.ErrorLog = log.New(io.Discard, "", 0) // Clients refuse its certificate, and lose their connections.
	t.Cleanup(front.Close)
	return front
}

// copyWith an environment. Unless the arguments name a kubeconfig, it does not exist.
func copyWith(ctx context.Context, environment map[string]string, args ...string) fixture.Result {
	streams, _, out, errOut := genericiooptions.NewTestIOStreams()
	code := root.Execute(ctx, streams, func(name string) string { return environment[name] }, append([]string{"copy", "--kubeconfig", "missing"}, args...))
	return fixture.Result{Out: out.String(), Err: errOut.String(), Code: code}
}

func endsWith(t *testing.T, got fixture.Result, code exit.Code, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(got.Out+got.Err, text) {
			t.Errorf("want %q, got:\n%s", text, got)
		}
	}
	if got.Code != code || strings.Contains(got.Out+got.Err, "s3cret") {
		t.Errorf("want exit code %d and no token, got:\n%s", code, got)
	}
}

func fileWith(t *testing.T, content string) string {
	name := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestCopy(t *testing.T) {
	from, to := newShelf(t), newShelf(t)
	original := map[string]string{"a": "Emma", "b": "Ulysses", "c": "Dune"}
	// each case has a collection of its own name.
	each := func(name string, test func(t *testing.T, name string)) {
		t.Run(name, func(t *testing.T) {
			if name != "Story" {
				skip.Below(t, level.Merge)
			}
			from.put(t, name, original)
			test(t, name)
			from.has(t, name, original)
		})
	}

	each("Story", func(t *testing.T, name string) {
		var told strings.Builder
		step := func(code exit.Code, want map[string]string, flags ...string) {
			t.Helper()
			got := copyWith(t.Context(), nil, append([]string{from.url, to.url}, flags...)...)
			endsWith(t, got, code)
			to.has(t, name, want)
			fmt.Fprintf(&told, "$ copy %s\n%s\n", strings.Join(flags, " "),
				strings.NewReplacer(from.url, "SOURCE", to.url, "TARGET").Replace(withoutProgress(got).String()))
		}
		step(exit.Fine, nil, "--dry-run")
		step(exit.Fine, original)
		step(exit.Fine, original)
		to.put(t, name, map[string]string{"a": "edited", "z": "added"})
		collection, _ := to.Collection(t.Context(), name)
		if err := to.Delete(t.Context(), collection.ID, client.Selection{IDs: []string{"b"}}); err != nil {
			t.Fatal(err)
		}
		step(exit.Usage, map[string]string{"a": "edited", "c": "Dune", "z": "added"}, "--delete")
		step(exit.Fine, map[string]string{"a": "edited", "b": "Ulysses", "c": "Dune", "z": "added"}, "--only-missing")
		step(exit.Fine, map[string]string{"a": "Emma", "b": "Ulysses", "c": "Dune", "z": "added"}, "--yes")
		step(exit.Usage, map[string]string{"a": "Emma", "b": "Ulysses", "c": "Dune", "z": "added"}, "--delete")
		step(exit.Fine, original, "--delete", "--yes", "-o", "json")
		step(exit.Usage, original, "--collection", "typo")
		golden.Compare(t, "copy/story.txt", told.String())
	})

	each("Renamed", func(t *testing.T, name string) {
		got := copyWith(t.Context(), nil, from.url, from.url, "--collection", name, "--to-tenant", "acme",
			"--to-database", "shop", "--to-collection", "other", "-o", "json")
		document := v1.Copy{}
		if err := json.Unmarshal([]byte(got.Out), &document); err != nil || document.Result != v1.CopyVerified || document.Total.Written != 3 {
			t.Errorf("want a verified copy, got %v and:\n%s", err, got)
		}
		shelf{Client: from.In("acme", "shop")}.has(t, "other", original)
		endsWith(t, copyWith(t.Context(), nil, from.url, to.url, "--tenant", "acme"), exit.Fine, "3 records in 1 collection of the tenant acme")
	})

	each("TokensAndTLS", func(t *testing.T, name string) {
		source, target := from.guarded(t, "s3cret-source", nil), to.guarded(t, "s3cret-target", nil)
		source.Start()
		target.StartTLS()
		authority := fileWith(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: target.Certificate().Raw})))
		environment := map[string]string{"CHROMA_SOURCE_TOKEN": "s3cret-source", "CHROMA_TARGET_TOKEN": "s3cret-wrong"}
		args := []string{source.URL, target.URL, "--collection", name}
		endsWith(t, copyWith(t.Context(), environment, args...), exit.Error, "cannot list the target", "certificate")
		args = append(args, "--target-ca-file", authority)
		endsWith(t, copyWith(t.Context(), environment, args...), exit.Error, "cannot list the target", "401")
		endsWith(t, copyWith(t.Context(), environment, append(args, "--target-token-file", fileWith(t, "s3cret-target\n"))...), exit.Fine)
		to.has(t, name, original)
	})

	each("LostWrites", func(t *testing.T, name string) {
		target := to.guarded(t, "", func(w http.ResponseWriter, r *http.Request) bool {
			lost := strings.HasSuffix(r.URL.Path, "/add") || strings.HasSuffix(r.URL.Path, "/upsert")
			if lost {
				fmt.Fprint(w, "{}")
			}
			return lost
		})
		target.Start()
		endsWith(t, copyWith(t.Context(), nil, from.url, target.URL, "--collection", name), exit.Unhealthy, `failed: "b"`, "The copy is not verified.")
	})

	each("Interrupted", func(t *testing.T, name string) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		target := to.guarded(t, "", func(_ http.ResponseWriter, r *http.Request) bool {
			if strings.HasSuffix(r.URL.Path, "/add") {
				interrupt()
			}
			return ctx.Err() != nil
		})
		target.Start()
		endsWith(t, copyWith(ctx, nil, from.url, target.URL, "--collection", name), exit.Error, "The copy is not verified.", "Run the same command again to continue")
		endsWith(t, copyWith(t.Context(), nil, from.url, to.url, "--collection", name), exit.Fine)
		to.has(t, name, original)
	})

	// Both clusters have a Chroma default/demo. The Pod of the target is replaced by one with another name during the first write.
	each("Contexts", func(t *testing.T, name string) {
		here, there := fixture.Serve(t, fixture.Load(t, "tokens")...), fixture.Serve(t, fixture.Load(t, "tokens")...)
		set("Chroma", "demo", `{metadata: {uid: other}}`)(there)
		there.Edit("Secret", "demo-tokens", nil)
		there.Add(fixture.Secret("demo-tokens", map[string]string{"admin": "s3cret-there"}))
		var once sync.Once
		var old *httptest.Server
		source, next := from.guarded(t, "s3cret-admin", nil), to.guarded(t, "s3cret-there", nil)
		old = to.guarded(t, "s3cret-there", func(_ http.ResponseWriter, r *http.Request) bool {
			if !strings.HasSuffix(r.URL.Path, "/add") {
				return false
			}
			once.Do(func() {
				set("Pod", "demo-1", `{metadata: {name: demo-2}, status: {conditions: []}}`)(there)
				time.AfterFunc(500*time.Millisecond, func() { set("Pod", "demo-2", `{status: {conditions: [{type: Ready, status: "True"}]}}`)(there) })
				_ = old.Listener.Close()
				go old.CloseClientConnections()
			})
			panic(http.ErrAbortHandler)
		})
		source.Start()
		old.Start()
		next.Start()
		here.Chroma = func(string) string { return source.Listener.Addr().String() }
		there.Chroma = func(pod string) string {
			return map[string]*httptest.Server{"demo-1": old, "demo-2": next}[pod].Listener.Addr().String()
		}
		kubeconfig := fileWith(t, fmt.Sprintf(`{current-context: here, clusters: [{name: here, cluster: {server: %q}}, {name: there, cluster: {server: %q}}],`+
			` contexts: [{name: here, context: {cluster: here}}, {name: there, context: {cluster: there}}]}`, here.URL, there.URL))
		got := copyWith(t.Context(), nil, "demo", "default/demo", "--collection", name, "--kubeconfig", kubeconfig, "--server", here.URL, "--target-context", "there")
		endsWith(t, got, exit.Fine, "waiting for the target: no Pod is ready. To see why: kubectl chroma status demo -n default --context there",
			"The copy is verified")
		to.has(t, name, original)
		for _, request := range beyond(t, "copy", there.Requests()) {
			t.Errorf("copy asks for %q, which the table of permissions does not name", request)
		}
	})
}

// withoutProgress, whose lines depend on the speed of the machine.
func withoutProgress(got fixture.Result) fixture.Result {
	lines := strings.Lines(got.Err)
	got.Err = ""
	for line := range lines {
		if step, _, _ := strings.Cut(line, " "); step != "comparing" && step != "writing" && step != "deleting" {
			got.Err += line
		}
	}
	return got
}

func TestCopyRefusesBeforeConnecting(t *testing.T) {
	listener := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("want no request, got %s", r.URL) }))
	defer listener.Close()
	host := strings.TrimPrefix(listener.URL, "http://")
	names := strings.NewReplacer("HOST", host, "URL", listener.URL, "LOCAL", strings.Replace(listener.URL, "127.0.0.1", "LocalHost", 1),
		"EMPTY", fileWith(t, "\n"), "LINES", fileWith(t, "s3cret\nmore"))
	cases := map[string]struct {
		args, want string
		code       exit.Code
	}{
		"Credentials":      {"http://admin:s3cret@HOST URL", "CHROMA_SOURCE_TOKEN", exit.Usage},
		"BrokenCredential": {"URL http://admin:s3cret%/x@HOST", "--target-token-file", exit.Usage},
		"Query":            {"URL/?token=s3cret URL/b", "no credentials, query", exit.Usage},
		"NoScheme":         {"admin:s3cret@HOST URL", "must be NAME", exit.Usage},
		"OtherScheme":      {"URL grpc://HOST", "must be like", exit.Usage},
		"ThreeParts":       {"a/b/c URL", "must be NAME", exit.Usage},
		"OneSide":          {"URL", "a source and a target", exit.Usage},
		"EmptyName":        {"URL URL/b --collection a --to-collection=", "--to-collection is empty", exit.Usage},
		"EmptyChoice":      {"URL URL/b --tenant=", "--tenant is empty", exit.Usage},
		"EmptyContext":     {"a b --target-context=", "--target-context is empty", exit.Usage},
		"ManyToOne":        {"URL URL/b --to-collection a", "exactly one --collection", exit.Usage},
		"AllTenantsOfURL":  {"URL URL/b --all-tenants", "Name each with --tenant", exit.Usage},
		"AllAndOneTenant":  {"a b --all-tenants --tenant acme", "all-tenants", exit.Usage},
		"KeyWithoutName":   {"URL URL/b --rename-key a=", "OLD=NEW", exit.Usage},
		"TwoTokens":        {"URL URL/b --source-token-file a --source-token-secret b", "source-token-secret", exit.Usage},
		"TokenAsSecret":    {"URL URL/b --source-token-secret s3cret_Token", "name of a Secret", exit.Usage},
		"CAWithoutTLS":     {"URL URL/b --source-ca-file a", "https://", exit.Usage},
		"UnusedContext":    {"URL URL/b --source-context a", "no effect", exit.Usage},
		"ImageWithoutJob":  {"URL URL/b --agent-image a", "only for --job", exit.Usage},
		"EmptyToken":       {"URL URL/b --source-token-file EMPTY", "is empty", exit.Error},
		"TokenWithLines":   {"URL URL/b --target-token-file LINES", "several lines", exit.Error},
		"Itself":           {"URL LOCAL/api/v2/", "its own target", exit.Refused},
		"SameName":         {"URL URL/ --collection a --to-collection a", "its own target", exit.Refused},
		"TargetIsChosen":   {"URL URL/ --to-database b", "its own target", exit.Refused},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			endsWith(t, copyWith(t.Context(), nil, strings.Fields(names.Replace(tc.args))...), tc.code, tc.want)
		})
	}
}

func TestCopyNeedsRunningServer(t *testing.T) {
	of := func(reason, state, want string, code exit.Code) fixture.Change {
		return fixture.Change{Reason: reason, State: state, Args: strings.Fields("copy demo default/demo --collection a --to-collection b"), Want: want, Code: code}
	}
	for name, tc := range map[string]fixture.Change{
		"Hibernated": of("The server is stopped on purpose.", "hibernated", "kubectl chroma wake demo", exit.Refused),
		"NoFrontend": of("The command does not wait for a first start.", "distributed-migrating", "no Pod is ready", exit.Unhealthy),
	} {
		t.Run(name, tc.Test)
	}
}
