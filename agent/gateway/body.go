package gateway

import (
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

// longestStall of a client in the middle of a body. Meanwhile, its part of the budget is missing for others.
const longestStall = 30 * time.Second

// endingStalls ends a request whose client sends no more of its body.
func endingStalls(next http.Handler, longest time.Duration) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.ContentLength != 0 {
			request = request.WithContext(request.Context()) // The server needs its own body afterwards.
			request.Body = timedBody{
				ReadCloser: request.Body, connection: http.NewResponseController(response), longest: longest, isStream: request.ProtoMajor == 2,
			}
		}
		next.ServeHTTP(response, request)
	})
}

// A timedBody sets a deadline for each read. Go removes it at the end of the body.
type timedBody struct {
	io.ReadCloser

	connection *http.ResponseController
	longest    time.Duration
	// isStream of HTTP/2, whose deadline also ends a body that waits for the server.
	isStream bool
}

func (b timedBody) Read(part []byte) (int, error) {
	_ = b.connection.SetReadDeadline(time.Now().Add(b.longest)) // The read fails too.
	if b.isStream {
		defer func() { _ = b.connection.SetReadDeadline(time.Time{}) }()
	}
	return b.ReadCloser.Read(part) //nolint:wrapcheck // It is the error of the client.
}

// The states of an offer.
const (
	offered int32 = iota
	accepted
	withdrawn
)

var errWithdrawn = errors.New("the server did not ask for the body")

// An offer is a body that is either read or withdrawn, never both. So a write is only sent again if none of its bytes has left.
type offer struct {
	body  io.Reader
	state atomic.Int32
	// abort the request that waits for the server to ask for the body.
	abort func()
}

func (o *offer) Read(part []byte) (int, error) {
	o.state.CompareAndSwap(offered, accepted)
	if o.state.Load() == withdrawn {
		return 0, errWithdrawn
	}
	return o.body.Read(part) //nolint:wrapcheck // It is the error of the client.
}

// withdraw the body, unless it is too late.
func (o *offer) withdraw() bool {
	if o.state.CompareAndSwap(offered, withdrawn) {
		o.abort()
	}
	return o.state.Load() == withdrawn
}
