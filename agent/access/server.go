package access

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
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
	limited := &connections{authenticated: map[net.Conn]bool{}, most: cmp.Or(s.MostConnections, mostAuthenticated)}
	server := &http.Server{
		Handler: http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
			handler.ServeHTTP(closing{ResponseWriter: response, stopped: ctx.Err}, request)
		}),
		ReadHeaderTimeout: slowest, IdleTimeout: 5 * time.Minute, MaxHeaderBytes: 4 << 10,
		ConnState: limited.changed, ConnContext: limited.remember,
		Protocols: &http.Protocols{}, // HTTP/2 lets a client take much more memory for each connection.
	}
	server.Protocols.SetHTTP1(true)
	finished := make(chan error, 1)
	context.AfterFunc(ctx, func() {
		for began := time.Now(); time.Since(began) < s.Drain && (time.Since(began) < untilUnrouted || !limited.noneFor(untilUnrouted)); {
			time.Sleep(50 * time.Millisecond)
		}
		finished <- server.Shutdown(context.WithoutCancel(ctx))
	})
	serve := server.Serve
	if s.Certificate != "" {
		current := Certificates(s.Certificate)
		server.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return current() }}
		serve = func(listener net.Listener) error { return server.ServeTLS(listener, "", "") }
	}
	if err := serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return <-finished
}

// closing tells a client with a response that the server stops. The client sends its next request on a new connection.
type closing struct {
	http.ResponseWriter

	stopped func() error
}

func (c closing) WriteHeader(status int) {
	if c.stopped() != nil {
		c.Header().Set("Connection", "close")
	}
	c.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (c closing) Unwrap() http.ResponseWriter { return c.ResponseWriter }
