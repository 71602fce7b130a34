package proxy

import (
	_ "embed"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// release of Chroma that the function runs by default.
const release = "1.5.9"

//go:embed client.js
var script string

// TestJavaScriptClient connects Chroma's own client with a token and TLS to a real server.
func TestJavaScriptClient(t *testing.T) {
	skip.Below(t, level.Merge)
	chroma := server.Start(t, server.Require(t, release), server.Options{Volume: t.TempDir()})
	modules, err := server.JavaScriptClient(t.Context())
	if errors.Is(err, server.ErrUnavailable) {
		skip.CannotRunf(t, "%v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	certificate := certificate(t)
	tokens := secret(t, map[string]string{"app": writer, "reader.report": reader})
	_, port, _ := net.SplitHostPort(serveWith(t, chroma.URL, tokens, certificate))
	use := func(token string) (results map[string]string) {
		command := exec.CommandContext(t.Context(), "node", "-e", script, port, token)
		command.Dir = modules
		command.Env = append(os.Environ(), "NODE_EXTRA_CA_CERTS="+filepath.Join(certificate, "tls.crt"))
		output, err := command.Output()
		if err != nil || json.Unmarshal(output, &results) != nil {
			t.Fatalf("cannot run the client: %v: %s", err, output)
		}
		return results
	}
	const unauthorized, forbidden = "ChromaAuthError", "ChromaForbiddenError"
	nobody := map[string]string{"create": unauthorized, "open": unauthorized, "add": "TypeError", "query": "TypeError"}
	steps := []struct {
		name, token string
		want        map[string]string
	}{
		{"Right", writer, map[string]string{"create": "ok", "open": "ok", "add": "ok", "query": "a"}},
		{"ReadOnly", reader, map[string]string{"create": forbidden, "open": "ok", "add": forbidden, "query": "a"}},
		{"Wrong", "wrong", nobody},
		{"Old", writer, nobody},
		{"New", "new", map[string]string{"create": "ChromaUniqueError", "open": "ok", "add": "ok", "query": "a"}},
	}
	for _, step := range steps {
		t.Run(step.name, func(t *testing.T) {
			if step.name == "Old" {
				if err := os.WriteFile(filepath.Join(tokens, "app"), []byte("new"), 0o600); err != nil {
					t.Fatal(err)
				}
				time.Sleep(2 * outdated)
			}
			if diff := cmp.Diff(step.want, use(step.token)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// certificate for 127.0.0.1, in a folder like that of a Secret.
func certificate(t testing.TB) string {
	t.Helper()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	return mounted.Certificate(t, server.TLS.Certificates[0])
}

// TestRoutes fails when a new version of a server has other routes. A new route counts as a change until it is in the table.
func TestRoutes(t *testing.T) {
	tables := map[string]string{release: routes}
	for _, wheel := range server.Wheels() {
		tables[wheel.Version] = routes + addedRoutes
	}
	if version, _, _ := server.Requested(); version != "" {
		tables = map[string]string{version: routes + addedRoutes}
	}
	for version, table := range tables {
		t.Run(version, func(t *testing.T) {
			if server.IsVecturaDB(version) {
				skip.Below(t, level.Merge)
			}
			compareRoutes(t, version, table)
		})
	}
}

func compareRoutes(t *testing.T, version, table string) {
	t.Helper()
	chroma := server.Start(t, server.RequireOrRequested(t, version), server.Options{Volume: t.TempDir()})
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, chroma.URL+"/openapi.json", nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var document struct {
		Paths map[string]map[string]struct{ OperationID string }
	}
	if err := json.NewDecoder(response.Body).Decode(&document); err != nil {
		t.Fatal(err)
	}
	want, got := map[string]string{}, map[string]string{}
	for path, methods := range document.Paths {
		for method, operation := range methods {
			want[strings.ToUpper(method)+" "+path] = operation.OperationID
		}
	}
	for _, route := range parseRoutes(table) {
		got[route.method+" "+strings.Join(route.segments, "/")] = route.name
	}
	if requested, _, _ := server.Requested(); requested != "" { // A new release can lack routes of the table.
		maps.DeleteFunc(got, func(route, _ string) bool { return want[route] == "" })
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-server, +table:\n%s", diff)
	}
}
