package proxy

import (
	"context"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/share"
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
// connection replaces their oldest one. The clients with a token share the other connections.
type connections struct {
	authenticated *share.Pool

	mutex           sync.Mutex
	unauthenticated []opened
	lastClosed      time.Time
	// reserved memory of large headers.
	reserved    map[*clientConnection]int64
	reservedSum int64
}

func newConnections(most int) *connections {
	return &connections{authenticated: share.NewPool(most), reserved: map[*clientConnection]int64{}}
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
	if place := connection.place.Load(); place != nil {
		switch state {
		case http.StateActive:
			place.Use(place.Client())
		case http.StateIdle:
			place.MarkIdle()
		default:
		}
	}
	if state == http.StateClosed {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		if place := connection.place.Load(); place != nil {
			place.Release()
		}
		connection.closed.send()
		c.remove(connection)
		c.lastClosed = time.Now()
	}
}

// noneFor says whether no connection has been open for some time.
func (c *connections) noneFor(duration time.Duration) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.authenticated.Taken() == 0 && len(c.unauthenticated) == 0 && time.Since(c.lastClosed) > duration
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

// admit a connection for a request of a client with a valid token. If all connections are taken, another one may give way.
func (c *connections) admit(connection *clientConnection, client string) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if place := connection.place.Load(); place != nil {
		return place.Use(client)
	}
	if connection.closed.isSent() { // A stream of HTTP/2 can outlast its connection, and nothing would release the place.
		return false
	}
	place, taken := c.authenticated.Take(client, connection.abort)
	if taken {
		connection.place.Store(place)
		connection.admitted.send()
		c.remove(connection)
	}
	return taken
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
func admitted(request *http.Request, client string) bool {
	connection := connectionOf(request)
	return connection != nil && connection.all.admit(connection, client)
}
