package root_test

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestDeepCheckFindsDamagedIndex(t *testing.T) {
	skip.Below(t, level.Merge)
	program, folder := server.Require(t, "1.5.9"), t.TempDir()
	running := server.Start(t, program, server.Options{Volume: folder})
	for _, name := range []string{"documents", "images"} {
		fill(t, client.New(running.URL), name)
	}
	if got := deep(t, "ready", running.URL); got.Code != exit.Fine ||
		!strings.Contains(got.Out, "searched 2 of 2 in tenant default_tenant") {
		t.Errorf("want two collections that work, got:\n%s", got)
	}

	server.StopClean(t, running)
	indexes, err := filepath.Glob(filepath.Join(folder, "*", "data_level0.bin"))
	if err != nil || len(indexes) != 2 {
		t.Fatalf("want two indexes, got %v, %v", indexes, err)
	}
	if err := os.Truncate(indexes[0], 0); err != nil {
		t.Fatal(err)
	}
	running = server.Start(t, program, server.Options{Volume: folder})
	got := deep(t, "ready", running.URL)
	for _, want := range []string{"1 of 2 do not work", "kubectl chroma repair -n default demo"} {
		if flat := strings.Join(strings.Fields(got.Out), " "); got.Code != exit.Unhealthy || !strings.Contains(flat, want) {
			t.Errorf("want %q, got:\n%s", want, got)
		}
	}
}

// fill a new collection until the server writes its index, and return its ID.
func fill(t *testing.T, chroma *client.Client, name string) string {
	t.Helper()
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: name})
	if err != nil {
		t.Fatal(err)
	}
	records := client.Records{}
	for i := range 1500 {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{float32(i), 1})
	}
	if err := chroma.Add(t.Context(), collection.ID, records); err != nil {
		t.Fatal(err)
	}
	return collection.ID
}

// deep check of a server, which the fake API server forwards to.
func deep(t *testing.T, state, address string) fixture.Result {
	t.Helper()
	target, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	forward := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		_, r.Out.URL.Path, _ = strings.Cut(r.In.URL.Path, "/proxy")
		r.SetURL(target)
	}}
	api := fixture.Serve(t, fixture.Load(t, state)...)
	api.RealTime = true
	api.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.Contains(r.URL.Path, "/proxy/") {
			return (&world{}).fault(w, r)
		}
		forward.ServeHTTP(w, r)
		return true
	}
	return fixture.Run(t, api, "", "check", "demo", "-n", "default", "--deep", "--write=false")
}

func TestDeepCheckNeedsRunningServer(t *testing.T) {
	cases := map[string]struct {
		state string
		args  []string
		code  exit.Code
		want  string
	}{
		"NoServer": {state: "pvc-lost", args: []string{"demo"}, code: exit.Unhealthy, want: "there is no ready server"},
		"File":     {state: "ready", args: []string{"-f", "-"}, code: exit.Usage, want: "--deep needs a running server"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			api := fixture.Serve(t, fixture.Load(t, tc.state)...)
			api.Fault = (&world{}).fault
			got := fixture.Run(t, api, "", append([]string{"check", "--deep", "-n", "default"}, tc.args...)...)
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("want exit code %d and %q, got:\n%s", tc.code, tc.want, got)
			}
		})
	}
}

func TestDeepCheckOfSlowServer(t *testing.T) {
	cases := map[string]struct {
		reason string
		fault  fixture.Fault
		code   exit.Code
		want   string
	}{
		"Hangs": {
			reason: "A server that rebuilds an index answers later.", fault: fixture.Hang("/count"), code: exit.Fine, want: "may be loading or rebuilding the index",
		},
		"Stops": {reason: "A damaged index can stop the server.", fault: fixture.Break("/count"), code: exit.Unhealthy, want: "1 of 2 do not work"},
		"Forbidden": {
			reason: "A user who lacks the permission did not reach the server.", fault: fixture.Forbid("/databases"), code: exit.Fine, want: "cannot list them",
		},
		"PodForbidden": {
			reason: "A Pod that the user cannot read may be ready.",
			fault:  fixture.Forbid("/pods/demo-1"), code: exit.Fine, want: "Collections cannot read Pod demo-1",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			api := fixture.Serve(t, fixture.Load(t, "ready")...)
			api.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				answers := map[string]string{"/databases": `[{"name":"default_database"}]`, "/collections": `[{"id":"1","name":"documents"},{"id":"2","name":"images"}]`}
				if tc.fault(w, r) {
					return true
				}
				for end, answer := range answers {
					if strings.HasSuffix(r.URL.Path, end) {
						_, _ = w.Write([]byte(answer))
						return true
					}
				}
				return (&world{}).fault(w, r)
			}
			got := fixture.Run(t, api, "", "check", "demo", "-n", "default", "--deep", "--write=false", "--request-timeout", "300ms")
			if flat := strings.Join(strings.Fields(got.Out), " "); got.Code != tc.code || !strings.Contains(flat, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
		})
	}
}
