package gateway

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

// A budget limits the sum of what requests take.
type budget struct {
	most int64
	used atomic.Int64
}

func (b *budget) take(amount int64) bool {
	for {
		used := b.used.Load()
		if used+amount > b.most {
			return false
		}
		if b.used.CompareAndSwap(used, used+amount) {
			return true
		}
	}
}

func (b *budget) give(amount int64) { b.used.Add(-amount) }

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

// largestPart of a body. A client that announces a large body and stalls takes only what it has sent.
const largestPart = 64 << 10

// A body of a request, in memory. Go notices that a client has left only after its body was read.
type body struct {
	parts [][]byte
	// size of the parts, and what they take of the budget.
	size, taken int64
	// rest did not fit into the budget. Nil: the parts are the whole body.
	rest io.Reader
}

// readBody as far as it fits. The caller gives back what it has taken, also after an error.
func readBody(request *http.Request, memory *budget) (read body, err error) {
	for request.Body != nil && read.size != request.ContentLength {
		size := min(largestPart, max(4<<10, read.size)) // Most bodies are small.
		if request.ContentLength > 0 {
			size = min(largestPart, request.ContentLength-read.size)
		}
		if read.size >= largestBody || !memory.take(size) {
			read.rest = request.Body
			break
		}
		read.taken += size
		part := make([]byte, size)
		n, err := fill(part, request.Body)
		read.parts, read.size = append(read.parts, part[:n]), read.size+int64(n)
		if err == io.EOF { //nolint:errorlint // The error of a client that disconnects can wrap io.EOF.
			break
		}
		if err != nil {
			return read, err
		}
	}
	return read, nil
}

// fill a part. Unlike io.ReadFull, it does not confuse the end of a body with a connection that ended too early.
func fill(part []byte, from io.Reader) (filled int, err error) {
	for filled < len(part) && err == nil {
		var n int
		n, err = from.Read(part[filled:])
		filled += n
	}
	return filled, err //nolint:wrapcheck // The caller compares it.
}

// reader of the body from its start. For one part, it is a type that http.Transport sends together with the headers.
func (b body) reader() io.Reader {
	readers := make([]io.Reader, 0, len(b.parts)+1)
	for _, part := range b.parts {
		readers = append(readers, bytes.NewReader(part))
	}
	if b.rest != nil {
		readers = append(readers, b.rest)
	}
	if len(readers) == 1 {
		return readers[0]
	}
	return io.MultiReader(readers...)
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
