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
	authenticated   map[*clientConnection]bool
	// most authenticated connections.
	most       int
	lastClosed time.Time
	// reserved memory of large headers.
	reserved    map[*clientConnection]int64
	reservedSum int64
}

func newConnections(most int) *connections {
	return &connections{authenticated: map[*clientConnection]bool{}, reserved: map[*clientConnection]int64{}, most: most}
}

// An opened connection.
type opened struct {
	*clientConnection

	since time.Time
}

// changed is called by the server before it accepts the next connection.
func (c *connections) changed(accepted net.Conn, state http.ConnState) {
	connection, isHTTP1 := clientOf(accepted)
	if isHTTP1 {
		connection.changed(state)
	}
	if isHTTP1 && state == http.StateNew {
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
func (c *connections) add(connection *clientConnection) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.unauthenticated) == mostUnauthenticated {
		oldest := c.unauthenticated[0]
		if time.Since(oldest.since) < shortest {
			return false
		}
		c.unauthenticated = c.unauthenticated[1:]
		oldest.abort()
	}
	c.unauthenticated = append(c.unauthenticated, opened{connection, time.Now()})
	return true
}

func (c *connections) remove(connection *clientConnection) {
	c.unauthenticated = slices.DeleteFunc(c.unauthenticated, func(o opened) bool { return o.clientConnection == connection })
}

// admit a connection with a valid token, unless there are too many.
func (c *connections) admit(connection *clientConnection) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.authenticated[connection] {
		return true
	}
	if len(c.authenticated) == c.most {
		return false
	}
	c.authenticated[connection] = true
	connection.admitted.send()
	c.remove(connection)
	return true
}

// clientOf a connection that a server has accepted.
func clientOf(accepted net.Conn) (_ *clientConnection, isHTTP1 bool) {
	if connection, ok := accepted.(*http2Connection); ok {
		return connection.clientConnection, false
	}
	connection, ok := accepted.(*clientConnection)
	return connection, ok
}

type connectionKey struct{}

// remember a connection in the context of its requests.
func remember(ctx context.Context, accepted net.Conn) context.Context {
	connection, _ := clientOf(accepted)
	return context.WithValue(ctx, connectionKey{}, connection)
}

// connectionOf a request. It is nil unless a Server has read the request.
func connectionOf(request *http.Request) *clientConnection {
	connection, _ := request.Context().Value(connectionKey{}).(*clientConnection)
	return connection
}

// admitted says whether the connection of a request with a valid token can stay.
func admitted(request *http.Request) bool {
	connection := connectionOf(request)
	return connection != nil && connection.all.admit(connection)
}
