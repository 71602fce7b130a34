package proxy

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestShutdownFinishesRequests as the server does: both get SIGTERM at the same time.
func TestShutdownFinishesRequests(t *testing.T) {
	arrived, answer := make(chan bool), make(chan bool)
	chroma := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { arrived <- true; <-answer }))
	defer chroma.Close()
	target, err := url.Parse(chroma.URL)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended, status := make(chan error, 1), make(chan int, 1)
	go func() { ended <- Server{}.Serve(ctx, listener, New(target, Node{Tokens: tokensIn(t.TempDir())})) }()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+listener.Addr().String()+Heartbeat, nil)
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		seen := 0
		if response, err := http.DefaultClient.Do(request); err == nil {
			seen = response.StatusCode
			response.Body.Close()
		}
		status <- seen
	}()
	<-arrived
	stop()
	for { // The proxy accepts no more clients.
		client, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", listener.Addr().String())
		if err != nil {
			break
		}
		client.Close()
		time.Sleep(time.Millisecond)
	}
	select {
	case err := <-ended:
		t.Errorf("the proxy ended before the request: %v", err)
	default:
	}
	close(answer)
	if got := <-status; got != http.StatusOK {
		t.Errorf("want 200, got %d", got)
	}
	if err := <-ended; err != nil {
		t.Errorf("Serve(...): %v", err)
	}
}

// TestDrainClosesNoIdleConnection on which a request could be on its way. It tells the client with the next response instead.
func TestDrainClosesNoIdleConnection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		listener, began := make(pipeListener), time.Now()
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		ended := make(chan error, 1)
		go func() { ended <- Server{Drain: time.Hour}.Serve(ctx, listener, http.NotFoundHandler()) }()
		connection, accepted := net.Pipe()
		listener <- accepted
		defer connection.Close()
		responses := bufio.NewReader(connection)
		closes := func() bool {
			io.WriteString(connection, "HEAD / HTTP/1.1\r\nHost: a\r\n\r\n")
			response, err := http.ReadResponse(responses, &http.Request{Method: http.MethodHead})
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			return response.Close
		}
		before := closes()
		stop()
		time.Sleep(untilUnrouted + time.Second)
		if diff := cmp.Diff([]bool{false, true}, []bool{before, closes()}); diff != "" {
			t.Errorf("the response closes the connection: -want, +got:\n%s", diff)
		}
		if err := <-ended; err != nil || time.Since(began) >= time.Hour {
			t.Errorf("without clients, want the end before the hour is over, got %v after %s", err, time.Since(began))
		}
	})
}
