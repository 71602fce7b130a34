package proxy

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"
)

const (
	// slowest is how long a client can take to send its headers, or the rest of a refused request.
	slowest = 10 * time.Second
	// untilUnrouted is how long a stopping Pod waits for new connections. The nodes need some time to remove it from their Services.
	untilUnrouted = 5 * time.Second
)

// A Server for clients.
type Server struct {
	// Certificate is a folder. With it, the server accepts only TLS.
	Certificate string
	// MostConnections of clients with a token. Default: mostAuthenticated.
	MostConnections int
	// Drain is how long the server waits at its end for clients to leave. If it closed an idle connection, a request could be on its way.
	Drain time.Duration
}

// Serve clients until the context ends, and then finish open requests, as Chroma does.
func (s Server) Serve(ctx context.Context, listener net.Listener, handler http.Handler) error {
	most := cmp.Or(s.MostConnections, mostAuthenticated)
	all := newConnections(most)
	serve := http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		handler.ServeHTTP(closing{ResponseWriter: response, closes: func() bool {
			connection := connectionOf(request)
			// Without a token, HTTP/2 serves one request.
			return ctx.Err() != nil || connection.shouldClose() || request.ProtoMajor == 2 && !connection.isAdmitted()
		}}, request)
	})
	toHTTP2 := handover{Listener: listener, next: make(chan net.Conn), closed: newSignal()}
	defer toHTTP2.Close()
	http1, http2 := newServer(toHTTP2.before(serve), all), newServer(limitingStreams(serve, most), all)
	http1.Protocols.SetHTTP1(true)
	useHTTP2(http2)
	finished := make(chan error, 2)
	context.AfterFunc(ctx, func() {
		for began := time.Now(); time.Since(began) < s.Drain && (time.Since(began) < untilUnrouted || !all.noneFor(untilUnrouted)); {
			time.Sleep(50 * time.Millisecond)
		}
		go func() { finished <- http2.Shutdown(context.WithoutCancel(ctx)) }()
		finished <- http1.Shutdown(context.WithoutCancel(ctx))
	})
	go func() { _ = http2.Serve(toHTTP2) }() // Its listener fails only when it is closed.
	if err := http1.Serve(clientListener{Listener: listener, secure: s.secure(), all: all}); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("cannot serve clients: %w", err)
	}
	return errors.Join(<-finished, <-finished)
}

func newServer(handler http.Handler, all *connections) *http.Server {
	return &http.Server{
		Handler: handler, ReadHeaderTimeout: slowest, IdleTimeout: 5 * time.Minute, MaxHeaderBytes: largestHeaders,
		ConnState: all.changed, ConnContext: remember, Protocols: &http.Protocols{},
	}
}

// secure is nil without a certificate.
func (s Server) secure() *tls.Config {
	if s.Certificate == "" {
		return nil
	}
	current := Certificates(s.Certificate)
	return &tls.Config{
		MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return current() },
		// A client that speaks both gets HTTP/1.1: its connections spread over the gateways, and a browser's preflight closes none.
		NextProtos: []string{"http/1.1", "h2"},
	}
}

// closing tells a client with a response that its connection ends. The client sends its next request on a new connection.
type closing struct {
	http.ResponseWriter

	closes func() bool
}

func (c closing) WriteHeader(status int) {
	if c.closes() {
		c.Header().Set("Connection", "close")
	}
	c.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (c closing) Unwrap() http.ResponseWriter { return c.ResponseWriter }
