package proxy

import (
	"bufio"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestTransport sends each request twice. Both must get the same response.
func TestTransport(t *testing.T) {
	type want struct {
		Status      int
		Body        string
		Connections int
	}
	const ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]"
	for name, test := range map[string]struct {
		method, answer string
		size           int
		// closes is when the server closes the connection: after the "answer", or "early", before it has read the request.
		closes string
		want   want
	}{
		"KeptConnection":      {answer: ok, want: want{200, "[]", 1}},
		"LongRequest":         {answer: ok, size: 1 << 20, want: want{200, "[]", 1}},
		"Chunks":              {answer: "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n[]\r\n0\r\n\r\n", want: want{200, "[]", 1}},
		"Head":                {method: http.MethodHead, answer: strings.TrimSuffix(ok, "[]"), want: want{200, "", 1}},
		"Continue":            {answer: "HTTP/1.1 100 Continue\r\n\r\n" + ok, want: want{200, "[]", 1}},
		"ConnectionClose":     {answer: strings.Replace(ok, "\r\n", "\r\nConnection: close\r\n", 1), want: want{200, "[]", 2}},
		"ServerRestarts":      {answer: ok, closes: "answer", want: want{200, "[]", 2}},
		"ResponseWithoutEnd":  {answer: "HTTP/1.1 200 OK\r\n\r\n[]", closes: "answer", want: want{200, "[]", 2}},
		"InterruptedResponse": {answer: strings.TrimSuffix(ok, "]"), closes: "answer", want: want{200, "[unexpected EOF", 2}},
		"SecondResponse":      {answer: ok + strings.Replace(ok, "[]", "{}", 1), want: want{200, "[]", 2}},
		"TooLongRequest":      {answer: "HTTP/1.1 413 \r\nContent-Length: 2\r\n\r\n[]", size: 20 << 20, closes: "early", want: want{413, "[]", 2}},
	} {
		t.Run(name, func(t *testing.T) {
			connections, ended := atomic.Int64{}, make(chan bool, 2)
			address := listen(t, func(connection net.Conn) {
				connections.Add(1)
				defer func() { ended <- true }()
				for reader := bufio.NewReader(connection); ; {
					request, err := http.ReadRequest(reader)
					if err != nil {
						return
					}
					if test.closes != "early" {
						io.Copy(io.Discard, request.Body)
					}
					io.WriteString(connection, test.answer)
					switch test.closes {
					case "early":
						return
					case "answer": // The next read ends when the transport has closed its side.
						connection.(*net.TCPConn).CloseWrite()
					}
				}
			})
			transport := NewTransport(&net.Dialer{})
			defer transport.CloseIdleConnections()
			for range 2 {
				request, err := http.NewRequestWithContext(t.Context(), test.method, "http://"+address, strings.NewReader(strings.Repeat(" ", test.size)))
				if err != nil {
					t.Fatal(err)
				}
				response, err := transport.RoundTrip(request)
				if err != nil {
					t.Fatal(err)
				}
				text, err := io.ReadAll(response.Body)
				if err != nil {
					text = append(text, err.Error()...)
				}
				response.Body.Close()
				if diff := cmp.Diff(test.want, want{response.StatusCode, string(text), test.want.Connections}); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
				if test.want.Connections > 1 {
					<-ended
				}
			}
			if got := int(connections.Load()); got != test.want.Connections {
				t.Errorf("want %d connections, got %d", test.want.Connections, got)
			}
		})
	}
}

