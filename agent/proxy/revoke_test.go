package proxy

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

func TestRevokedTokenStaysRefused(t *testing.T) {
	type result struct{ AtOnce, Later, OtherToken, History bool } // True: the request is refused.
	revoked, accepted := result{AtOnce: true, Later: true, History: true}, result{AtOnce: true}
	for from, want := range map[string]result{
		"127.0.0.1:4000": revoked, "[::1]:4000": revoked, "[::ffff:127.0.0.1]:4000": revoked,
		"10.1.2.3:4000": accepted, "127.0.0.6:4000": accepted,
	} {
		folder := t.TempDir()
		mounted.Secret(t, folder, map[string]string{"other": "two"}) // The token has not arrived yet.
		tokens := NewTokens(folder, "", "", func(err error) { t.Error(err) })
		next := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) })
		send := func(to http.Handler, header http.Header) (isRefused bool) {
			request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/v2/auth/identity", nil)
			request.Header, request.RemoteAddr = header, from
			response := httptest.NewRecorder()
			to.ServeHTTP(response, request)
			return response.Code == http.StatusUnauthorized || response.Code == http.StatusGone
		}
		gate, revoking := Authenticate(tokens, next), withToken("one")
		revoking.Set(token.HeaderRevoke, "true")
		got := result{AtOnce: send(gate, revoking)}

		mounted.Secret(t, folder, map[string]string{"app": "one", "other": "two"})
		tokens.files.last = time.Time{}
		got.Later, got.OtherToken = send(gate, withToken("one")), send(gate, withToken("two"))
		got.History = !tokens.OpensAllNames(withToken(history.Token("one")))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("from %s: -want, +got:\n%s", from, diff)
		}
	}
}
