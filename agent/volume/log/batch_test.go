package log

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
)

func TestJudgeCut(t *testing.T) {
	t.Parallel()
	const start, kept = 100, 100 + chunk
	type result struct {
		Verdict verdict
		Floor   int64
	}
	for name, tc := range map[string]struct {
		unnoted int64
		batches []chromadb.Batch
		want    result
	}{
		"NoBatch":           {start, nil, result{betweenRequests, 0}},
		"ChunkBeforeNotes":  {start + 1, nil, result{unknown, 0}},
		"Batch":             {0, []chromadb.Batch{{Low: start}}, result{withinBatch, start}},
		"BatchWithoutChunk": {0, []chromadb.Batch{{Low: start + 1}}, result{betweenRequests, 0}},
		"Replay":            {0, []chromadb.Batch{{Seen: kept + 1}}, result{unknown, 0}},
		"ReplayWithRequest": {0, []chromadb.Batch{{Seen: start}}, result{withinBatch, start}},
		"ReplayAndBatch":    {0, []chromadb.Batch{{Seen: kept + 1}, {Low: start}}, result{withinBatch, start}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := result{}
			got.Verdict, got.Floor = judgeCut(kept, tc.unnoted, tc.batches)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
