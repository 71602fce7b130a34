package watch

import (
	"cmp"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/function-chroma/function-chroma/agent/fault"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

// volumeMetrics are read at a scrape, like the answer to the plugin.
type volumeMetrics struct{ *described }

// A gauge of the volume.
type gauge struct {
	name, help string
	value      float64
}

func gauges(found report.Volume) []gauge {
	all := []gauge{
		{"chroma_volume_size_bytes", "Size of the volume.", float64(found.Size)},
		{"chroma_volume_free_bytes", "Free space of the volume.", float64(found.Free)},
		{"chroma_log_compaction_enabled", "Whether the agent compacts the log.", oneIf(found.NotCompacted == "")},
	}
	if !found.ContentUnknown {
		all = append(all,
			gauge{"chroma_collections", "Number of collections.", float64(found.Collections)},
			gauge{"chroma_records", "Number of records in all collections.", float64(found.Records)},
			gauge{"chroma_log_size_bytes", "Space that Chroma's write-ahead log uses.", float64(found.LogSize)},
			gauge{"chroma_database_free_bytes", "Free pages of the database. The log can use them, the indexes cannot.",
				float64(found.FreePages)},
			gauge{"chroma_index_memory_bytes", "Estimate of the memory that the server needs for all indexes.",
				float64(found.IndexMemory)},
			gauge{"chroma_deleted_index_memory_bytes", "Estimate of the memory that deleted collections still hold.",
				float64(found.DeletedIndexMemory)})
	}
	if !found.HistorySince.IsZero() {
		all = append(all, gauge{"chroma_history_start_timestamp_seconds",
			"First second that a backup could restore now.", float64(found.HistorySince.Unix())})
	}
	if found.Prepared != nil {
		all = append(all, gauge{"chroma_history_shortened",
			"Whether the agent has shortened the history for lack of space.", oneIf(found.Prepared.HistoryShortened)})
	}
	if found.Compact != nil {
		all = append(all,
			gauge{"chroma_compact_reclaimable_bytes", "Estimate of the space that kubectl chroma compact would free.",
				float64(found.Compact.Frees)},
			gauge{"chroma_compact_required_bytes", "Estimate of the free space that kubectl chroma compact needs.",
				float64(found.Compact.Needs)})
	}
	if !found.Checked.IsZero() {
		all = append(all, gauge{"chroma_last_check_timestamp_seconds",
			"When the agent last checked the data.", float64(found.Checked.Unix())})
	}
	if !found.BackedUp.IsZero() {
		all = append(all, gauge{"chroma_last_backup_timestamp_seconds",
			"When the last successful backup was started.", float64(found.BackedUp.Unix())})
	}
	return all
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// Describe nothing: which metrics there are depends on the volume.
func (volumeMetrics) Describe(chan<- *prometheus.Desc) {}

func (m volumeMetrics) Collect(out chan<- prometheus.Metric) {
	info := prometheus.NewDesc("chroma_info", "Version of the server.", []string{"product", "version"}, nil)
	found, err := m.get()
	if err != nil {
		out <- prometheus.NewInvalidMetric(info, errHidden)
		return
	}
	out <- prometheus.MustNewConstMetric(info, prometheus.GaugeValue, 1, string(found.Product), found.Version)
	for _, g := range gauges(found) {
		out <- prometheus.MustNewConstMetric(prometheus.NewDesc(g.name, g.help, nil, nil), prometheus.GaugeValue, g.value)
	}
}

// metrics need no token, and then contain no name. They share the port of the agent, which all existing Pods have.
func (s *sidecar) metrics() http.Handler {
	collectors := []prometheus.Collector{volumeMetrics{s.volume}}
	for _, cause := range fault.Causes() {
		collectors = append(collectors, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "chroma_server_fault", Help: "Whether the agent refuses all writes for this cause.",
			ConstLabels: prometheus.Labels{"cause": string(cause)},
		}, func() float64 { return oneIf(s.faults.Status().Cause == cause) }))
	}
	if s.steps != nil {
		collectors = append(collectors, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "chroma_continuous_backup_delay_seconds", Help: "Age of the oldest write that a lost volume could lose.",
		}, func() float64 { return s.steps.progress().DelaySeconds }), prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "chroma_continuous_backup_interval_seconds", Help: "Time between two steps of the continuous backup.",
		}, func() float64 {
			return cmp.Or(s.steps.progress().IntervalSeconds, v1alpha1.DefaultContinuousInterval.Seconds())
		}))
	}
	if s.searcher != nil {
		collectors = append(collectors, s.searcher)
	}
	return s.requests.Handler(s.tokens, collectors...)
}
