package proxy

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/function-chroma/function-chroma/agent/proxy/share"
)

// A clientListener accepts clientConnections. It does TLS itself, because the limits need the plain text.
type clientListener struct {
	net.Listener

	// secure is nil without TLS.
	secure *tls.Config
	all    *connections
}

func (l clientListener) Accept() (net.Conn, error) {
	raw, err := l.Listener.Accept()
	if err != nil {
		return nil, err //nolint:wrapcheck // The server looks at its type.
	}
	c := &clientConnection{Conn: raw, raw: raw, all: l.all, admitted: newSignal(), closed: newSignal()}
	c.handshake = func() error { return nil }
	if l.secure != nil {
		secured := tls.Server(raw, l.secure)
		c.Conn, c.handshake = secured, sync.OnceValue(func() error { return greet(secured) })
	}
	c.readsHeaders.Store(true)
	return c, nil
}

// greet a client, and report a failure as http.Server does.
func greet(secured *tls.Conn) error {
	err := secured.Handshake() //nolint:noctx // The connection has a deadline.
	if plain, found := errors.AsType[tls.RecordHeaderError](err); found && plain.Conn != nil {
		_, _ = io.WriteString(plain.Conn, "HTTP/1.0 400 Bad Request\r\nContent-Type: application/json\r\n\r\n"+string(errorBody(http.StatusBadRequest,
			"Client sent an HTTP request to an HTTPS server. Set ssl to true in your client.")))
	}
	if err != nil {
		log.Printf("http: TLS handshake error from %s: %v", secured.RemoteAddr(), err)
		_ = secured.NetConn().Close()
	}
	return err //nolint:wrapcheck // It is the error of the connection.
}

// A clientConnection counts the memory of headers while the server reads them. Only afterwards can the gate look for a token.
type clientConnection struct {
	net.Conn

	// raw is below TLS, and so closes at once.
	raw       net.Conn
	handshake func() error
	all       *connections
	// admitted is sent by the first valid token.
	admitted, closed signal
	// place is nil until the first valid token.
	place        atomic.Pointer[share.Place]
	readsHeaders atomic.Bool
	// headerCost of the current request, in bytes of memory.
	headerCost atomic.Int64
}

func (c *clientConnection) Read(part []byte) (int, error) {
	if err := c.handshake(); err != nil {
		return 0, err
	}
	n, err := c.Conn.Read(part)
	if c.readsHeaders.Load() {
		cost := c.headerCost.Add(int64(n*costOfByte + bytes.Count(part[:n], []byte{'\n'})*costOfLine))
		if cost > freeHeaderCost && !c.all.reserve(c, cost-freeHeaderCost) {
			c.abort()
			return 0, net.ErrClosed
		}
	}
	return n, err //nolint:wrapcheck // It is the error of the connection.
}

// changed state of HTTP/1.
func (c *clientConnection) changed(state http.ConnState) {
	c.readsHeaders.Store(state == http.StateNew || state == http.StateIdle)
	if state != http.StateActive && c.headerCost.Swap(0) > freeHeaderCost {
		c.all.reserve(c, 0)
	}
}

// abort the connection without waiting for the client.
func (c *clientConnection) abort() {
	c.closed.send()
	_ = c.raw.Close()
}

func (c *clientConnection) Close() error {
	c.closed.send()
	return c.Conn.Close() //nolint:wrapcheck // It is the error of the connection.
}

// CloseWrite lets a client read a refusal while it still sends.
func (c *clientConnection) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

func (c *clientConnection) isAdmitted() bool { return c.admitted.isSent() }

// shouldClose says whether the connection should end after its answer, to leave room for other clients. Unlike the closing of an idle
// connection, that cannot meet a request on its way.
func (c *clientConnection) shouldClose() bool {
	place := c.place.Load()
	return place != nil && place.ShouldClose()
}

// A signal can be sent several times.
type signal struct {
	done <-chan struct{}
	send func()
}

func newSignal() signal {
	done := make(chan struct{})
	return signal{done: done, send: sync.OnceFunc(func() { close(done) })}
}

func (s signal) isSent() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}
