package gateway

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/function-chroma/function-chroma/agent/proxy"
)

// largestDescription of a collection that the gateway reads.
const largestDescription = 1 << 20

// A target is what the path of a deletion names at one time.
type target struct {
	// known is false if the server did not say.
	known bool
	// id is empty if nothing has the name.
	id string
}

// delete a collection or a database. The request has no body, so 100 Continue cannot show whether the server got it. Its target shows it
// instead: if the next server has the same ID under the name, the deletion had no effect.
func (h *holder) delete(e *exchange) (*http.Response, error) {
	before, err := h.targetOf(e, e.request.URL)
	if err != nil {
		return nil, err
	}
	for range mostUnanswered {
		response, err := h.deliver(e)
		// A silent server can return, and would then look like the next one.
		if !errors.Is(err, errLostWrite) || errors.Is(err, errSilent) || !before.known {
			return response, err
		}
		switch after, err := h.targetOf(e, e.request.URL); {
		case err != nil, !after.known:
			return nil, errLostWrite
		case after == before && e.server.Err() != nil:
		case after == before, before.id == "", h.renamed(e, before.id): // The same server may still be deleting, or another client has interfered.
			return nil, errLostWrite
		default:
			return deleted(e.request), nil
		}
	}
	return nil, errUnanswered
}

// renamed says whether a collection may exist under another name. A database cannot be renamed.
func (h *holder) renamed(deletion *exchange, id string) bool {
	const segmentsOfDatabase = 6
	if strings.Count(deletion.request.URL.EscapedPath(), "/") == segmentsOfDatabase {
		return false
	}
	found, err := h.targetOf(deletion, deletion.request.URL.JoinPath("..", "by-id", url.PathEscape(id)))
	return err != nil || found != target{known: true}
}

// targetOf a deletion at an address, read with the client's own token.
func (h *holder) targetOf(deletion *exchange, address *url.URL) (target, error) {
	get := &exchange{request: deletion.request.WithContext(deletion.request.Context()), effect: proxy.Reads, arrived: deletion.arrived}
	get.request.Method, get.request.URL = http.MethodGet, address
	response, err := h.deliver(get)
	deletion.held += get.held
	if errors.Is(err, errUnanswered) {
		return target{}, nil // A damaged collection may still be deleted.
	}
	if err != nil {
		return target{}, err
	}
	defer response.Body.Close()
	var found struct {
		ID string `json:"id"`
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, largestDescription))
	if err != nil || json.Unmarshal(text, &found) != nil {
		return target{}, nil //nolint:nilerr // The deletion is then sent only once.
	}
	return target{known: response.StatusCode == http.StatusOK && found.ID != "" || response.StatusCode == http.StatusNotFound, id: found.ID}, nil
}

// deleted is Chroma's answer to a deletion.
func deleted(request *http.Request) *http.Response {
	const text = "{}"
	return &http.Response{
		StatusCode: http.StatusOK, Request: request, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(strings.NewReader(text)), ContentLength: int64(len(text)),
	}
}
