package root_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// tenantsAgent returns the address of an agent that knows two tenants.
func tenantsAgent(t *testing.T, of *fixture.Server) string {
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/volume" {
			_ = json.NewEncoder(w).Encode(of.Agent)
			return
		}
		fmt.Fprint(w, `["default_tenant","acme"]`)
	}))
	t.Cleanup(agent.Close)
	return agent.Listener.Addr().String()
}

// clusterWith has the Chroma demo, whose server is a shelf.
func clusterWith(t *testing.T, source shelf) *fixture.Server {
	server := fixture.Serve(t, fixture.Load(t, "tokens")...)
	server.AgentAddress, server.Chroma = tenantsAgent(t, server), func(string) string { return strings.TrimPrefix(source.url, "http://") }
	return server
}

func TestCopyKnowsTenants(t *testing.T) {
	skip.Below(t, level.Merge)
	from, to, data := newShelf(t), newShelf(t), dataset.Generate(1, 10, dataset.Abilities{})
	if err := data.Load(t.Context(), from.Client); err != nil {
		t.Fatal(err)
	}
	server := clusterWith(t, from)
	run := func(flags string) fixture.Result {
		return fixture.Run(t, server, "", strings.Fields("copy -n default demo "+to.url+" "+flags)...)
	}
	typed := "kubectl chroma copy demo " + to.url + " --delete --kubeconfig=/dev/null --namespace=default '--rename-key=$a=b' --server=" + server.URL
	endsWith(t, run("--delete -y --token s3cret --rename-key $a=b"), exit.Usage, `in other tenants, like "acme"`,
		typed+" --all-tenants\n", typed+" --yes --tenant=default_tenant\n")
	endsWith(t, run("--dry-run"), exit.Usage, `like "acme"`)
	endsWith(t, run("--database wiki"), exit.Usage, `like "acme"`)
	if written, err := to.Client.Collections(t.Context()); len(written) > 0 || err != nil {
		t.Errorf("want no write before a choice, got %v, %v", written, err)
	}
	from.put(t, "only-here", map[string]string{"a": "Emma"})
	endsWith(t, run("--collection only-here --dry-run"), exit.Fine, "Compared 1 record")
	if err := from.Client.Call(t.Context(), http.MethodDelete, "/tenants/default_tenant/databases/default_database/collections/only-here", nil, nil); err != nil {
		t.Fatal(err)
	}
	endsWith(t, run("--tenant default_tenant"), exit.Fine, "The copy is verified.")
	endsWith(t, run("--tenant default_tenant --dry-run -o yaml"), exit.Fine, "allTenants: false", "tenantsLeftOut:\n- acme")
	endsWith(t, run("--all-tenants --database wiki"), exit.Fine, "1 record in 1 collection of the tenant acme.\n")
	endsWith(t, run("--all-tenants"), exit.Fine, "The source has no other tenants.")
	got, err := dataset.Read(t.Context(), to.Client, data.Tenants()...)
	if diff := dataset.Diff(data, got); err != nil || diff != "" {
		t.Errorf("%v: -want, +got:\n%s", err, diff)
	}
	server.AgentAddress = ""
	endsWith(t, run(""), exit.Fine, "name them with --tenant. The plugin cannot list the tenants", "verified, but only for the tenant default_tenant.")
	endsWith(t, run("--all-tenants"), exit.Error, "You can also name each tenant with --tenant")
}

func TestCopyNeedsNoChoiceForWhatItCannotLeaveOut(t *testing.T) {
	skip.Below(t, level.Merge)
	from, to := newShelf(t), newShelf(t)
	from.put(t, "books", map[string]string{"a": "Emma"})
	for _, created := range [][2]string{{"/tenants", "acme"}, {"/tenants/acme/databases", "empty"}} {
		must(t, from.Client.Call(t.Context(), http.MethodPost, created[0], map[string]string{"name": created[1]}, nil))
	}
	wantVerified := func(name string, server *fixture.Server, flags ...string) {
		t.Helper()
		got := fixture.Run(t, server, "", append([]string{"copy", "-n", "default", "demo", to.url}, flags...)...)
		if got.Code != exit.Fine || !strings.HasSuffix(got.Out, "The copy is verified.\n") || strings.Contains(got.Out, "-tenant") {
			t.Errorf("%s: want a verified copy without advice, got:\n%s", name, got)
		}
	}
	wantVerified("an empty tenant", clusterWith(t, from))

	must(t, dataset.Data{{Tenant: "acme", Database: "shop", Name: "toys"}: {Space: "l2"}}.Load(t.Context(), from.Client))
	target, err := url.Parse(from.url)
	must(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	guarded := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/tenants":
			w.WriteHeader(http.StatusUnauthorized)
		case strings.Contains(r.URL.Path, "/tenants/acme"):
			w.WriteHeader(http.StatusForbidden)
		default:
			forward.ServeHTTP(w, r)
		}
	}))
	defer guarded.Close()
	server := clusterWith(t, shelf{url: guarded.URL})
	server.Add(fixture.Secret("app", map[string]string{"CHROMA_TOKEN": "limited"}))
	wantVerified("a limited token and a list from Postgres", server, "--source-token-secret=app")
	server.AgentAddress = guarded.Listener.Addr().String()
	wantVerified("a limited token and no list", server, "--source-token-secret=app")
}

