package proxy

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestTokenGetsItsDatabase(t *testing.T) {
	for _, version := range []string{release, server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			if server.IsVecturaDB(version) {
				skip.Below(t, level.Merge)
			}
			chroma := server.Start(t, server.Require(t, version), server.Options{Volume: t.TempDir()})
			playProvisioning(&shared{T: t, direct: chroma.URL})
		})
	}
}

func playProvisioning(s *shared) {
	target, err := url.Parse(s.direct)
	if err != nil {
		s.Fatal(err)
	}
	tokens := NewTokens(secret(s, map[string]string{"full": "full"}), secret(s, map[string]string{
		"shop":    "{token: shop, tenant: acme corp, database: shop}",
		"team":    "{token: team, tenant: team}",
		"reader":  "{token: reader, tenant: quiet, database: shop, readOnly: true}",
		"blog":    "{token: blog, tenant: press, database: blog}",
		"visitor": "{token: visitor, tenant: press, database: blog, readOnly: true}",
		"late":    "{token: late, tenant: late, database: shop}",
		"wrong":   "{token: wrong, tenant: wrong, database: -shop}",
		"crowd":   "{token: crowd, tenant: crowd, database: shop}",
	}), "", func(err error) { s.Error(err) })
	listener := httptest.NewUnstartedServer(nil).Listener
	go Server{}.Serve(s.Context(), listener, New(target, Node{Tokens: tokens}))
	send := func(client string, p place, header ...string) (got answer) {
		request, _ := http.NewRequestWithContext(s.Context(), http.MethodGet, "http://"+listener.Addr().String()+p.path(), nil)
		for _, name := range append(header, "X-Chroma-Token") {
			request.Header.Set(name, client)
		}
		response, err := http.DefaultTransport.RoundTrip(request)
		if err != nil {
			return answer{Body: err.Error()}
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		return answer{Status: response.StatusCode, Body: string(body)}
	}

	var crowd sync.WaitGroup
	for range 8 {
		crowd.Go(func() {
			if got := send("crowd", place{"crowd", "shop"}); got.Status != http.StatusOK {
				s.Errorf("one of several first requests: got %d %s", got.Status, got.Body)
			}
		})
	}
	crowd.Wait()
	if got := send("wrong", place{"wrong", "-shop"}); got.Status != http.StatusBadRequest || !strings.Contains(got.Body, "refuses to create") {
		s.Errorf("a name that Chroma refuses: got %d %s", got.Status, got.Body)
	}

	type result struct {
		Status           int
		Tenant, Database bool
	}
	for _, step := range []struct {
		name, client string
		place        place
		header       []string
		want         result
	}{
		{"WholeServer", "full", own, nil, result{Status: 404}},
		{"Forbidden", "team", own, nil, result{Status: 403}},
		{"Database", "shop", own, nil, result{200, true, true}},
		{"OtherDatabaseOfTenant", "team", place{"team", "other"}, nil, result{404, true, false}},
		{"DefaultDatabaseOfTenant", "team", place{"team", "default_database"}, nil, result{200, true, true}},
		{"ReadOnly", "reader", place{"quiet", "shop"}, []string{token.HeaderRestore}, result{Status: 404}},
		{"ReaderBeforeWriter", "visitor", place{"press", "blog"}, nil, result{200, true, true}},
		{"Restore", "full", own, []string{token.HeaderRestore}, result{200, true, true}},
		{"DuringRestore", "late", place{"late", "shop"}, nil, result{Status: 404}},
	} {
		exists := func(path string) bool { return s.send(s.direct, "", "GET", path, "").Status == http.StatusOK }
		got := result{Status: send(step.client, step.place, step.header...).Status}
		got.Tenant, got.Database = exists("/api/v2/tenants/"+url.PathEscape(step.place.tenant)), exists(step.place.path())
		if diff := cmp.Diff(step.want, got); diff != "" {
			s.Errorf("%s: -want, +got:\n%s", step.name, diff)
		}
	}
}
