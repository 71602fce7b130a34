package gateway

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// longestContinue is how long the server can take to ask for a body. After that, the gateway offers it on another connection.
const longestContinue = 5 * time.Second

// An outcome of one attempt to send a request.
type outcome int

const (
	answered outcome = iota
	// notSent: the server cannot have acted on the request.
	notSent
	// unanswered: the server may have acted on it.
	unanswered
	// fatal: the server ended while it worked on this read, which may have been the cause.
	fatal
)

// An exchange is a request on its way through the gateway.
type exchange struct {
	request *http.Request
	effect  proxy.Effect
	body    buffer.Body
	arrived time.Time
	// held is how long it has waited for the server.
	held time.Duration
	// server ends when another server replaces the one to which the request was last sent.
	server context.Context //nolint:containedctx // It is a signal.
}

// repeatable says whether the server can get the request twice without harm.
func (e *exchange) repeatable() bool {
	safe := e.request.Method == http.MethodGet || e.request.Method == http.MethodHead || e.request.Method == http.MethodOptions
	return (safe || e.effect == proxy.Reads) && e.body.Whole()
}

// send a request once. A stopping server closes its idle connections, and a request can be on its way then. Once the server has asked for the
// body with 100 Continue, it finishes the request before it stops.
func (e *exchange) send(transport http.RoundTripper) (*http.Response, outcome, error) {
	connected, content := &atomic.Bool{}, &offer{body: e.body.Reader()}
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	var ctx context.Context // The response needs it, so only a failure or the end of the client's request ends it.
	ctx, content.abort = context.WithCancel(httptrace.WithClientTrace(e.request.Context(), trace))
	hasBody := e.body.Size() > 0 || !e.body.Whole()
	asks := hasBody && !e.repeatable() && (e.effect == proxy.Writes || e.effect == proxy.Reads)
	if e.repeatable() {
		defer context.AfterFunc(e.server, content.abort)()
	}
	if asks {
		patience := time.AfterFunc(time.Hour, func() { content.withdraw() })
		defer patience.Stop()
		trace.Wait100Continue = func() { patience.Reset(longestContinue) }
	}
	request := e.body.In(e.request.WithContext(ctx))
	if asks {
		request.Body, request.Header = io.NopCloser(content), request.Header.Clone()
		request.Header.Set("Expect", "100-continue")
	}
	if !e.repeatable() { // Only the gateway may decide to send it again.
		request.GetBody = nil
	}
	response, err := transport.RoundTrip(request)
	if err == nil && response.StatusCode != http.StatusBadGateway { // Only the server's agent has this status.
		return response, answered, nil
	}
	unchanged, ended := !connected.Load(), errors.Is(err, proxy.ErrEnded)
	if err == nil {
		unchanged = response.Header.Get(proxy.HeaderUnchanged) != "" && e.body.Whole()
		ended = response.Header.Get(proxy.HeaderEnded) != ""
		err = errors.Join(errNoServer, response.Body.Close())
	}
	switch {
	case asks && content.withdraw(), unchanged:
		return nil, notSent, err
	case ended:
		return nil, fatal, err
	}
	return nil, unanswered, err
}
