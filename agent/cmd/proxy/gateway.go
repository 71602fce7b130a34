package proxy

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"runtime/debug"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/adminport"
	"github.com/function-chroma/function-chroma/agent/gateway"
	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

// softMemory is where the garbage collector starts to run more often. The default limit of the container is 256 MiB.
const softMemory = 200 << 20

// Gateway holds the requests of clients while the server restarts.
type Gateway struct {
	arguments.Gateway

	Proxy      string `default:":8000" help:"Address for clients."`
	Address    string `default:":8001" help:"Address for the kubelet and Prometheus."`
	Hibernated string `default:":8004" help:"Address that answers as a hibernated Chroma."`
}

// Run until the Pod ends and its clients have left.
func (g Gateway) Run(ctx context.Context, out io.Writer) error {
	server, err := url.Parse(g.Server)
	if err != nil {
		return fmt.Errorf("cannot read the URL of the server: %w", err)
	}
	debug.SetMemoryLimit(softMemory)
	logger := slog.New(slog.NewJSONHandler(out, nil))
	log := func(err error) { fmt.Fprintln(out, err) }
	options := gateway.Options{
		Server: server, HoldTimeout: ptr.Deref(g.HoldTimeout, v1alpha1.DefaultHoldTimeout),
		Certificate: g.Certificate, Log: logger, Distributed: g.Distributed,
		Origins: strings.Fields(os.Getenv(arguments.VariableOrigins)),
		Tokens:  proxy.NewTokens(g.Tokens, g.LimitedTokens, g.IssuedTokens, log),
	}
	clients, err := (&net.ListenConfig{}).Listen(ctx, "tcp", g.Proxy)
	if err != nil {
		return fmt.Errorf("cannot serve clients: %w", err)
	}
	hibernated, err := (&net.ListenConfig{}).Listen(ctx, "tcp", g.Hibernated)
	if err != nil {
		return fmt.Errorf("cannot answer for a hibernated Chroma: %w", err)
	}
	// Held requests still need these after SIGTERM.
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	holding, routes := gateway.New(running, options), http.NewServeMux()
	routes.HandleFunc("GET "+v1alpha1.GatewayReadyPath, holding.Ready)
	routes.Handle("GET "+report.PathMetrics, holding.Metrics())
	go adminport.Serve(running, log, g.Address, routes, nil)
	go func() {
		refusing := proxy.Server{Certificate: g.Certificate}
		if err := refusing.Serve(running, hibernated, http.HandlerFunc(gateway.Hibernated)); err != nil {
			log(err)
		}
	}()
	return proxy.Server{
		Certificate: g.Certificate, MostConnections: gateway.MostConnections, Drain: v1alpha1.GatewayDrainTime,
	}.Serve(ctx, clients, holding)
}
