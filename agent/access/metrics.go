package access

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
)

// RequestMetrics count the requests of clients through a proxy.
type RequestMetrics struct{ *prometheus.HistogramVec }

// NewRequestMetrics returns metrics that are not registered yet.
func NewRequestMetrics() RequestMetrics {
	return RequestMetrics{prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "chroma_request_duration_seconds", Help: "Duration of the requests of clients, by operation and HTTP status.",
		Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10},
	}, []string{"operation", "status"})}
}

// Observe a finished request.
func (r RequestMetrics) Observe(seen Request) {
	r.WithLabelValues(seen.Operation, strconv.Itoa(seen.Status)).Observe(seen.Duration.Seconds())
}
