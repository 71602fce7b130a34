package watch

import (
	"encoding/json"
	"net/http"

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

// tenantsForPlugin answers only a forwarded port, because not even a client with a token for the whole server can list the tenants.
func (s *sidecar) tenantsForPlugin(response http.ResponseWriter, request *http.Request) {
	if !isForwarded(request) {
		http.Error(response, "the agent lists the tenants only through a forwarded port", http.StatusForbidden)
		return
	}
	s.tenants(response, request)
}
