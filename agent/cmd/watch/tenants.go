package watch

import (
	"encoding/json"
	"net"
	"net/http"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
)

// tenants answers with all tenants, which the API of the server cannot list.
func (s *sidecar) tenants(response http.ResponseWriter, request *http.Request) {
	names, err := keeper.Tenants(request.Context(), s.Folder)
	if err != nil {
		http.Error(response, err.Error(), http.StatusConflict)
		return
	}
	if err := json.NewEncoder(response).Encode(names); err != nil {
		panic(http.ErrAbortHandler) // The client sees that the list is incomplete.
	}
}

// tenantsForPlugin answers only a forwarded port, because all Pods can reach the port of the metrics. It also checks
// the token: the sidecar of a service mesh can connect from the same address.
func (s *sidecar) tenantsForPlugin() http.Handler {
	forwarded := http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		// Other loopback addresses do not count. Istio passes on the requests of other Pods from 127.0.0.6.
		if host, _, _ := net.SplitHostPort(request.RemoteAddr); host != "127.0.0.1" && host != "::1" {
			http.Error(response, "the agent lists the tenants only through a forwarded port", http.StatusForbidden)
			return
		}
		s.tenants(response, request)
	})
	if s.tokens == nil {
		return forwarded
	}
	return proxy.ProtectNames(s.tokens, "the list of tenants", forwarded)
}
