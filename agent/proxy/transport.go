package proxy

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/harm"
	"github.com/function-chroma/function-chroma/internal/token"
)

// ErrLeft says that a client disconnected before it had sent its request.
var ErrLeft = errors.New("the client disconnected")

var errNotConnected = errors.New("cannot connect to the server")

// statusLeft is the status in the log when a client disconnects before the response. nginx uses the same.
const statusLeft = 499

// NewForwarder to a server. It removes some headers, refuses harmful bodies, and answers a failed request with a function.
func NewForwarder(
	server *url.URL, kind harm.Server, transport http.RoundTripper, failed func(http.ResponseWriter, error), without ...string,
) *httputil.ReverseProxy {
	// With a key for idempotency, http.Transport would send a write again after a lost connection. Chroma does not read the key.
	without = slices.Concat(without, []string{"Upgrade", "Connection", "Idempotency-Key", "X-Idempotency-Key"})
	return &httputil.ReverseProxy{
		Rewrite: func(request *httputil.ProxyRequest) {
			request.SetURL(server)
			request.Out.URL.RawQuery = request.In.URL.RawQuery // Go drops what it cannot parse. Only Chroma reads the query.
			for _, header := range without {
				request.Out.Header.Del(header)
			}
			// A restore announces itself on new connections, so that it reaches each frontend behind a gateway.
			request.Out.Close = request.In.Close && request.In.Header.Get(token.HeaderRestore) != ""
			if request.Out.Body != nil {
				guarded := kind.Guard(OperationOf(request.In), request.Out.Body)
				request.Out.Body = &clientBody{Reader: guarded, Closer: request.Out.Body}
			}
		},
		Transport:  transport,
		BufferPool: &buffers{},
		ErrorHandler: func(response http.ResponseWriter, request *http.Request, err error) {
			const unknownEffect = " If this was a write, check whether it took effect."
			switch harmful, isHarmful := errors.AsType[harm.Error](err); {
			case isHarmful:
				Refuse(response, http.StatusBadRequest, harmful.Error())
			case errors.Is(context.Cause(request.Context()), errGaveWay):
				Refuse(response, http.StatusBadGateway,
					"This Chroma had too many requests, and has ended this one, because your token or address had the most."+unknownEffect)
			case request.Context().Err() != nil, errors.Is(err, ErrLeft): // A client that has only stalled still reads this.
				Refuse(response, statusLeft, "The client stopped sending, or closed its connection, before the answer was ready."+unknownEffect)
			default:
				failed(response, err)
			}
		},
	}
}

// A Dialer opens connections, like net.Dialer.
type Dialer interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
}

// NewTransport to the server. It never uses a proxy from the environment, and leaves compression to the client. After Expect: 100-continue,
// it reads the body only when the server asks for it. So the sender knows that a stopping server has not got a write.
func NewTransport(dialer Dialer) *http.Transport {
	transport := &http.Transport{MaxIdleConnsPerHost: 256, DisableCompression: true, ExpectContinueTimeout: time.Minute}
	transport.WriteBufferSize = 16 << 10 // A search with 768 dimensions then takes one system call.
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		return newServerConnection(dialer.DialContext(ctx, network, address))
	}
	// TLS must be inside the serverConnection: it writes when it is closed, and that write would wait for the close.
	transport.DialTLSContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		dialed, err := dialer.DialContext(ctx, network, address)
		if err != nil {
			return newServerConnection(nil, err)
		}
		return newServerConnection(handshake(ctx, dialed, address, transport))
	}
	return transport
}

// handshake with the TLSClientConfig and the TLSHandshakeTimeout of a transport.
func handshake(ctx context.Context, dialed net.Conn, address string, of *http.Transport) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, of.TLSHandshakeTimeout)
	defer cancel()
	config := of.TLSClientConfig.Clone()
	config.ServerName, _, _ = net.SplitHostPort(address)
	secured := tls.Client(dialed, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = dialed.Close()
		return nil, fmt.Errorf("TLS: %w", err)
	}
	return secured, nil
}

func newServerConnection(dialed net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNotConnected, err)
	}
	return &serverConnection{Conn: dialed, closed: newSignal()}, nil
}

// A serverConnection reports a failed write only after the response was read. Chroma answers a request that is too large, and closes the
// connection before it has read everything. http.Transport would often drop this answer.
type serverConnection struct {
	net.Conn

	closed signal
	// watched says that NoticingEnds has a request on the connection. awaitsAnswer is true from its write until the first bytes of the server.
	watched, awaitsAnswer, endedAfterReading atomic.Bool
}

func (c *serverConnection) Read(part []byte) (int, error) {
	n, err := c.Conn.Read(part)
	if n > 0 {
		c.watched.Store(false)
	}
	if c.awaitsAnswer.Swap(false) && n == 0 && errors.Is(err, io.EOF) {
		c.endedAfterReading.Store(hasReadAll(c.Conn, c.closed.done))
	}
	return n, err //nolint:wrapcheck // It is the error of the connection.
}

func (c *serverConnection) Write(part []byte) (int, error) {
	c.awaitsAnswer.Store(c.watched.Load())
	n, err := c.Conn.Write(part)
	if err != nil {
		<-c.closed.done
	}
	return n, err
}

func (c *serverConnection) Close() error {
	c.closed.send()
	return c.Conn.Close() //nolint:wrapcheck // It is the error of the connection.
}

// A clientBody marks its errors as those of the client, and stays at its end. http.Transport reads once more after the last byte. By then,
// the response can have closed the body, and that error would interrupt the response.
type clientBody struct {
	io.Reader
	io.Closer

	ended bool
}

func (b *clientBody) Read(part []byte) (int, error) {
	if b.ended {
		return 0, io.EOF
	}
	n, err := b.Reader.Read(part)
	b.ended = errors.Is(err, io.EOF)
	if err != nil && !b.ended {
		err = errors.Join(ErrLeft, err)
	}
	return n, err
}

// buffers for copying responses.
type buffers struct{ sync.Pool }

func (b *buffers) Get() []byte {
	if buffer, ok := b.Pool.Get().([]byte); ok {
		return buffer
	}
	return make([]byte, 32<<10)
}

func (b *buffers) Put(buffer []byte) { b.Pool.Put(buffer) } //nolint:staticcheck // A slice header is small.