// TestWriteIsSentOnce loses a used connection after the server has read a write. The server can have applied it.
func TestWriteIsSentOnce(t *testing.T) {
	for name, test := range map[string]struct{ method, header, body string }{
		"Add":             {method: http.MethodPost, body: "{}"},
		"Delete":          {method: http.MethodDelete},
		"IdempotencyKey":  {method: http.MethodDelete, header: "Idempotency-Key"},
		"XIdempotencyKey": {method: http.MethodPost, header: "X-Idempotency-Key"},
	} {
		t.Run(name, func(t *testing.T) {
			writes := atomic.Int64{}
			server := listen(t, func(connection net.Conn) {
				for reader := bufio.NewReader(connection); ; {
					request, err := http.ReadRequest(reader)
					if err != nil {
						return
					}
					if io.Copy(io.Discard, request.Body); request.Method != http.MethodGet {
						writes.Add(1)
						return
					}
					io.WriteString(connection, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
				}
			})
			url := "http://" + serve(t, "http://"+server, "") + collection
			get(t, url, writer).Body.Close()
			request, err := http.NewRequestWithContext(t.Context(), test.method, url, strings.NewReader(test.body))
			if err != nil {
				t.Fatal(err)
			}
			request.Header.Set(authorization, "Bearer "+writer)
			if test.header != "" {
				request.Header.Set(test.header, "1")
			}
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			response.Body.Close()
			if response.StatusCode != http.StatusBadGateway || writes.Load() != 1 {
				t.Errorf("want 502 after one write, got %d after %d", response.StatusCode, writes.Load())
			}
		})
	}
}

func TestClientBodyStaysAtItsEnd(t *testing.T) {
	body := &clientBody{Reader: http.NoBody}
	io.ReadAll(body)
	body.Reader = iotest.ErrReader(http.ErrBodyReadAfterClose)
	if _, err := body.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("want io.EOF, got %v", err)
	}
	if _, err := (&clientBody{Reader: body.Reader}).Read(make([]byte, 1)); !errors.Is(err, ErrLeft) {
		t.Errorf("before the end: want %v, got %v", ErrLeft, err)
	}
}

// TestTransportLeaves checks that the server learns when a client disconnects.
func TestTransportLeaves(t *testing.T) {
	for name, length := range map[string]string{"WhileItSends": "100000", "WhileItWaits": "50000"} {
		t.Run(name, func(t *testing.T) {
			began, ended := make(chan bool), make(chan bool)
			server := listen(t, func(connection net.Conn) {
				connection.Read(make([]byte, 1))
				began <- true
				io.Copy(io.Discard, connection)
				ended <- true
			})
			seen := make(chan Request)
			client, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", serve(t, "http://"+server, "", func(r Request) { seen <- r }))
			if err != nil {
				t.Fatal(err)
			}
			io.WriteString(client, "POST "+collection+"/query HTTP/1.1\r\nHost: a\r\nX-Chroma-Token: "+writer+
				"\r\nContent-Length: "+length+"\r\n\r\n"+strings.Repeat(" ", 50_000))
			<-began
			client.Close()
			<-ended
			if got := (<-seen).Status; got != statusLeft {
				t.Errorf("want the status %d in the log, got %d", statusLeft, got)
			}
		})
	}
}

// listen for connections, and close each when serve returns.
func listen(t *testing.T, serve func(net.Conn)) (address string) {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer connection.Close()
				serve(connection)
			}()
		}
	}()
	return listener.Addr().String()
}

// TestResetConnectionEndsRequest: a stopping server resets a connection with an unread request. TLS then writes once more when it is closed.
func TestResetConnectionEndsRequest(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(response http.ResponseWriter, _ *http.Request) {
		secured, _, _ := http.NewResponseController(response).Hijack()
		connection := secured.(*tls.Conn).NetConn().(*net.TCPConn)
		connection.SetLinger(0)
		connection.Close()
	}))
	defer server.Close()
	transport, ended := NewTransport(&net.Dialer{}), make(chan error, 1)
	transport.TLSClientConfig, transport.TLSHandshakeTimeout = server.Client().Transport.(*http.Transport).TLSClientConfig, time.Minute
	go func() {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
		_, err := transport.RoundTrip(request) //nolint:bodyclose // There is no response.
		ended <- err
	}()
	select {
	case err := <-ended:
		if err == nil || errors.Is(err, errNotConnected) {
			t.Errorf("want the error of a lost connection, got %v", err)
		}
	case <-time.After(3 * time.Minute):
		t.Error("the request hangs")
	}
}
