package proxy

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/token"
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
	whole := secret(t, map[string]string{"app": writer, "reader.report": reader})
	shared := secret(t, map[string]string{"shop": "{token: limited, tenant: a}"})
	for name, test := range map[string]struct {
		limited, token string
		want           bool
	}{
		"NoLimitedTokens":    {t.TempDir(), "", false},
		"NoToken":            {shared, "", false},
		"InvalidEntry":       {secret(t, map[string]string{"shop": "limited"}), "limited", false},
		"Unreadable":         {filepath.Join(t.TempDir(), "missing"), writer, false},
		"Full":               {shared, writer, true},
		"DerivedFromReader":  {shared, history.Token(reader), true},
		"Limited":            {shared, "limited", false},
		"DerivedFromLimited": {shared, history.Token("limited"), false},
	} {
		if got := NewTokens(whole, test.limited, "", func(error) {}).OpensAllNames(withToken(test.token)); got != test.want {
			t.Errorf("%s: want %t, got %t", name, test.want, got)
		}
	}
}

func TestIssuedTokensFollowTheirSecret(t *testing.T) {
	folder := t.TempDir()
	issue := func(issued ...token.Issued) {
		data := map[string]string{}
		for key, value := range token.IssuedData("jobs", issued) {
			data[key] = string(value)
		}
		mounted.Secret(t, folder, data)
	}
	shop := token.Issued{Name: "shop", Token: "one", Tenant: "acme", ReadOnly: true}
	issue(shop)
	tokens := NewTokens("", "", folder, func(err error) { t.Error(err) })
	if got, _ := tokens.current().client(withToken("one")); got != shop.Client() {
		t.Errorf("want %+v, got %+v", shop.Client(), got)
	}
	issue()
	tokens.files.last = time.Time{}
	_, isShop := tokens.current().client(withToken("one"))
	if jobs, isJobs := tokens.current().client(withToken("jobs")); isShop || !isJobs || jobs.Limited() || jobs.ReadOnly {
		t.Errorf("want only the token of the Jobs, got %+v, and the shop: %t", jobs, isShop)
	}
}
