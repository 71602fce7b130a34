package proxy

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

// countsOf the clients, as a scrape with a token gets them.
func countsOf(t *testing.T, metrics http.Handler, token string) (series []string) {
	t.Helper()
	request, response := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil), httptest.NewRecorder()
	request.Header.Set(authorization, "Bearer "+token)
	metrics.ServeHTTP(response, request)
	for line := range strings.Lines(response.Body.String()) {
		if rest, found := strings.CutPrefix(line, "chroma_client_requests_total"); found {
			series = append(series, strings.TrimSpace(rest))
		}
	}
	return series
}

func TestNamesOfClientsNeedAToken(t *testing.T) {
	whole, limited := t.TempDir(), t.TempDir()
	mounted.Secret(t, whole, map[string]string{"app": "one"})
	mounted.Secret(t, limited, map[string]string{"acme": "{token: two, tenant: acme}", "initech": "{token: three, tenant: initech}"})
	tokens, metrics := NewTokens(whole, limited, "", nil), NewRequestMetrics()
	proxy := Authenticate(tokens, http.NotFoundHandler(), metrics.Observe)
	for _, sent := range [][2]string{{"one", "add"}, {"one", "query"}, {"two", "add"}, {"three", "add"}, {"wrong", "query"}} {
		path := "/api/v2/tenants/acme/databases/shop/collections/c1/" + sent[1]
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, nil)
		request.Header = withToken(sent[0])
		proxy.ServeHTTP(httptest.NewRecorder(), request)
	}
	const none, reads, writes = `{client="(none)",kind="read"} 1`, `{client="app",kind="read"} 1`, `{client="app",kind="write"} 1`
	masked := []string{`{client="(limited)",kind="write"} 2`, none, `{client="(whole)",kind="read"} 1`, `{client="(whole)",kind="write"} 1`}
	named := []string{none, `{client="acme",kind="write"} 1`, reads, writes, `{client="initech",kind="write"} 1`}
	for token, want := range map[string][]string{"": masked, "two": masked, "one": named, history.Token("one"): named} {
		if diff := cmp.Diff(want, countsOf(t, metrics.Handler(tokens), token)); diff != "" {
			t.Errorf("with the token %q: -want, +got:\n%s", token, diff)
		}
	}
}

func TestSeriesOfClientsAreBounded(t *testing.T) {
	metrics := NewRequestMetrics()
	for i := range mostCountedClients {
		metrics.Observe(Request{Client: fmt.Sprint("tenant-", i), Limited: true})
	}
	for i := range 2 * (mostCountedClients + 5) {
		metrics.Observe(Request{Client: fmt.Sprintf("app-%03d", i%(mostCountedClients+5))})
	}
	want := []string{`{client="(other)",kind="write"} 10`}
	for i := range mostCountedClients {
		want = append(want, fmt.Sprintf(`{client="app-%03d",kind="write"} 2`, i), fmt.Sprintf(`{client="tenant-%d",kind="write"} 1`, i))
	}
	slices.Sort(want)
	tokens := NewTokens(secret(t, map[string]string{"app": "one"}), "", "", nil)
	if diff := cmp.Diff(want, countsOf(t, metrics.Handler(tokens), "one")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
