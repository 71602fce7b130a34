// Package proxy has the commands that stand between clients and a server: proxy and gateway.
package proxy

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/function-chroma/function-chroma/agent/adminport"
	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// proxyDrainTime is how long a stopping proxy waits for its clients to leave. The frontend stops two seconds later.
const proxyDrainTime = 8 * time.Second

// Proxy stands in front of a frontend of distributed Chroma.
type Proxy struct {
	arguments.Proxy

	Clients string `default:":8000" help:"Address for clients."`
	Address string `default:":8001" help:"Address for the kubelet and Prometheus."`
}

// Run until the Pod ends and its clients have left.
func (p Proxy) Run(ctx context.Context, out io.Writer) error {
	frontend, err := url.Parse(p.Server)
	if err != nil {
		return fmt.Errorf("cannot read the URL of the frontend: %w", err)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", p.Clients)
	if err != nil {
		return fmt.Errorf("cannot serve clients: %w", err)
	}
	debug.SetMemoryLimit(buffer.Scaled(softMemory))
	log := func(err error) { fmt.Fprintln(out, err) }
	tokens := proxy.NewTokens(p.Tokens, p.LimitedTokens, p.IssuedTokens, log)
	requests, routes := proxy.NewRequestMetrics(), http.NewServeMux()
	routes.Handle("GET "+report.PathMetrics, requests.Handler(tokens))
	routes.Handle("GET "+v1alpha1.GatewayReadyPath, healthOf(frontend))
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	go adminport.Serve(running, log, p.Address, routes, nil)

	logRequest := proxy.Log(slog.New(slog.NewJSONHandler(out, nil)))
	handler := proxy.NewForFrontend(frontend, tokens, backlog, logRequest, requests.Observe)
	return proxy.Server{Certificate: p.Certificate, Drain: proxyDrainTime}.Serve(ctx, listener, handler)
}

// backlog is in a file, so that new limits of the other components restart no frontend. Without the file, there is no limit.
func backlog() int {
	text, _ := os.ReadFile(os.Getenv(arguments.VariableBacklogFile))
	bytes, _ := strconv.Atoi(string(text))
	return bytes
}

// healthOf passes on whether a frontend has found the other components. Its answer has no data of users.
func healthOf(frontend *url.URL) http.Handler {
	return &httputil.ReverseProxy{
		Rewrite: func(request *httputil.ProxyRequest) {
			request.Out.URL = frontend.ResolveReference(&url.URL{Path: "/api/v2/healthcheck"})
			request.Out.Body, request.Out.ContentLength = nil, 0
		},
		Transport: proxy.NewTransport(&net.Dialer{}),
		ErrorHandler: func(response http.ResponseWriter, _ *http.Request, _ error) {
			response.WriteHeader(http.StatusBadGateway)
		},
	}
}
