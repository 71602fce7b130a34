package gateway

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/proxy/cors"
	"github.com/function-chroma/function-chroma/agent/proxy/harm"
	"github.com/function-chroma/function-chroma/agent/proxy/share"
)

// The limits of one gateway. With them, it needs less than 256 MiB.
const (
	// MostHeld requests.
	MostHeld = 1000
	// mostAnonymous preflights and heartbeats are held too. They have no token, and must not take the place of a request with one.
	mostAnonymous = 200
	// MostBytes of the bodies that are in memory. A body that does not fit is passed on, but cannot be held.
	MostBytes = 96 << 20
	// ReservedBytes of these are for small bodies.
	ReservedBytes = 8 << 20
	// largestBody in memory leaves room for others. Chroma accepts 40 MiB by default.
	largestBody = MostBytes / 2
	// MostConnections of clients with a token.
	MostConnections = 1500
	// mostToServer are the requests that the server works on. Its agent accepts 1,000 connections from all gateways.
	mostToServer = 100
)

// Options of a gateway.
type Options struct {
	Server      *url.URL
	HoldTimeout time.Duration
	// Tokens is nil if the server is open to everyone.
	Tokens *proxy.Tokens
	// Certificate is the folder of the certificate that the server has too. Empty: it has no TLS.
	Certificate string
	Log         *slog.Logger
	// Distributed says that the server is the frontend of a distributed Chroma.
	Distributed bool
	// Origins that the server allows in browsers. They count until the server has said otherwise.
	Origins []string
}

// A Gateway serves clients.
type Gateway struct {
	http.Handler

	server  *presence
	metrics metrics
}

// New returns a gateway, which looks for the server until the context ends.
func New(ctx context.Context, options Options) *Gateway {
	service := &dialer{}
	requests, probes := proxy.NewTransport(service), proxy.NewTransport(service)
	requests.MaxIdleConnsPerHost, probes.DisableKeepAlives = mostToServer, true
	if options.Distributed {
		requests.ResponseHeaderTimeout = longestAnswer
	}
	if options.Certificate != "" {
		trusted := sameCertificate(options.Certificate)
		for _, transport := range []*http.Transport{requests, probes} {
			transport.TLSClientConfig, transport.TLSHandshakeTimeout = trusted, longestProbe
		}
	}
	hasProxy := &atomic.Bool{}
	server := newPresence(heartbeatOf(options.Server, noticingProxy{probes, hasProxy}), requests.CloseIdleConnections, options.Log)
	go server.watch(ctx)
	transport, kind := http.RoundTripper(requests), harm.SingleNode
	if options.Distributed {
		kind = harm.Distributed
	}
	if options.Tokens == nil { // The server can then run without the proxy, which would notice its end.
		transport = unlessProxied{plain: requests, noticing: proxy.NoticingEnds(requests), hasProxy: hasProxy}
	}
	h := &holder{
		transport: transport, server: server, timeout: options.HoldTimeout, distributed: options.Distributed,
		origins:  cors.New(proxy.HeartbeatOf(options.Server), unlessAway{server, requests}, options.Origins...),
		requests: share.NewPool(MostHeld), anonymous: share.NewPool(mostAnonymous), sending: share.NewQueue(mostToServer),
		bytes: buffer.Budget{Most: MostBytes, Largest: largestBody, Reserved: ReservedBytes},
	}
	h.metrics = newMetrics(h)
	log := proxy.Log(options.Log)
	// The server's agent logs the other requests.
	logRefused := func(seen proxy.Request) {
		if seen.Status == http.StatusUnauthorized || seen.Status >= http.StatusBadGateway {
			log(seen)
		}
	}
	forward := endingStalls(proxy.NewForwarder(options.Server, kind, h, h.refuse, "Expect"), longestStall)
	handler := h.origins.Complete(proxy.Authenticate(options.Tokens, forward, logRefused))
	return &Gateway{Handler: handler, server: server, metrics: h.metrics}
}

// Ready succeeds once the gateway has reached the server. So a gateway that cannot reach it replaces no working Pod,
// and no restart of the server makes a gateway unready.
func (g *Gateway) Ready(response http.ResponseWriter, _ *http.Request) {
	if !g.server.reached.Load() {
		http.Error(response, "the gateway has not reached the server yet: its log says why", http.StatusServiceUnavailable)
	}
}

// Hibernated answers instead of the server. While a Chroma hibernates, the function lets the server's Service lead here: that reaches all
// gateways within a second, and restarts none.
func Hibernated(response http.ResponseWriter, _ *http.Request) {
	response.Header().Set("Connection", "close") // An open connection would still lead here when the Chroma wakes.
	proxy.Refuse(response, http.StatusServiceUnavailable, "This Chroma is hibernated. To start it, remove spec.hibernate.")
}
