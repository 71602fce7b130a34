package agent

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A runningGateway has its addresses and its process ID.
type runningGateway struct {
	clients, status, hibernated string
	process                     int
}

func startGateway(t testing.TB, chroma string, flags ...string) runningGateway {
	t.Helper()
	g := runningGateway{clients: server.FreeAddress(t), status: server.FreeAddress(t), hibernated: server.FreeAddress(t)}
	g.process = background(t,
		append([]string{"gateway", "--server=" + chroma, "--proxy=" + g.clients, "--address=" + g.status, "--hibernated=" + g.hibernated}, flags...)...)
	return g
}

// await the status 200 with a text.
func (g runningGateway) await(t testing.TB, path, text string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+g.status+path, nil)
		if response, err := http.DefaultClient.Do(request); err == nil {
			body, _ := io.ReadAll(response.Body)
			response.Body.Close()
			if response.StatusCode == http.StatusOK && strings.Contains(string(body), text) {
				return
			}
		}
	}
	t.Fatalf("timed out waiting for %q at %s", text, path)
}

// TestGatewayOfHibernatedChroma lets one gateway find another instead of the server, as the Service does.
func TestGatewayOfHibernatedChroma(t *testing.T) {
	other := startGateway(t, "http://"+server.FreeAddress(t))
	front := startGateway(t, "http://"+other.hibernated, "--hold-timeout=1h")
	front.await(t, "/ready", "")
	_, err := client.New("http://" + front.clients).Collections(t.Context())
	refused, _ := errors.AsType[*client.Error](err)
	if refused == nil {
		t.Fatalf("want a refusal, got %v", err)
	}
	if diff := cmp.Diff([]any{http.StatusServiceUnavailable, true}, []any{refused.Status, strings.Contains(refused.Error(), "hibernated")}); diff != "" {
		t.Errorf("%v: -want, +got:\n%s", err, diff)
	}
}
