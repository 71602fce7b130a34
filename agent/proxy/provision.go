package proxy

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/function-chroma/function-chroma/agent/provision"
	"github.com/function-chroma/function-chroma/internal/token"
)

// provisionFor a request, and say whether it can go on. Only the request of a limited client creates anything: it
// shows that no restore keeps the clients out.
func (p handler) provisionFor(
	response http.ResponseWriter, request *http.Request, client token.Client, called call,
) (goesOn bool) {
	if !client.Limited() {
		if !client.ReadOnly && request.Header.Get(token.HeaderRestore) != "" {
			p.provisioner.Pause()
		}
		return true
	}
	scope, declared := called.scope, p.tokens.current().declared
	if !declared[scope] {
		scope.Database = ""
	}
	if !declared[scope] || called.effect == Deletes {
		return true
	}
	// After another error, the client gets the server's own answer.
	refused, isRefused := errors.AsType[*provision.RefusedError](p.provisioner.Ensure(request.Context(), scope))
	if !isRefused {
		return true
	}
	status := http.StatusServiceUnavailable
	if refused.Status < http.StatusInternalServerError {
		status = http.StatusBadRequest
	}
	Refuse(response, status, fmt.Sprintf("Chroma refuses to create %s: %s", scope, refused.Message))
	return false
}
