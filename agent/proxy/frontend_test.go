package proxy_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

// TestFrontendOwners has a frontend that, like the real one, checks the tenant of a collection only on some routes.
func TestFrontendOwners(t *testing.T) {
	const own, foreign, unknown, failing = "a", "b", "c", "d"
	id := func(letter string) string { return "00000000-0000-4000-8000-" + strings.Repeat(letter, 12) }
	frontend := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		switch _, asked, isLookup := strings.Cut(request.URL.Path, "/by-id/"); {
		case !isLookup:
		case asked == id(unknown):
			response.WriteHeader(http.StatusNotFound)
		case asked == id(failing):
			response.WriteHeader(http.StatusInternalServerError)
		default:
			tenant := map[string]string{id(own): "acme", id(foreign): "other"}[asked]
			fmt.Fprintf(response, `{"id": %q, "tenant": %q, "database": "shop"}`, asked, tenant)
		}
	}))
	defer frontend.Close()
	whole, limited := t.TempDir(), t.TempDir()
	mounted.Secret(t, whole, map[string]string{"admin": "admin"})
	mounted.Secret(t, limited, map[string]string{"shop": "{token: shop, tenant: acme}"})
	tokens := proxy.NewTokens(whole, limited, "", func(err error) { t.Error(err) })
	handler := proxy.NewForFrontend(&url.URL{Scheme: "http", Host: frontend.Listener.Addr().String()}, tokens, func() int { return 0 })
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go proxy.Server{}.Serve(t.Context(), listener, handler)
	got := map[string]int{}
	for _, collection := range []string{own, foreign, unknown, failing} {
		address := "http://" + listener.Addr().String() + "/api/v2/tenants/acme/databases/shop/collections/" + id(collection) + "/fork_count"
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
		request.Header.Set("X-Chroma-Token", "shop")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		got[collection] = response.StatusCode
	}
	if diff := cmp.Diff(map[string]int{own: 200, foreign: 404, unknown: 404, failing: 503}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
