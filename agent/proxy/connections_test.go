package proxy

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
				go func() { ended <- Server{}.Serve(ctx, listener, New(&url.URL{}, Node{Tokens: tokensIn(tokens)})) }()
				defer func() { stop(); <-ended }()
				began, others := time.Now(), atomic.Int64{}
				for range test.others {
					other := listener.dial(test.request)
					defer other.Close()
					others.Add(1)
					go func() { io.Copy(io.Discard, other); others.Add(-1) }()
					synctest.Wait() // Otherwise a connection that is closing can still count.
				}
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

// TestShortageOfConnections has room for ten connections. A request to /slow never ends.
func TestShortageOfConnections(t *testing.T) {
	type use struct {
		token, path string
		count       int
	}
	type want struct {
		Status int
		// Closed are the tokens of the earlier connections that have ended.
		Closed []string
	}
	for name, test := range map[string]struct {
		before []use
		pause  time.Duration
		token  string
		want   want
	}{
		"OtherClient":        {before: []use{{"a", "/slow", 10}}, token: "b", want: want{200, []string{"a"}}},
		"LargestClient":      {before: []use{{"a", "/slow", 7}, {"b", "/slow", 3}}, token: "a", want: want{Status: 503}},
		"ThirdClient":        {before: []use{{"a", "/slow", 3}, {"b", "/slow", 7}}, token: "c", want: want{200, []string{"b"}}},
		"IdleBeforeBusy":     {before: []use{{"b", "/", 2}, {"a", "/slow", 8}}, token: "c", want: want{200, []string{"b"}}},
		"AbandonedByOther":   {before: []use{{"b", "/", 2}, {"a", "/slow", 8}}, pause: time.Second, token: "a", want: want{200, []string{"b"}}},
		"OtherBetweenCalls":  {before: []use{{"b", "/", 2}, {"a", "/slow", 8}}, token: "a", want: want{Status: 503}},
		"LeakLeavesLastRoom": {before: []use{{"a", "/", 11}}, token: "b", want: want{200, []string{"a", "a"}}},
	} {
		t.Run(name, func(t *testing.T) {
			tokens := secret(t, map[string]string{"a": "a", "b": "b", "c": "c"})
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithCancel(t.Context())
				listener, ended, closed := make(pipeListener), make(chan error), make(chan string, 20)
				handler := Authenticate(tokensIn(tokens), http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
					if request.URL.Path == "/slow" {
						<-request.Context().Done()
					}
					response.WriteHeader(http.StatusOK)
				}))
				go func() { ended <- Server{MostConnections: 10}.Serve(ctx, listener, handler) }()
				defer func() { stop(); <-ended }()
				dial := func(token, path string) net.Conn {
					return listener.dial("GET " + path + " HTTP/1.1\r\nHost: a\r\nX-Chroma-Token: " + token + "\r\n\r\n")
				}
				for _, use := range test.before {
					for range use.count {
						other := dial(use.token, use.path)
						defer other.Close()
						go func() { io.Copy(io.Discard, other); closed <- use.token }()
						synctest.Wait()
					}
				}
				time.Sleep(test.pause)
				client := dial(test.token, "/")
				defer client.Close()
				response, err := http.ReadResponse(bufio.NewReader(client), nil)
				if err != nil {
					t.Fatal(err)
				}
				response.Body.Close()
				synctest.Wait()
				got := want{Status: response.StatusCode}
				for len(closed) > 0 {
					got.Closed = append(got.Closed, <-closed)
				}
				if diff := cmp.Diff(test.want, got); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		})
	}
}
