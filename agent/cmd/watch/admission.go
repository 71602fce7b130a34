package watch

import (
	"net"
	"net/http"
	"strings"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/internal/report"
)

// admits says whether the server would give a caller all data. Other callers get no names, and start no work.
//
// Without tokens, only a NetworkPolicy protects the server, and it leaves the agent's port open for Prometheus. So the caller must
// have reached the Pod as a client does. With tokens, the address proves nothing: the sidecar of a service mesh can connect from loopback.
func (s *sidecar) admits(request *http.Request) bool {
	if s.tokens != nil {
		return s.tokens.OpensAllNames(request.Header)
	}
	_, isClient := proxy.ClientOf(request.Context())
	return isClient || isForwarded(request)
}

// isForwarded says whether a request came through a forwarded port. Other loopback addresses do not count, because Istio passes on
// the requests of other Pods from 127.0.0.6.
func isForwarded(request *http.Request) bool {
	host, _, _ := net.SplitHostPort(request.RemoteAddr)
	return host == "127.0.0.1" || host == "::1"
}

// onlyAdmitted callers reach a handler.
func (s *sidecar) onlyAdmitted(next http.Handler) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		switch {
		case s.admits(request):
			next.ServeHTTP(response, request)
		case s.tokens != nil:
			response.Header().Set("WWW-Authenticate", "Bearer")
			http.Error(response, "this request needs a token for the whole server", http.StatusUnauthorized)
		default:
			http.Error(response, "this request needs a forwarded port, or the port for clients", http.StatusForbidden)
		}
	})
}

// withPluginRoutes lets the port for clients of a server without tokens also answer the plugin, for users who cannot forward a port.
func (s *sidecar) withPluginRoutes(api, plugin http.Handler) http.Handler {
	if s.tokens != nil {
		return api
	}
	plugin = proxy.Authenticate(nil, http.StripPrefix(report.PrefixForClients, plugin))
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if strings.HasPrefix(request.URL.Path, report.PrefixForClients+"/") {
			plugin.ServeHTTP(response, request)
			return
		}
		api.ServeHTTP(response, request)
	})
}
