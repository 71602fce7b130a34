package chromaapi

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/harm"
	"github.com/function-chroma/function-chroma/internal/token"
)

func TestRestoreIsAnnouncedOnManyConnections(t *testing.T) {
	for batchSize, want := range map[int]int{1000: announceConnections, 5461: 1} {
		var mutex sync.Mutex
		connections := map[string]bool{}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mutex.Lock()
			defer mutex.Unlock()
			if r.Header.Get(token.HeaderRestore) != "" {
				connections[r.RemoteAddr] = true
			}
			fmt.Fprintf(w, `{"max_batch_size": %d}`, batchSize)
		}))
		frontends, _ := url.Parse(server.URL)
		gateway := httptest.NewServer(proxy.NewForwarder(frontends, harm.Distributed, proxy.NewTransport(&net.Dialer{}),
			func(_ http.ResponseWriter, err error) { t.Error(err) }))
		stop := New(Config{URL: gateway.URL, Restores: true, Transport: gateway.Client().Transport}).AnnounceRestore(t.Context())
		stop()
		gateway.Close()
		server.Close()
		// The first connection can be too late for its second request, and a port can be used twice.
		if len(connections) < max(1, want-4) || len(connections) > want+1 {
			t.Errorf("with batches of %d: want about %d connections, got %d", batchSize, want, len(connections))
		}
	}
}
