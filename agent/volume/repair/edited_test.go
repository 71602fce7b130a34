package repair

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
)

// A program has deleted entries up to 50. The log has the vector of entry 10, and the index has another one.
func TestIndexCorrectsEditedLog(t *testing.T) {
	for name, tc := range map[string]struct {
		check     Check
		lastWrite int64
		want      correction
	}{
		"Whole":               {Check{}, 30, correctionOutdated},
		"Truncated":           {Check{broken: true}, 30, correctionOutdated},
		"TruncatedAndNoLater": {Check{broken: true}, 10, correctionNone},
		"OtherIDs":            {Check{broken: true, foreignIDs: true}, 30, correctionNone},
		"OlderFiles":          {Check{behind: true}, 30, correctionNone},
	} {
		c := tc.check
		c.Collection, c.index = chromadb.Collection{Indexed: 100}, &hnsw.Index{}
		r := &record{stored: tc.lastWrite, log: write{tc.lastWrite, 10}, index: write{1, 1}, inIndex: true, stale: true}
		if diff := cmp.Diff(tc.want, c.correctionOf(r, 50)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
