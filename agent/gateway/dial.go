package gateway

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"
)

// A lost node neither answers nor refuses, and neither does the address of a Pod that no longer exists.
const (
	longestDial = 2 * time.Second
	// longestSilence of the server's node. Its kernel acknowledges packets, however slow the server is.
	longestSilence = 15 * time.Second
	// untilKeepAlive gives the node several packets to acknowledge within longestSilence.
	untilKeepAlive = 3 * time.Second
	// longestUnread is how long the server can take no data. A server that hangs for longer fails its liveness probe.
	longestUnread = 70 * time.Second
)

// errSilent ends a connection whose server may still run, and work on the request.
var errSilent = errors.New("the node of the server acknowledges no packets")

// A dialer connects to one Service.
type dialer struct {
	// last is the address of the last connection, as a string.
	last atomic.Value
}

func (d *dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	plain := net.Dialer{
		Timeout: longestDial, Control: limitUnread,
		KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: untilKeepAlive, Interval: untilKeepAlive},
	}
	dialed, err := plain.DialContext(ctx, network, address)
	// The lost node can also have a Pod of the cluster's DNS. A Service keeps its address for as long as it exists.
	last, known := d.last.Load().(string)
	if lookup, failed := errors.AsType[*net.DNSError](err); failed && !lookup.IsNotFound && known {
		dialed, err = plain.DialContext(ctx, network, last)
	}
	socket, connected := dialed.(*net.TCPConn)
	if !connected {
		return dialed, err //nolint:wrapcheck // The transport wraps it.
	}
	d.last.Store(socket.RemoteAddr().String())
	watched := &watchedConnection{TCPConn: socket}
	go watched.watch()
	return watched, nil
}

// A watchedConnection ends when the node of the server is silent. A short TCP_USER_TIMEOUT would also end the
// connection to a server that is too busy to read a large body.
type watchedConnection struct {
	*net.TCPConn

	silent atomic.Bool
}

func (c *watchedConnection) Read(part []byte) (int, error) {
	n, err := c.TCPConn.Read(part)
	if err != nil && c.silent.Load() {
		err = errSilent
	}
	return n, err
}

// watch the socket until it is closed.
func (c *watchedConnection) watch() {
	for range time.Tick(time.Second) {
		switch silent, err := isSilent(c); {
		case err != nil:
			return
		case silent:
			c.silent.Store(true)
			// Otherwise the kernel would deliver the rest of a write when the network returns, after the client's 502.
			_ = c.SetLinger(0)
			_ = c.Close()
		}
	}
}
