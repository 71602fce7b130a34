package proxy

import (
	"net/http"
	"slices"
	"strconv"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// mostCountedClients with a token for the whole server get series of their own, and as many with a limited token.
const mostCountedClients = 100

// These values of the label client stand for several clients. No key of a Secret has parentheses.
const (
	clientNone    = "(none)"
	clientOther   = "(other)"
	clientLimited = "(limited)"
	clientWhole   = "(whole)"
)

// RequestMetrics count the requests of clients through a proxy.
type RequestMetrics struct {
	durations *prometheus.HistogramVec
	// named has the names of all clients. masked joins them by the kind of their token, because a name can be that of a customer.
	named, masked *prometheus.CounterVec

	mutex sync.Mutex
	// whole and limited are the clients that have series of their own.
	whole, limited map[string]bool
}

// NewRequestMetrics returns metrics without requests.
func NewRequestMetrics() *RequestMetrics {
	byClient := func() *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "chroma_client_requests_total", Help: "Number of requests, by the name of the token and by read or write.",
		}, []string{"client", "kind"})
	}
	return &RequestMetrics{
		durations: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "chroma_request_duration_seconds", Help: "Duration of the requests of clients, by operation and HTTP status.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10},
		}, []string{"operation", "status"}),
		named: byClient(), masked: byClient(), whole: map[string]bool{}, limited: map[string]bool{},
	}
}

// Observe a finished request.
func (r *RequestMetrics) Observe(seen Request) {
	r.durations.WithLabelValues(seen.Operation, strconv.Itoa(seen.Status)).Observe(seen.Duration.Seconds())
	client, kind := r.labelOf(seen), "write"
	if slices.ContainsFunc(routesOfChroma, func(r route) bool { return r.name == seen.Operation && r.effect == Reads }) {
		kind = "read"
	}
	r.named.WithLabelValues(client, kind).Inc()
	switch {
	case seen.Limited:
		client = clientLimited
	case seen.Client != "":
		client = clientWhole
	}
	r.masked.WithLabelValues(client, kind).Inc()
}

// labelOf the client of a request. A client keeps its label, because a counter must not fall.
func (r *RequestMetrics) labelOf(seen Request) string {
	if seen.Client == "" {
		return clientNone
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	counted := r.whole
	if seen.Limited {
		counted = r.limited
	}
	if !counted[seen.Client] && len(counted) >= mostCountedClients {
		return clientOther
	}
	counted[seen.Client] = true
	return seen.Client
}

// Handler serves these metrics and others. Only a caller with a token for the whole server gets the names of
// clients. The tokens can be nil.
func (r *RequestMetrics) Handler(tokens *Tokens, others ...prometheus.Collector) http.Handler {
	with := func(byClient prometheus.Collector) http.Handler {
		registry := prometheus.NewRegistry()
		registry.MustRegister(r.durations, byClient)
		registry.MustRegister(others...)
		return promhttp.HandlerFor(registry,
			promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError, DisableCompression: true})
	}
	named, masked := with(r.named), with(r.masked)
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if tokens != nil && tokens.OpensAllNames(request.Header) {
			named.ServeHTTP(response, request)
			return
		}
		masked.ServeHTTP(response, request)
	})
}
