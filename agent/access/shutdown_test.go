package access

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"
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
	go func() { ended <- Server{}.Serve(ctx, listener, New(target, tokensIn(t.TempDir()), nil)) }()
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
