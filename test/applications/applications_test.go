//go:build tools

package applications

import (
	"encoding/json"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func TestPythonApplications(t *testing.T) {
	volume := t.TempDir()
	chroma := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: volume})
	createTenant(t, chroma)
	variables := protect(t, volume, chroma, "--backups=127.0.0.1:0")
	const found, harmful = "A kitten sleeps on the sofa.", "InvalidArgumentError: metadatas[0] has 6000 elements"
	// results of the steps, or a part of their error.
	results := func(write string) map[string]string {
		return map[string]string{
			"client_write": write, "langchain_write": write, "llama_write": write, "harmful_write": harmful,
			"client_search": found, "langchain_search": found, "llama_search": found,
		}
	}
	with := func(all, more map[string]string) map[string]string { maps.Copy(all, more); return all }
	limited := map[string]string{"other_tenant": "opens only"}
	for _, test := range []struct {
		name, token, database string
		want                  map[string]string
	}{
		{"Database", "shop", "shop", with(results("ok"), limited)},
		{"ReadOnlyDatabase", "search", "shop", with(results("is read-only"), limited)},
		{"ReadOnlyServer", "audit", "shop", with(results("is read-only"), map[string]string{"other_tenant": "ok"})},
		{"Tenant", "team", "wiki", with(results("ok"), limited)},
		// docs/guides/troubleshooting.md warns of the two faults of the async client. Remove each warning when Chroma fixes its fault.
		{"SeveralClients", "shop", "shop", map[string]string{
			"second_client": "shop,team", "second_async_client": "shop,shop", "async_client_without_ca": "ok",
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			steps := slices.Sorted(maps.Keys(test.want))
			slices.Reverse(steps) // Each write then comes before its search.
			command := exec.CommandContext(t.Context(), os.Getenv("PYTHON"), append([]string{"application.py"}, steps...)...)
			command.Env = slices.Concat(os.Environ(), variables, []string{"CHROMA_TOKEN=" + test.token, "CHROMA_DATABASE=" + test.database})
			command.Stderr = t.Output()
			var got map[string]string
			if output, err := command.Output(); err != nil || json.Unmarshal(output, &got) != nil {
				t.Fatalf("cannot run the application: %v: %s", err, output)
			}
			for step, want := range test.want {
				if want != "ok" && strings.Contains(got[step], want) {
					got[step] = want
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func createTenant(t *testing.T, chroma *server.Server) {
	t.Helper()
	for _, created := range [][2]string{{"/tenants", "acme"}, {"/tenants/acme/databases", "shop"}, {"/tenants/acme/databases", "wiki"}} {
		if err := client.New(chroma.URL).Call(t.Context(), http.MethodPost, created[0], map[string]string{"name": created[1]}, nil); err != nil {
			t.Fatal(err)
		}
	}
}
