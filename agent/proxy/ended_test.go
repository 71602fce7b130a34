package proxy

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

// TestOnlyReadRequestEndsServer has a server that ends its connection in the ways that Chroma does.
func TestOnlyReadRequestEndsServer(t *testing.T) {
	t.Parallel()
	crash := func(connection *net.TCPConn) {
		if request, err := http.ReadRequest(bufio.NewReader(connection)); err == nil {
			io.Copy(io.Discard, request.Body)
		}
	}
	stop := func(connection *net.TCPConn) {
		connection.Read(make([]byte, 1)) // The request has arrived, and its rest stays unread.
		connection.CloseWrite()
		time.Sleep(longestReset / 20)
	}
	for name, test := range map[string]struct {
		method, path string
		end          func(*net.TCPConn)
		want         bool
	}{
		"CrashDuringSearch": {http.MethodPost, "/query", crash, true},
		"CrashDuringCount":  {http.MethodGet, "/count", crash, true},
		"CrashDuringLookup": {http.MethodGet, "", crash, false},
		"GracefulStop":      {http.MethodPost, "/query", stop, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err != nil {
				t.Fatal(err)
			}
			defer listener.Close()
			go func() {
				if connection, err := listener.AcceptTCP(); err == nil {
					defer connection.Close()
					test.end(connection)
				}
			}()
			request, _ := http.NewRequestWithContext(t.Context(), test.method, "http://"+listener.Addr().String()+collection+test.path, strings.NewReader("{}"))
			_, err = NoticingEnds(NewTransport(&net.Dialer{})).RoundTrip(request) //nolint:bodyclose // There is no response.
			if err == nil || errors.Is(err, ErrEnded) != test.want {
				t.Errorf("want an error, which is ErrEnded: %t, got %v", test.want, err)
			}
		})
	}
}
