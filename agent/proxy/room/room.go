// Package room repeats a write that the brake has refused, after the agent has given up history for it.
//
// Only the brake's triggers know whether a write fits beside the concurrent ones. A refusal writes nothing, so the
// proxy lets the server try first, and no history is given up on a guess.
package room

import (
	"context"
	"net/http"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
)

const (
	// The limits of the bodies in memory. 1,000 vectors of 1,536 dimensions have 8 MiB in Base64, and 30 MiB as numbers.
	mostBytes, largestBody = 48 << 20, 32 << 20
	// mostAttempts of one write. Concurrent writes can take the room that was made for it.
	mostAttempts = 8
	// longestWait for room, from the first refusal on.
	longestWait = 15 * time.Second
)

// A Maker of room on the volume.
type Maker interface {
	// MayRefuse says whether the volume can have a brake.
	MayRefuse() bool
	// MakeRoom says whether the budget suffices afterwards.
	MakeRoom(ctx context.Context, demand brake.Demand) bool
}

// A Transport keeps the body of each addition in memory while the volume has a brake. A body that does not fit there is
// sent only once.
type Transport struct {
	next   http.RoundTripper
	adds   func(*http.Request) bool
	maker  Maker
	memory buffer.Budget
}

// NewTransport for the requests that a function selects.
func NewTransport(next http.RoundTripper, adds func(*http.Request) bool, maker Maker) *Transport {
	return &Transport{
		next: next, adds: adds, maker: maker, memory: buffer.Budget{Most: buffer.Scaled(mostBytes), Largest: largestBody},
	}
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.ContentLength > largestBody || !t.adds(request) || !t.maker.MayRefuse() {
		return t.next.RoundTrip(request) //nolint:wrapcheck // The caller looks at it.
	}
	body, err := t.memory.Read(request)
	defer t.memory.Release(body)
	if err != nil {
		return nil, err
	}
	if request.Header.Get("Expect") != "" { // The client has its 100 Continue already.
		request = request.Clone(request.Context())
		request.Header.Del("Expect")
	}
	response, err := t.next.RoundTrip(body.In(request))
	if err != nil || !body.Whole() || !isRefusal(response) {
		return response, err //nolint:wrapcheck // The caller looks at it.
	}
	return t.repeat(request, body, response)
}

// repeat a refused write while there is room for it. Otherwise the client gets the last refusal.
func (t *Transport) repeat(request *http.Request, body buffer.Body, response *http.Response) (*http.Response, error) {
	demand, err := brake.DemandOf(body.Reader())
	if err != nil {
		return response, nil //nolint:nilerr // The refusal is the answer.
	}
	waiting, stop := context.WithTimeout(request.Context(), longestWait)
	defer stop()
	for attempt := 1; attempt < mostAttempts && t.maker.MakeRoom(waiting, demand); attempt++ {
		_ = response.Body.Close()
		if response, err = t.next.RoundTrip(body.In(request)); err != nil || !isRefusal(response) {
			break
		}
	}
	return response, err //nolint:wrapcheck // The caller looks at it.
}

// isRefusal by the brake. Other errors can quote the request, but only the brake's has the status 500 and its text.
func isRefusal(response *http.Response) bool {
	return response.StatusCode == http.StatusInternalServerError && brake.IsRefusal(buffer.PeekError(response))
}
