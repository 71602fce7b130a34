// Package adminport serves the ports for the kubelet, Prometheus, the plugin and backups, with little memory.
package adminport

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"time"

	"golang.org/x/net/netutil"
)

// mostConnections to each port. Each connection can take 0.3 MB.
const mostConnections = 50

// Serve a port until the process ends. A failure is only logged. With a nil configuration, the port has no TLS.
func Serve(ctx context.Context, log func(error), address string, handler http.Handler, secure *tls.Config) {
	server := &http.Server{
		Handler: handler, TLSConfig: secure, ReadTimeout: 10 * time.Second,
		WriteTimeout: time.Minute, MaxHeaderBytes: 4 << 10,
		BaseContext: func(net.Listener) context.Context { return ctx },
		Protocols:   &http.Protocols{}, // With HTTP/2, clients without a token could take all memory of the agent.
	}
	server.Protocols.SetHTTP1(true)
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		log(err)
		return
	}
	listener = netutil.LimitListener(listener, mostConnections)
	if secure != nil {
		log(server.ServeTLS(listener, "", ""))
		return
	}
	log(server.Serve(listener))
}