func reportDamage(server *fixture.Server, reason string, collections ...string) {
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		condition := map[string]any{"type": "DataIntact", "status": "False", "reason": reason}
		_ = unstructured.SetNestedSlice(u.Object, []any{condition}, "status", "conditions")
		_ = unstructured.SetNestedStringSlice(u.Object, collections, "status", "volume", "collections")
	})
}

func TestCopyOfDamagedSourceOnlyAdds(t *testing.T) {
	skip.Below(t, level.Merge)
	from, to := newShelf(t), newShelf(t)
	source := map[string]string{"a": "Emma", "b": "Dune"}
	from.put(t, "books", source)
	for report, suspect := range map[string]bool{
		"IndexDamaged books": true, "IndexDamaged other": false, "IndexDamaged other …": true,
		"DatabaseDamaged": true, "DataMissing": true, "ServerStalled other": true, "LogIncomplete books": false,
	} {
		t.Run(report, func(t *testing.T) {
			server, words := clusterWith(t, from), strings.Fields(report)
			reportDamage(server, words[0], words[1:]...)
			to.put(t, "books", map[string]string{"a": "good", "c": "last"})
			got := fixture.Run(t, server, "", "copy", "-n", "default", "demo", to.url, "--delete", "--yes")
			if !suspect {
				endsWith(t, got, exit.Fine, "The copy is verified.")
				to.has(t, "books", source)
				return
			}
			endsWith(t, got, exit.Unhealthy, "suspect: its condition DataIntact reports "+words[0], "The copy is not verified.")
			to.has(t, "books", map[string]string{"a": "good", "b": "Dune", "c": "last"})
		})
	}
}

func TestCopyAsksAboutLengths(t *testing.T) {
	skip.Below(t, level.Merge)
	from, to := newShelf(t), newShelf(t)
	for side, records := range map[shelf]map[string]dataset.Record{
		from: {"longer": {Vector: []float32{6, 8}}, "turned": {Vector: []float32{8, 6}}, "text": {Vector: []float32{3, 4}, Document: new("a")}},
		to:   {"longer": {Vector: []float32{3, 4}}, "turned": {Vector: []float32{3, 4}}, "text": {Vector: []float32{3, 4}}},
	} {
		data := dataset.Data{dataset.Default("docs"): {Space: "cosine", Records: records}}
		if err := data.Load(t.Context(), side.Client); err != nil {
			t.Fatal(err)
		}
	}
	got := fixture.Run(t, clusterWith(t, from), "", "copy", from.url, to.url)
	endsWith(t, got, exit.Usage, "1 vector would change only in length", "overwrite 3 records?")
}

func TestCopyWarnsBeforeIndexesAreLoaded(t *testing.T) {
	skip.Below(t, level.Merge)
	from, to, data := newShelf(t), newShelf(t), dataset.Data{}
	for i := range 60 {
		data[dataset.Default(fmt.Sprint("user-", i))] = dataset.Collection{Space: "l2"}
	}
	if err := data.Load(t.Context(), from.Client); err != nil {
		t.Fatal(err)
	}
	server := clusterWith(t, from)
	server.Edit("Pod", "demo-1", func(u *unstructured.Unstructured) {
		containers, _, _ := unstructured.NestedSlice(u.Object, "spec", "containers")
		containers[0].(map[string]any)["resources"] = map[string]any{"limits": map[string]any{"memory": "1Gi"}}
		_ = unstructured.SetNestedSlice(u.Object, containers, "spec", "containers")
	})
	for name, tc := range map[string]struct {
		source  string
		indexes int64
		want    string
	}{
		"URL":          {from.url, 0, "about 267 MiB for 60 collections, without their vectors. Check"},
		"FewOfURL":     {from.url + " --collection user-1", 0, ""},
		"BelowLimit":   {"demo", 500e6, ""},
		"NearTheLimit": {"demo --collection user-1", 900e6, "about 954 MiB. Its limit is 1.0 GiB."},
	} {
		server.Agent.IndexMemory = tc.indexes
		got := fixture.Run(t, server, "", strings.Fields("copy -n default --dry-run "+tc.source+" "+to.url)...)
		first, _, _ := strings.Cut(got.Err, "\n")
		if got.Code != exit.Fine || !strings.Contains(first, tc.want) || strings.HasPrefix(first, "warning") != (tc.want != "") {
			t.Errorf("%s: want a first line with %q, got exit code %d and %s", name, tc.want, got.Code, got.Err)
		}
	}
}
