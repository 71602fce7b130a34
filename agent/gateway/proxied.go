package gateway

import (
	"net/http"
	"sync/atomic"

	"github.com/function-chroma/function-chroma/agent/proxy"
)

// noticingProxy learns from each heartbeat whether the server has the proxy.
type noticingProxy struct {
	next     http.RoundTripper
	hasProxy *atomic.Bool
}

func (n noticingProxy) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := n.next.RoundTrip(request)
	if err == nil {
		n.hasProxy.Store(response.Header.Get(proxy.HeaderProxy) != "")
	}
	return response, err //nolint:wrapcheck // The caller looks at it.
}

// unlessProxied looks for a crash only on connections to Chroma itself. A proxy that stops gracefully can close a
// connection whose request it has just read, and that looks like a crash.
type unlessProxied struct {
	plain, noticing http.RoundTripper
	hasProxy        *atomic.Bool
}

//nolint:wrapcheck // The caller looks at the error.
func (u unlessProxied) RoundTrip(request *http.Request) (*http.Response, error) {
	if u.hasProxy.Load() {
		return u.plain.RoundTrip(request)
	}
	return u.noticing.RoundTrip(request)
}
