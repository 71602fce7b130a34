package access

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// A pipeListener accepts connections in memory, so that a test can use the fake clock of synctest.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if connection, open := <-l; open {
		return connection, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error { close(l); return nil }
func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

func (l pipeListener) dial(request string) net.Conn {
	client, server := net.Pipe()
	l <- server
	io.WriteString(client, request)
	return client
}

// TestManyConnections lets a client connect after many others. The proxy refuses its request, and so needs no server.
func TestManyConnections(t *testing.T) {
	const add = "POST " + collection + "/add HTTP/1.1\r\nHost: a\r\n"
	type want struct {
		Status int
		// Quick: the client waited less than 3 seconds.
		Quick bool
		// Others are the open connections of others.
		Others int64
	}
	for name, test := range map[string]struct {
		others  int
		request string
		want    want
	}{
		"SlowWithoutToken": {others: 2000, request: add, want: want{403, true, mostUnauthenticated - 1}},
		"IdleWithoutToken": {others: 2000, request: add + "\r\n", want: want{403, true, mostUnauthenticated - 1}},
		"IdleWithToken":    {others: 1600, request: add + "X-Chroma-Token: " + reader + "\r\n\r\n", want: want{403, true, mostAuthenticated * 9 / 10}},
	} {
		t.Run(name, func(t *testing.T) {
			tokens := secret(t, map[string]string{"reader.report": reader})
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				listener, ended := make(pipeListener), make(chan error)
				go func() { ended <- Server{}.Serve(ctx, listener, New(&url.URL{}, tokensIn(tokens), nil)) }()
				defer func() { stop(); <-ended }()
				began, others := time.Now(), atomic.Int64{}
				for range test.others {
					other := listener.dial(test.request)
					defer other.Close()
					others.Add(1)
					go func() { io.Copy(io.Discard, other); others.Add(-1) }()
				}
				synctest.Wait()
				client := listener.dial(add + "X-Chroma-Token: " + reader + "\r\n\r\n")
				defer client.Close()
				response, err := http.ReadResponse(bufio.NewReader(client), nil)
				if err != nil {
					t.Fatal(err)
				}
				response.Body.Close()
				synctest.Wait()
				if diff := cmp.Diff(test.want, want{response.StatusCode, time.Since(began) < 3*time.Second, others.Load()}); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		})
	}
}
