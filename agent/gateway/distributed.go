package gateway

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// untilComponentAttempt is the time between two attempts while a component behind the frontend restarts.
const untilComponentAttempt = 250 * time.Millisecond

// longestAnswer of a frontend, whose own limit for a component is a minute. If a Pod of the log is killed, the requests that wait
// for it never get an answer, and Chroma's Python client has no timeout.
const longestAnswer = 90 * time.Second

// lacksComponent says whether the frontend could not reach a component, and the request can be sent again. It leaves
// the body of the response readable.
func lacksComponent(e *exchange, response *http.Response) bool {
	if response.StatusCode != http.StatusInternalServerError && response.StatusCode != http.StatusServiceUnavailable {
		return false
	}
	var answer struct {
		Message string `json:"message"`
	}
	_, authenticated := proxy.ClientOf(e.request.Context())
	if !e.body.Whole() || !authenticated || json.Unmarshal(buffer.PeekError(response), &answer) != nil {
		return false
	}
	if e.repeatable() {
		return response.StatusCode == http.StatusServiceUnavailable || isUnconnected(answer.Message)
	}
	return appendsOnce(proxy.OperationOf(e.request)) && isUnconnected(answer.Message)
}

// isHungRead says whether the frontend has given up on a query service, which it reports with the status 400. A read hangs there if
// the log stops while it runs. Chroma says the same about a read that is too slow, so it gets only one more attempt.
func isHungRead(e *exchange, response *http.Response) bool {
	return response.StatusCode == http.StatusBadRequest && e.repeatable() && bytes.Contains(buffer.PeekError(response), []byte("TimeoutExpired"))
}

// appendsOnce says whether the only change of an operation to records is one call to the log, as its last step.
func appendsOnce(operation string) bool {
	return slices.Contains([]string{"collection_add", "collection_update", "collection_upsert", "collection_delete"}, operation)
}

// isUnconnected says whether an error comes before the frontend has sent anything to a component. The first is that of
// an empty MemberList, the second that of a connection that was never opened. After any other error of the log, such as
// a connection that broke, the write may be stored.
func isUnconnected(message string) bool {
	// An error that the log has sent would be inside these quotes, with its own quotes escaped.
	return strings.Contains(message, "No client found for node") || strings.Contains(message, `, message: "tcp connect error`)
}

// await holds a request until its next attempt.
func (h *holder) await(e *exchange, pause time.Duration) error {
	if time.Since(e.arrived)+pause > h.timeout {
		return errComponent
	}
	ctx, release, err := h.takePlace(e)
	if err != nil {
		return err
	}
	defer release()
	select {
	case <-time.After(pause):
		return nil
	case <-ctx.Done():
		return whyReleased(ctx)
	}
}
