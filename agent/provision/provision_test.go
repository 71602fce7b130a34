package provision

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/token"
)

// A script answers with one status after the other. The tests of the proxy use the real servers.
type script struct {
	statuses []int
	requests []string
}

func (s *script) RoundTrip(request *http.Request) (*http.Response, error) {
	var body []byte
	if request.Body != nil {
		body, _ = io.ReadAll(request.Body)
	}
	path := strings.TrimPrefix(request.URL.EscapedPath(), "/api/v2")
	s.requests = append(s.requests, strings.TrimSpace(request.Method+" "+path+" "+string(body)))
	recorder := httptest.NewRecorder()
	recorder.WriteHeader(s.statuses[min(len(s.requests), len(s.statuses))-1])
	return recorder.Result(), nil
}

func TestOnlyWhatIsMissingIsCreated(t *testing.T) {
	const tenant, database = "GET /tenants/a%20%22b%22", "GET /tenants/a%20%22b%22/databases/shop"
	const newTenant, newDatabase = `POST /tenants {"name":"a \"b\""}`, `POST /tenants/a%20%22b%22/databases {"name":"shop"}`
	for name, tc := range map[string]struct {
		statuses []int
		want     []string
		fails    bool
	}{
		"Exists":       {[]int{200}, []string{tenant, database}, false},
		"NoDatabase":   {[]int{200, 404, 200}, []string{tenant, database, newDatabase}, false},
		"NoTenant":     {[]int{404, 200, 404, 200}, []string{tenant, newTenant, database, newDatabase}, false},
		"OtherIsFirst": {[]int{404, 409, 404, 409}, []string{tenant, newTenant, database, newDatabase}, false},
		"Doubt":        {[]int{500}, []string{tenant}, true},
		"Refused":      {[]int{404, 400}, []string{tenant, newTenant}, true},
	} {
		server := &script{statuses: tc.statuses}
		err := New(&url.URL{Scheme: "http", Host: "server"}, server).Ensure(t.Context(), token.Scope{Tenant: `a "b"`, Database: "shop"})
		if diff := cmp.Diff(tc.want, server.requests); diff != "" || (err != nil) != tc.fails {
			t.Errorf("%s: got the error %v. -want, +got:\n%s", name, err, diff)
		}
	}
}

func TestServerIsAskedAgainOnlyLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &script{statuses: []int{500, 200}}
		p := New(&url.URL{Scheme: "http", Host: "server"}, server)
		var got []int
		for _, before := range []func(){
			func() {}, func() {}, func() {},
			func() { time.Sleep(memoryTime) },
			func() { time.Sleep(memoryTime); p.Pause() },
			func() { time.Sleep(pauseTime) },
		} {
			before()
			_ = p.Ensure(t.Context(), token.Scope{Tenant: "acme"})
			got = append(got, len(server.requests))
		}
		if diff := cmp.Diff([]int{1, 2, 2, 3, 3, 4}, got); diff != "" {
			t.Errorf("requests after a failure, a success, at once, later, in a pause, and after it: -want, +got:\n%s", diff)
		}
	})
}
