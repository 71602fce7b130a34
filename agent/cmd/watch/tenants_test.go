package watch

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func TestTenantsNeedForwardedPortAndToken(t *testing.T) {
	const limited, forwarded = "fedcba9876543210fedcba9876543210", "127.0.0.1:1"
	folder, wholeTokens, limitedTokens := t.TempDir(), t.TempDir(), t.TempDir()
	must(t, os.WriteFile(filepath.Join(wholeTokens, "app"), []byte(token), 0o600),
		os.WriteFile(filepath.Join(limitedTokens, "shop"), []byte(`{"token":"`+limited+`","tenant":"acme"}`), 0o600))
	tokens := proxy.NewTokens(wholeTokens, limitedTokens, "", func(err error) { t.Error(err) })
	running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	must(t, client.New(running.URL).Call(t.Context(), http.MethodPost, "/tenants", map[string]string{"name": "acme"}, nil))
	for name, tc := range map[string]struct {
		tokens      *proxy.Tokens
		from, token string
		status      int
	}{
		"Open":           {nil, forwarded, "", http.StatusOK},
		"IPv6":           {nil, "[::1]:1", "", http.StatusOK},
		"OtherPod":       {nil, "192.0.2.1:1", "", http.StatusForbidden},
		"Mesh":           {nil, "127.0.0.6:1", "", http.StatusForbidden},
		"Token":          {tokens, forwarded, history.Token(token), http.StatusOK},
		"NoToken":        {tokens, forwarded, "", http.StatusUnauthorized},
		"Limited":        {tokens, forwarded, limited, http.StatusUnauthorized},
		"DerivedLimited": {tokens, forwarded, history.Token(limited), http.StatusUnauthorized},
	} {
		t.Run(name, func(t *testing.T) {
			request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, report.PathTenants, nil)
			request.RemoteAddr = tc.from
			request.Header.Set(v1alpha1.TokenHeader, tc.token)
			response := httptest.NewRecorder()
			s := sidecarWith(Watch{Folder: folder})
			s.tokens = tc.tokens
			s.forPlugin().ServeHTTP(response, request)
			allowed := tc.status == http.StatusOK
			if response.Code != tc.status || strings.Contains(response.Body.String(), "acme") != allowed {
				t.Fatalf("want status %d, got %d: %s", tc.status, response.Code, response.Body)
			}
			if !allowed {
				return
			}
			var got []string
			must(t, json.Unmarshal(response.Body.Bytes(), &got))
			slices.Sort(got)
			if diff := cmp.Diff([]string{"acme", "default_tenant"}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
