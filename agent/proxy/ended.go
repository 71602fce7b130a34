package proxy

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// ErrEnded says that the server had read all of a request for records when it closed the connection. A server that
// stops gracefully answers such a request. So the server has crashed or was killed, and the request may be the cause.
var ErrEnded = errors.New("the server ended while it worked on the request")

// NoticingEnds adds ErrEnded to the errors of a transport from NewTransport. It watches only the reads of records:
// other reads cannot end a server, and writes are never repeated.
func NoticingEnds(transport http.RoundTripper) http.RoundTripper { return endNoticer{transport} }

type endNoticer struct{ next http.RoundTripper }

func (n endNoticer) RoundTrip(request *http.Request) (*http.Response, error) {
	if called := callIn(request); called.reach != reachRecords || called.effect != Reads {
		return n.next.RoundTrip(request) //nolint:wrapcheck // The caller looks at it.
	}
	var mutex sync.Mutex
	var used []*serverConnection // http.Transport can try a GET on several connections.
	trace := &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		mutex.Lock()
		defer mutex.Unlock()
		if connection, ok := got.Conn.(*serverConnection); ok {
			connection.watched.Store(true)
			used = append(used, connection)
		}
	}}
	response, err := n.next.RoundTrip(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	mutex.Lock()
	defer mutex.Unlock()
	if err != nil && slices.ContainsFunc(used, func(c *serverConnection) bool { return c.endedAfterReading.Load() }) {
		err = errors.Join(ErrEnded, err)
	}
	return response, err
}

// longestReset is how long after the end of a connection its reset can come. Chroma first ends its own direction, and
// then closes the socket.
const longestReset = time.Second

// hasReadAll says whether the server has read all bytes of a connection that it has ended. Otherwise its kernel sends a
// reset. That happens to a request that is on its way while a stopping server closes its idle connections.
func hasReadAll(connection net.Conn, closed <-chan struct{}) bool {
	withSocket, ok := connection.(syscall.Conn)
	if !ok {
		return false
	}
	socket, err := withSocket.SyscallConn()
	if err != nil {
		return false
	}
	for deadline := time.Now().Add(longestReset); ; {
		isLate, events := time.Now().After(deadline), []unix.PollFd{{}}
		if err := socket.Control(func(descriptor uintptr) {
			events[0].Fd = int32(descriptor) //nolint:gosec // A descriptor is small.
			_, _ = unix.Poll(events, 0)      // After an error, there are no events.
		}); err != nil || events[0].Revents != 0 {
			return false
		}
		if isLate {
			return true
		}
		select {
		case <-closed:
			return false
		case <-time.After(longestReset / 100):
		}
	}
}
