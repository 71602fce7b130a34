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
		check       Check
		checkpoint  int64
		lastWrite   int64
		indexLogged bool
		want        correction
	}{
		"Whole":                {lastWrite: 30, want: correctionOutdated},
		"Broken":               {check: Check{broken: true}, lastWrite: 30, want: correctionOutdated},
		"BrokenAndNoLater":     {check: Check{broken: true}, lastWrite: 10},
		"BrokenWithOtherIDs":   {check: Check{broken: true}, checkpoint: 7, lastWrite: 30},
		"BrokenWithAnEarlier":  {check: Check{broken: true}, lastWrite: 30, indexLogged: true},
		"OlderThanItsPosition": {check: Check{behind: true}, lastWrite: 30},
	} {
		c := tc.check
		c.Collection, c.index = chromadb.Collection{Indexed: 100}, &hnsw.Index{}
		c.index.Checkpoint = tc.checkpoint
		r := &record{stored: tc.lastWrite, log: write{tc.lastWrite, 10}, index: write{1, 1}, inIndex: true, stale: true, indexLogged: tc.indexLogged}
		if diff := cmp.Diff(tc.want, c.correctionOf(r, 50)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

// After an interruption, a filled gap would no longer show that the log has an old vector of another record.
func TestOutdatedVectorIsReplacedBeforeGapsAreFilled(t *testing.T) {
	c := &Check{Indexed: 100, index: &hnsw.Index{}, records: recordSet{
		"gap":      {stored: 20, inIndex: true},
		"outdated": {stored: 90, log: write{90, 5}, hasLastWrite: true, inIndex: true, stale: true},
	}}
	c.discardOutdated()
	if gap, outdated := c.records["gap"], c.records["outdated"]; outdated.logged() || outdated.turn() >= gap.turn() || !c.suspect() {
		t.Errorf("want a warning, and the outdated vector first, got %+v and %+v", outdated, gap)
	}
}

// Both records were added, deleted and added again, and a script has removed the deletions. A replay ignores the second additions.
func TestLostDeletionIsGap(t *testing.T) {
	c := &Check{Indexed: 100, index: &hnsw.Index{}, records: recordSet{
		"added":   {stored: 20, log: write{4, 4}, hasLastWrite: true, inIndex: true, stale: true},
		"updated": {stored: 90, log: write{90, 5}, hasLastWrite: true, inIndex: true, stale: true},
	}}
	c.discardOutdated()
	if added, updated := c.records["added"], c.records["updated"]; updated.logged() || updated.turn() >= added.turn() || !c.suspect() {
		t.Errorf("want a warning, and first the vector that the index has of the updated record, got %+v and %+v", updated, added)
	}
}
