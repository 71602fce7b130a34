package gateway

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/proxy/cors"
	"github.com/function-chroma/function-chroma/agent/proxy/share"
)

// Why a request gets no answer from the server.
var (
	errTimeout    = errors.New("the request has waited for too long")
	errAway       = fmt.Errorf("%w: the server is away", errTimeout)
	errBusy       = fmt.Errorf("%w: the server is busy", errTimeout)
	errComponent  = fmt.Errorf("%w: a component is away", errTimeout)
	errFull       = errors.New("the gateway holds too much")
	errTooMany    = fmt.Errorf("%w: too many requests", errFull)
	errTooLarge   = fmt.Errorf("%w: too many bytes", errFull)
	errNotHeld    = errors.New("a request without a token is not held")
	errUnanswered = errors.New("the server did not answer")
	errLostWrite  = errors.New("the server did not answer a write")
)

const (
	// mostUnanswered attempts of one request. It may break each connection, for example by ending the server's agent.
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
	origins     *cors.Origins
	// requests that are held, with a token and without one.
	requests, anonymous *share.Pool
	// bytes of all bodies in memory.
	bytes buffer.Budget
	// sending lets a request run until the first line of its response.
	sending *share.Queue
	metrics metrics
}

func (h *holder) RoundTrip(request *http.Request) (response *http.Response, err error) {
	content, err := h.bytes.Read(request) // Go notices that a client has left only after its body was read.
	defer h.bytes.Release(content)
	if err != nil {
		return nil, err
	}
	e := &exchange{request: request, effect: proxy.EffectOf(request), body: content, arrived: time.Now()}
	if e.effect == proxy.Deletes && content.Whole() {
		response, err = h.delete(e)
	} else {
		response, err = h.deliver(e)
	}
	h.metrics.observe(e.held, err)
	return response, err
}

// deliver a request as soon as the server is there.
func (h *holder) deliver(e *exchange) (*http.Response, error) {
	for lost, hasHung := 0, false; ; time.Sleep(untilNextAttempt) {
		client, _ := proxy.ClientOf(e.request.Context())
		turn := h.sending.Join(client)
		if err := h.hold(e, turn); err != nil {
			turn.End()
			return nil, err
		}
		e.server = h.server.current() //nolint:fatcontext // It is replaced, not nested.
		response, result, err := e.send(h.transport)
		turn.End()
		switch {
		case result == answered && h.distributed && lacksComponent(e, response):
			_ = response.Body.Close()
			if err := h.await(e, untilComponentAttempt); err != nil {
				return nil, err
			}
			continue
		case result == answered && h.distributed && !hasHung && isHungRead(e, response):
			_ = response.Body.Close()
			hasHung, e.arrived = true, time.Now() // The log may still be away, so the request gets a new holdTimeout.
			continue
		case result == answered:
			return response, nil
		case e.request.Context().Err() != nil, errors.Is(err, proxy.ErrLeft):
			return nil, errors.Join(proxy.ErrLeft, err) // The error can say that the body is harmful.
		}
		h.server.markAway()
		if result == unanswered {
			lost++
		}
		switch {
		case result == fatal:
			return nil, proxy.ErrEnded
		case lost > 0 && e.effect != proxy.Reads && !e.repeatable():
			return nil, errors.Join(errLostWrite, err)
		case lost > 0 && !e.repeatable(), lost == mostUnanswered:
			return nil, errUnanswered
		case time.Since(e.arrived) > h.timeout:
			return nil, errAway
		}
	}
}

// hold a request until the server is there, and its turn has come.
func (h *holder) hold(e *exchange, turn *share.Turn) error {
	if h.server.away() == nil {
		select {
		case <-turn.Started():
			return nil
		default:
		}
	}
	if !e.body.Whole() && h.server.away() != nil {
		return errTooLarge
	}
	ctx, release, err := h.takePlace(e)
	if err != nil {
		return err
	}
	defer release()
	for timeout := time.After(h.timeout - time.Since(e.arrived)); ctx.Err() == nil; {
		back, started, late := h.server.away(), turn.Started(), errBusy
		if back != nil {
			started, late = nil, errAway
		}
		select {
		case <-started:
			if h.server.away() == nil && ctx.Err() == nil {
				return nil
			}
		case <-back:
		case <-timeout:
			return late
		case <-ctx.Done():
		}
	}
	return whyReleased(ctx)
}

// takePlace among the held requests. The context ends if the client leaves, or if the request must give way.
func (h *holder) takePlace(e *exchange) (_ context.Context, release func(), _ error) {
	client, authenticated := proxy.ClientOf(e.request.Context())
	isPreflight, pool := cors.IsPreflight(e.request), h.requests
	switch {
	case isPreflight && h.origins.Allowed(e.request):
		return nil, nil, errNotHeld // Origins.Complete turns this error into 200, and the request that follows is held.
	case authenticated:
	case isPreflight, h.server.away() == nil: // A heartbeat says at once that the server is away, but not that others keep it busy.
		pool = h.anonymous
	default:
		return nil, nil, errNotHeld
	}
	ctx, end := context.WithCancelCause(e.request.Context())
	place, taken := pool.Take(client, func() { end(errTooMany) })
	if !taken {
		end(nil)
		return nil, nil, errTooMany
	}
	began := time.Now()
	return ctx, func() {
		place.Release()
		end(nil)
		e.held += time.Since(began)
	}, nil
}

func whyReleased(ctx context.Context) error {
	if errors.Is(context.Cause(ctx), errTooMany) {
		return errTooMany
	}
	return proxy.ErrLeft
}
