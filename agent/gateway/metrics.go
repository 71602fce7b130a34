package gateway

import (
	"errors"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/function-chroma/function-chroma/agent/proxy"
)

// How the wait of a request ends.
const (
	resultSent    = "sent"
	resultTimeout = "timeout"
	resultFull    = "full"
	resultLeft    = "left"
)

type metrics struct {
	registry   *prometheus.Registry
	waits      *prometheus.HistogramVec
	lostWrites prometheus.Counter
}

func newMetrics(of *holder) metrics {
	m := metrics{
		registry: prometheus.NewRegistry(),
		waits: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "chroma_gateway_hold_duration_seconds", Help: "How long requests waited for the server, by result: sent, timeout, full or left.",
			Buckets: []float64{.1, .5, 1, 2.5, 5, 10, 20, 30, 60, 120, 300, 600},
		}, []string{"result"}),
		lostWrites: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "chroma_gateway_lost_writes_total", Help: "Writes that the server may have got, but did not answer. Their clients got the status 502.",
		}),
	}
	for _, result := range []string{resultSent, resultTimeout, resultFull, resultLeft} {
		m.waits.WithLabelValues(result) // An alert sees the first increase only of a series that exists.
	}
	gauge := func(name, help string, value func() int64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 { return float64(value()) })
	}
	m.registry.MustRegister(m.waits, m.lostWrites,
		gauge("chroma_gateway_held_requests", "Requests that wait for the server.", func() int64 { return of.requests.Taken() + of.anonymous.Taken() }),
		gauge("chroma_gateway_held_bytes", "Size of the bodies in memory, also of requests that the server is answering.", of.bytes.Used),
		gauge("chroma_gateway_server_up", "Whether the server answered the last probe.", func() int64 {
			if of.server.up.Load() {
				return 1
			}
			return 0
		}))
	return m
}

// observe a request that has ended, if it needed the server while that was away.
func (m metrics) observe(held time.Duration, err error) {
	result := resultSent
	switch {
	case errors.Is(err, errTimeout):
		result = resultTimeout
	case errors.Is(err, errFull):
		result = resultFull
	case held == 0:
		return
	case errors.Is(err, proxy.ErrLeft):
		result = resultLeft
	}
	m.waits.WithLabelValues(result).Observe(held.Seconds())
}

// Metrics for Prometheus. They name no client and no collection.
func (g *Gateway) Metrics() http.Handler {
	return promhttp.HandlerFor(g.metrics.registry, promhttp.HandlerOpts{DisableCompression: true})
}
