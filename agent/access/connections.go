package access

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	// mostUnauthenticated are the connections on which no client has sent a valid token yet. Each can take 0.3 MB of the 256 MB that the agent has.
	mostUnauthenticated = 400
	// mostAuthenticated are the other connections, unless a Server has another limit.
	mostAuthenticated = 1000
	// shortest is how long a client has at least to send its token.
	shortest = 500 * time.Millisecond
)

// The connections of the proxy are limited, because the agent has little memory. Slow clients without a token cannot keep others out: a new
// connection replaces their oldest one.
type connections struct {
	mutex           sync.Mutex
	unauthenticated []opened
	authenticated   map[net.Conn]bool
	// most authenticated connections.
	most       int
	lastClosed time.Time
}

// An opened connection.
type opened struct {
	net.Conn

	since time.Time
}

// changed is called by the server before it accepts the next connection.
func (c *connections) changed(connection net.Conn, state http.ConnState) {
	if state == http.StateNew {
		for !c.add(connection) {
			time.Sleep(shortest / 10)
		}
	}
	if state == http.StateClosed {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		delete(c.authenticated, connection)
		c.remove(connection)
		c.lastClosed = time.Now()
	}
}

// noneFor says whether no connection has been open for some time.
func (c *connections) noneFor(duration time.Duration) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return len(c.authenticated)+len(c.unauthenticated) == 0 && time.Since(c.lastClosed) > duration
}

// add an unauthenticated connection. It must wait if the oldest one had too little time.
func (c *connections) add(connection net.Conn) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.unauthenticated) == mostUnauthenticated {
		oldest := c.unauthenticated[0]
		if time.Since(oldest.since) < shortest {
			return false
		}
		c.unauthenticated = c.unauthenticated[1:]
		go oldest.Close() // With TLS, it can take seconds.
	}
	c.unauthenticated = append(c.unauthenticated, opened{connection, time.Now()})
	return true
}

func (c *connections) remove(connection net.Conn) {
	c.unauthenticated = slices.DeleteFunc(c.unauthenticated, func(o opened) bool { return o.Conn == connection })
}

// admit a connection with a valid token, unless there are too many.
func (c *connections) admit(connection net.Conn) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.authenticated[connection] {
		return true
	}
	if len(c.authenticated) == c.most {
		return false
	}
	c.authenticated[connection] = true
	c.remove(connection)
	return true
}

type admission struct{}

// remember a connection in the context of its requests.
func (c *connections) remember(ctx context.Context, connection net.Conn) context.Context {
	return context.WithValue(ctx, admission{}, func() bool { return c.admit(connection) })
}

// admitted says whether the connection of a request with a valid token can stay.
func admitted(request *http.Request) bool {
	admit, ok := request.Context().Value(admission{}).(func() bool)
	return ok && admit()
}
