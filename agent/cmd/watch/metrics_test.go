package watch

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A gauge whose value is unknown is left out: a zero would look like a history since 1970, or like nothing to free.
func TestGaugesOfVolume(t *testing.T) {
	for name, test := range map[string]struct {
		found report.Volume
		want  map[string]float64
	}{
		"shortened history": {
			found: report.Volume{
				Collections: 2, Records: 3, Size: 1000, Free: 150, FreePages: 50, LogSize: 400, IndexMemory: 70, DeletedIndexMemory: 30,
				HistorySince: time.Unix(1_800_000_003, 0), Checked: time.Unix(1_800_000_001, 0), BackedUp: time.Unix(1_800_000_002, 0),
				Compact: &report.CompactEstimate{Frees: 300, Needs: 120, Database: 100}, Prepared: &v1alpha1.VolumeStatus{HistoryShortened: true},
			},
			want: map[string]float64{
				"chroma_collections": 2, "chroma_records": 3, "chroma_volume_size_bytes": 1000, "chroma_volume_free_bytes": 150,
				"chroma_database_free_bytes": 50, "chroma_log_size_bytes": 400, "chroma_index_memory_bytes": 70, "chroma_log_compaction_enabled": 1,
				"chroma_deleted_index_memory_bytes":      30,
				"chroma_history_start_timestamp_seconds": 1_800_000_003, "chroma_history_shortened": 1,
				"chroma_last_check_timestamp_seconds": 1_800_000_001, "chroma_last_backup_timestamp_seconds": 1_800_000_002,
				"chroma_compact_reclaimable_bytes": 300, "chroma_compact_required_bytes": 120,
			},
		},
		"not prepared": {
			found: report.Volume{Size: 1000, Free: 900, NotCompacted: "The agent has not prepared the volume."},
			want: map[string]float64{
				"chroma_collections": 0, "chroma_records": 0, "chroma_volume_size_bytes": 1000, "chroma_volume_free_bytes": 900,
				"chroma_database_free_bytes": 0, "chroma_log_size_bytes": 0, "chroma_index_memory_bytes": 0, "chroma_log_compaction_enabled": 0,
				"chroma_deleted_index_memory_bytes": 0,
			},
		},
	} {
		got := map[string]float64{}
		for _, g := range gauges(test.found) {
			got[g.name] = g.value
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestUnknownFormatHasNoGaugesOfContent(t *testing.T) {
	var got []string
	for _, g := range gauges(report.Volume{ContentUnknown: true}) {
		got = append(got, g.name)
	}
	if diff := cmp.Diff([]string{"chroma_volume_size_bytes", "chroma_volume_free_bytes", "chroma_log_compaction_enabled"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
