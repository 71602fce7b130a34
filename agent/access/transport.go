package access

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
)

// errLeft says that a client disconnected before it had sent its request.
var errLeft = errors.New("the client disconnected")

// newTransport to the server. It never uses a proxy from the environment, and leaves compression to the client.
func newTransport() *http.Transport {
	return &http.Transport{DialContext: dial, MaxIdleConnsPerHost: 256, DisableCompression: true}
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	dialed, err := (&net.Dialer{}).DialContext(ctx, network, address)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to the server: %w", err)
	}
	closed := make(chan struct{})
	return serverConnection{Conn: dialed, closed: closed, markClosed: sync.OnceFunc(func() { close(closed) })}, nil
}

// A serverConnection reports a failed write only after the response was read. Chroma answers a request that is too large, and closes the
// connection before it has read everything. http.Transport would often drop this answer.
type serverConnection struct {
	net.Conn

	closed     <-chan struct{}
	markClosed func()
}

func (c serverConnection) Write(part []byte) (int, error) {
	n, err := c.Conn.Write(part)
	if err != nil {
		<-c.closed
	}
	return n, err
}

func (c serverConnection) Close() error {
	c.markClosed()
	return c.Conn.Close() //nolint:wrapcheck // It is the error of the connection.
}

// A clientBody marks its errors as those of the client, and stays at its end. http.Transport reads once more after the last byte. By then,
// the response can have closed the body, and that error would interrupt the response.
type clientBody struct {
	io.ReadCloser

	ended bool
}

func (b *clientBody) Read(part []byte) (int, error) {
	if b.ended {
		return 0, io.EOF
	}
	n, err := b.ReadCloser.Read(part)
	if b.ended = errors.Is(err, io.EOF); err != nil && !b.ended {
		err = errors.Join(errLeft, err)
	}
	return n, err
}
