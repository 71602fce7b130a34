package root_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestHibernateWaits(t *testing.T) {
	asleep := fixture.Load(t, "hibernated")
	for name, tc := range map[string]struct {
		state string
		// after is what the cluster does after the write.
		after func(*fixture.Server)
		code  exit.Code
		want  string
	}{
		"Stops":   {"ready", func(s *fixture.Server) { s.Become(asleep) }, exit.Fine, "Hibernated"},
		"Runs":    {"ready", set("Chroma", "demo", `{metadata: {generation: 100}}`), exit.TimedOut, "timed out waiting for the server to stop"},
		"Undone":  {"ready", set("Chroma", "demo", `{spec: {hibernate: false}}`), exit.Refused, "is false again"},
		"Kept":    {"pvc-terminating", set("Chroma", "demo", `{metadata: {generation: 1}}`), exit.Refused, "cannot stop the server"},
		"Stopped": {"hibernated", nil, exit.Fine, "Hibernated"},
	} {
		t.Run(name, func(t *testing.T) {
			server, written := fixture.Serve(t, fixture.Load(t, tc.state)...), false
			server.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
				if r.Method == http.MethodGet && len(server.Writes()) > 0 && strings.HasSuffix(r.URL.Path, "/chromas/demo") && !written {
					written = true
					tc.after(server)
				}
				return false
			}
			got := fixture.Run(t, server, "", strings.Fields("hibernate demo -n default --yes --wait --timeout 5s")...)
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("want exit code %d and %q, got:\n%s", tc.code, tc.want, got)
			}
			for _, request := range beyond(t, "status", beyond(t, "hibernate", server.Requests())) {
				t.Errorf("the permissions of hibernate and status do not allow %q", request)
			}
		})
	}
}

func TestHibernateWaitsAgainAfterTimeout(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	set("Chroma", "demo", `{metadata: {generation: 100}, spec: {hibernate: true}}`)(server)
	got := fixture.Run(t, server, "", strings.Fields("hibernate demo -n default --wait --timeout 5s")...)
	if got.Code != exit.TimedOut || len(server.Writes()) > 0 {
		t.Errorf("want a timeout and no write while the server runs, got:\n%s", got)
	}
}
