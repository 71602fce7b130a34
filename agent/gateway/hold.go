package gateway

import (
	"errors"
	"net/http"
	"time"

	"github.com/function-chroma/function-chroma/agent/access"
	"github.com/function-chroma/function-chroma/internal/intake"
)

// Why a request gets no answer from the server.
var (
	errTimeout    = errors.New("the server was away for too long")
	errFull       = errors.New("the gateway holds too much")
	errAnonymous  = errors.New("a request without a token is not held")
	errUnanswered = errors.New("the server did not answer")
	errLostWrite  = errors.New("the server did not answer a write")
)

const (
	// mostUnanswered attempts of one request. It may be the request that makes the server crash.
	mostUnanswered = 3
	// untilNextAttempt keeps a request from spinning if the server answers only probes.
	untilNextAttempt = 50 * time.Millisecond
)

// A holder sends requests to the server, and holds them while it is away.
type holder struct {
	transport http.RoundTripper
	server    *presence
	timeout   time.Duration
	// distributed says that the server is a frontend, with components behind it.
	distributed bool
	collections intake.Collections
	// requests that are held, and the bytes of all bodies in memory.
	requests, bytes budget
	// sending has an element for each request that waits for the first line of its response.
	sending chan struct{}
	metrics metrics
}

func (h *holder) RoundTrip(request *http.Request) (response *http.Response, err error) {
	content, err := readBody(request, &h.bytes)
	defer h.bytes.give(content.taken)
	if err != nil {
		return nil, err
	}
	e := &exchange{request: request, effect: access.EffectOf(request), body: content, arrived: time.Now()}
	switch {
	case e.effect == access.Deletes && content.rest == nil:
		response, err = h.delete(e)
	case h.distributed:
		response, err = h.deliverChecked(e)
	default:
		response, err = h.deliver(e)
	}
	h.metrics.observe(e.held, err)
	return response, err
}

// deliver a request as soon as the server is there.
func (h *holder) deliver(e *exchange) (*http.Response, error) {
	for lost := 0; ; time.Sleep(untilNextAttempt) {
		if err := h.hold(e); err != nil {
			return nil, err
		}
		e.server = h.server.current() //nolint:fatcontext // It is replaced, not nested.
		response, result, err := e.send(h.transport)
		<-h.sending
		switch {
		case result == answered && h.distributed && lacksComponent(e, response):
			_ = response.Body.Close()
			if err := h.await(e, untilComponentAttempt); err != nil {
				return nil, err
			}
			continue
		case result == answered:
			return response, nil
		case e.request.Context().Err() != nil, errors.Is(err, access.ErrLeft):
			return nil, errors.Join(access.ErrLeft, err) // The error can say that the body is harmful.
		}
		h.server.markAway()
		if result == unanswered {
			lost++
		}
		switch {
		case lost > 0 && e.effect != access.Reads && !e.repeatable():
			return nil, errors.Join(errLostWrite, err)
		case lost > 0 && !e.repeatable(), lost == mostUnanswered:
			return nil, errUnanswered
		case time.Since(e.arrived) > h.timeout:
			return nil, errTimeout
		}
	}
}

// hold a request while the server is away or has enough to do. Without an error, the request has an element in sending.
func (h *holder) hold(e *exchange) error {
	ctx := e.request.Context()
	if h.server.away() == nil {
		select {
		case h.sending <- struct{}{}:
			return nil
		default:
		}
	}
	switch {
	case access.Anonymous(ctx):
		return errAnonymous
	case e.body.rest != nil && h.server.away() != nil, !h.requests.take(1):
		return errFull
	}
	defer h.requests.give(1)
	defer func(began time.Time) { e.held += time.Since(began) }(time.Now())
	for timeout := time.After(h.timeout - time.Since(e.arrived)); ctx.Err() == nil; {
		back, turn := h.server.away(), h.sending
		if back != nil {
			turn = nil
		}
		select {
		case turn <- struct{}{}:
			if h.server.away() == nil && ctx.Err() == nil {
				return nil
			}
			<-h.sending
		case <-back:
		case <-timeout:
			return errTimeout
		case <-ctx.Done():
		}
	}
	return access.ErrLeft
}
