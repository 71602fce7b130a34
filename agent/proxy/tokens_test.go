package proxy

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

func withToken(token string) http.Header { return http.Header{"X-Chroma-Token": {token}} }

func TestTokensFollowTheSecrets(t *testing.T) {
	whole, limited := t.TempDir(), t.TempDir()
	mounted.Secret(t, whole, map[string]string{"app": "one"})
	mounted.Secret(t, limited, nil)
	var logged []string
	tokens := NewTokens(whole, limited, "", func(err error) { logged = append(logged, err.Error()) })
	for _, step := range []struct {
		name   string
		change func()
		want   string
	}{
		{"Start", func() {}, "the whole server"},
		{"InBoth", func() { mounted.Secret(t, limited, map[string]string{"shop": "{token: one, tenant: a}"}) }, `tenant "a"`},
		{"LimitedUnreadable", func() {
			os.Remove(filepath.Join(limited, "..data"))
			os.Symlink("gone", filepath.Join(limited, "..data"))
		}, `tenant "a"`},
		{"Mistyped", func() { mounted.Secret(t, limited, map[string]string{"shop": "{token: one, tenant: a, db: b}"}) }, "nothing"},
		{"OtherSecretChanges", func() { mounted.Secret(t, whole, map[string]string{"app": "two"}) }, "nothing"},
		{"Corrected", func() { mounted.Secret(t, limited, map[string]string{"shop": "{token: one, tenant: a, database: b}"}) }, `tenant "a", database "b"`},
		{"Revoked", func() { mounted.Secret(t, limited, nil) }, "nothing"},
		{"LimitedAgain", func() { mounted.Secret(t, limited, map[string]string{"shop": "{token: one, tenant: a}"}) }, `tenant "a"`},
		{"InBothAgain", func() { mounted.Secret(t, whole, map[string]string{"copy": "one"}) }, `tenant "a"`},
		{"LimitedEntryDisappearsFirst", func() { mounted.Secret(t, limited, nil) }, "nothing"},
		{"AnotherChange", func() { mounted.Secret(t, whole, map[string]string{"copy": "one", "app": "two"}) }, "nothing"},
		{"MinutesLater", func() { tokens.current().delayed[hashOf("one")] = time.Now().Add(-time.Second) }, "the whole server"},
	} {
		step.change()
		tokens.files.last = time.Time{}
		got := "nothing"
		if client, found := tokens.current().client(withToken("one")); found {
			got = client.Scope.String()
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s: the token opens: -want, +got:\n%s", step.name, diff)
		}
	}
	want := []string{
		"cannot accept the token of app: the client shop has the same token",
		"cannot accept the token of shop: the value has an unknown field: use only token, tenant, database and readOnly",
		"cannot accept the token of copy: the client shop has the same token",
	}
	if diff := cmp.Diff(want, logged); diff != "" {
		t.Errorf("each problem is logged once: -want, +got:\n%s", diff)
	}
}

func TestNamesNeedATokenForTheWholeServer(t *testing.T) {
	type want struct {
		Hidden  bool
		History int
	}
	whole := secret(t, map[string]string{"app": writer, "reader.report": reader})
	shared := secret(t, map[string]string{"shop": "{token: limited, tenant: a}"})
	for name, test := range map[string]struct {
		limited, token string
		want           want
	}{
		"NoLimitedTokens":    {t.TempDir(), "", want{false, 401}},
		"NoToken":            {shared, "", want{true, 401}},
		"OnlyInvalidEntries": {secret(t, map[string]string{"shop": "limited"}), "", want{true, 401}},
		"Unreadable":         {filepath.Join(t.TempDir(), "missing"), writer, want{true, 401}},
		"Full":               {shared, writer, want{false, 200}},
		"DerivedFromReader":  {shared, history.Token(reader), want{false, 200}},
		"Limited":            {shared, "limited", want{true, 401}},
		"DerivedFromLimited": {shared, history.Token("limited"), want{true, 401}},
	} {
		tokens, response := NewTokens(whole, test.limited, "", func(error) {}), httptest.NewRecorder()
		request := &http.Request{Header: withToken(test.token)}
		ProtectNames(tokens, "the history", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).ServeHTTP(response, request)
		if diff := cmp.Diff(test.want, want{tokens.HidesNames(request.Header), response.Code}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
