package proxy

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/share"
)

// The limits of HTTP/2. Chroma accepts 16 KiB of headers and 200 streams.
const (
	// largestHTTP2Headers are far below those of HTTP/1, because a few compressed bytes can fill them.
	largestHTTP2Headers = 32 << 10
	mostStreams         = 250
	// streamWindow is how much of a body can wait in memory.
	streamWindow = 64 << 10
	// mostEarlyFrames and mostEarlyBytes are what a client can send up to the end of its first headers.
	mostEarlyFrames, mostEarlyBytes = 100, 2 * largestHTTP2Headers
)

// The start of a connection. To an HTTP/1 server, it is a request and some more bytes.
const prefaceRequest, prefaceRest = "PRI * HTTP/2.0\r\n\r\n", "SM\r\n\r\n"

// The header of a frame.
const (
	frameHeaderSize                 = 9
	headersFrame, continuationFrame = 0x1, 0x9
	endsHeaders                     = 0x4
)

// useHTTP2 lets a server speak only HTTP/2. An http.Server has one limit for headers, so each version of HTTP needs its own.
func useHTTP2(server *http.Server) {
	server.Protocols.SetUnencryptedHTTP2(true) // TLS is below the clientConnection.
	server.MaxHeaderBytes = largestHTTP2Headers
	server.HTTP2 = &http.HTTP2Config{MaxConcurrentStreams: mostStreams, MaxReadFrameSize: 16 << 10, MaxReceiveBufferPerStream: streamWindow}
}

// errGaveWay ends a stream whose place another client has got.
var errGaveWay = errors.New("the request gave way to another client")

// limitingStreams of all connections. With HTTP/1, the limit of connections also limits the requests.
func limitingStreams(next http.Handler, most int) http.Handler {
	running := share.NewPool(most)
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		connection := connectionOf(request)
		if !connection.isAdmitted() { // It has only this stream, and must not take the place of a client with a token.
			next.ServeHTTP(response, request)
			return
		}
		ctx, end := context.WithCancelCause(request.Context())
		defer end(nil)
		place, taken := running.Take(connection.place.Load().Client(), func() { end(errGaveWay) })
		if !taken {
			Refuse(response, http.StatusServiceUnavailable, "This Chroma has too many requests, and your token or address has the most. "+
				"The request changed nothing. Send fewer requests at the same time.")
			return
		}
		defer place.Release()
		next.ServeHTTP(response, request.WithContext(ctx))
	})
}

// A handover is the listener of the HTTP/2 server. It gets its connections from the HTTP/1 server.
type handover struct {
	net.Listener

	next   chan net.Conn
	closed signal
}

func (h handover) Accept() (net.Conn, error) {
	select {
	case connection := <-h.next:
		return connection, nil
	case <-h.closed.done:
		return nil, net.ErrClosed
	}
}

func (h handover) Close() error { h.closed.send(); return nil }

// before a handler for HTTP/1.
func (h handover) before(next http.Handler) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.ProtoMajor != 2 {
			next.ServeHTTP(response, request)
			return
		}
		client := connectionOf(request)
		if len(request.Header) > 0 || client.isAdmitted() { // The preface has no headers, and follows no request.
			panic(http.ErrAbortHandler)
		}
		_, buffered, err := http.NewResponseController(response).Hijack()
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		read, _ := buffered.Peek(buffered.Reader.Buffered())
		select {
		case h.next <- newHTTP2Connection(client, bytes.Clone(read)):
		case <-h.closed.done:
			client.abort()
			client.all.changed(client, http.StateClosed)
		}
	})
}

// A phase of an http2Connection.
type phase int

const (
	beforeHeaders phase = iota
	awaitingToken
	trusted
)

// An http2Connection stops after the headers of its first request until the gate has found a valid token. So a client without a token
// gets one stream, and not hundreds.
type http2Connection struct {
	*clientConnection

	from  io.Reader
	phase phase
	// piece is the rest of the preface or of the current frame.
	piece         io.Reader
	frames, bytes int
}

func newHTTP2Connection(client *clientConnection, read []byte) *http2Connection {
	from := io.MultiReader(strings.NewReader(prefaceRequest), bytes.NewReader(read), client)
	preface := io.LimitReader(from, int64(len(prefaceRequest+prefaceRest)))
	return &http2Connection{clientConnection: client, from: from, piece: preface}
}

func (c *http2Connection) Read(part []byte) (int, error) {
	for c.phase != trusted {
		if n, err := c.piece.Read(part); n > 0 {
			return n, nil
		} else if err != io.EOF {
			return 0, err //nolint:wrapcheck // It is the error of the connection.
		}
		next := c.nextFrame
		if c.phase == awaitingToken {
			next = c.awaitToken
		}
		if err := next(); err != nil {
			return 0, err
		}
	}
	return c.from.Read(part) //nolint:wrapcheck // It is the error of the connection.
}

func (c *http2Connection) nextFrame() error {
	header := make([]byte, frameHeaderSize)
	if _, err := io.ReadFull(c.from, header); err != nil {
		return err //nolint:wrapcheck // It is the error of the connection.
	}
	size, kind, flags := int(header[0])<<16|int(header[1])<<8|int(header[2]), header[3], header[4]
	c.frames, c.bytes = c.frames+1, c.bytes+size
	if c.frames > mostEarlyFrames || c.bytes > mostEarlyBytes {
		return io.EOF
	}
	if (kind == headersFrame || kind == continuationFrame) && flags&endsHeaders != 0 {
		c.phase = awaitingToken
	}
	c.piece = io.MultiReader(bytes.NewReader(header), io.LimitReader(c.from, int64(size)))
	return nil
}

// awaitToken ends with an error that the server does not log.
func (c *http2Connection) awaitToken() error {
	select {
	case <-c.admitted.done:
		c.phase = trusted
		return nil
	case <-c.closed.done:
	case <-time.After(slowest):
	}
	return io.EOF
}
