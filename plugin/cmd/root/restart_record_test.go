package root_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// TestRestartWaitsForVersionRecord, which is still on its way right after an upgrade.
func TestRestartWaitsForVersionRecord(t *testing.T) {
	for name, tc := range map[string]struct {
		writtenAfter time.Duration
		code         exit.Code
		changes      int
	}{
		"Soon":           {5 * time.Second, exit.Fine, 1},
		"ProviderIsDown": {time.Hour, exit.Refused, 0},
	} {
		t.Run(name, func(t *testing.T) {
			server, ready := fixture.Serve(t, fixture.Load(t, "ledger-pending")...), fixture.Load(t, "ready")
			began, write := sync.OnceValue(time.Now), sync.OnceFunc(func() { server.Become(ready) })
			server.Fault = func(http.ResponseWriter, *http.Request) bool {
				if time.Since(began()) >= tc.writtenAfter {
					write()
				}
				return false
			}
			got := fixture.Run(t, server, "", "restart", "demo", "-n", "default", "--yes")
			if got.Code != tc.code || len(server.Changes()) != tc.changes || !strings.Contains(got.Err, "waiting for the version record") {
				t.Errorf("want a wait, the exit code %d and %d changes, got %v:\n%s", tc.code, tc.changes, server.Changes(), got)
			}
		})
	}
}
