package history

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// An excuse is a case in which the checks accept a wrong result, because today's agent cannot prevent it. A check
// uses an excuse only where it would fail otherwise. docs/development/tests.md has the condition of each.
type excuse string

const (
	noExcuse excuse = ""

	excuseGuessedNeighbours excuse = "GuessedNeighbours"
	excuseIncompleteBackup  excuse = "IncompleteBackup"
	excuseBackupWithoutLog  excuse = "BackupWithoutLog"
	excuseLostWithoutAgent  excuse = "LostWithoutAgent"
	excuseExtremeLength     excuse = "ExtremeLength"
	excuseForgottenSpace    excuse = "ForgottenSpace"
	excuseNormalizedVector  excuse = "NormalizedVector"
	excuseIndexOfServer     excuse = "IndexOfServer"
	excuseEmptiedCollection excuse = "EmptiedCollection"
	excuseUnsavedUpdate     excuse = "UnsavedUpdate"
	excuseUndatedCollection excuse = "UndatedCollection"
	excuseReplacedDatabase  excuse = "ReplacedDatabase"
	excusePartialFork       excuse = "PartialFork"
	excuseFirstAgentCosine  excuse = "FirstAgentCosine"
	excuseFirstAgentEmpty   excuse = "FirstAgentEmpty"
	excuseFirstAgentUpdate  excuse = "FirstAgentUpdate"
	excuseUpdateWithoutLog  excuse = "UpdateWithoutLog"
)

// excuses has all of them, each with a fixed history that fails without it.
func excuses() map[excuse]func(*testing.T) {
	return map[excuse]func(*testing.T){
		excuseGuessedNeighbours: tearHeader,
		excuseIncompleteBackup:  backUpLostLengths,
		excuseBackupWithoutLog:  backUpWithoutLog,
		excuseLostWithoutAgent:  loseUpdateBeforeAgent,
		excuseExtremeLength:     rebuildExtremeVector,
		excuseForgottenSpace:    searchForgottenSpace,
		excuseNormalizedVector:  restartWithForgottenSpace,
		excuseIndexOfServer:     buildPoorIndex,
		excuseEmptiedCollection: searchRefilledCollections,
		excuseUnsavedUpdate:     killAfterUpdateOfOnlyRecord,
		excuseUndatedCollection: restoreBeforeEmptyCollection,
		excuseReplacedDatabase:  eraseInReplacedDatabase,
		excusePartialFork:       killDuringFork,
		excuseFirstAgentCosine:  rollBackWithForgottenSpace,
		excuseFirstAgentEmpty:   rollBackWithTornEmptyIndex,
		excuseFirstAgentUpdate:  rollBackAfterUpdateOfOnlyRecord,
		excuseUpdateWithoutLog:  loseUpdateWithoutLog,
	}
}

// excused has the tests that have used each excuse.
var excused = struct {
	sync.Mutex

	tests map[excuse][]*testing.T
}{tests: map[excuse][]*testing.T{}}

// use an excuse. It counts once for each test.
func (e excuse) use(t *testing.T) {
	t.Helper()
	if excuses()[e] == nil {
		t.Fatalf("the excuse %q has no fixed history", e)
	}
	excused.Lock()
	defer excused.Unlock()
	if !slices.Contains(excused.tests[e], t) {
		t.Log("excuse:", e)
		excused.tests[e] = append(excused.tests[e], t)
	}
}

// excusesOf a test, sorted.
func excusesOf(t *testing.T) (used []excuse) {
	excused.Lock()
	defer excused.Unlock()
	for e, tests := range excused.tests {
		if slices.Contains(tests, t) {
			used = append(used, e)
		}
	}
	slices.Sort(used)
	return used
}

// reportExcuses after all tests have ended.
func reportExcuses(to io.Writer) {
	for _, e := range slices.Sorted(maps.Keys(excused.tests)) {
		tests := excused.tests[e]
		fmt.Fprintf(to, "%5d excuse: %s, first in %s\n", len(tests), e, tests[0].Name())
	}
}

// TestEachExcuseIsNeeded fails when the agent or the server no longer has a limit. Then remove the excuse.
func TestEachExcuseIsNeeded(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	implied := map[excuse][]excuse{
		excuseBackupWithoutLog: {excuseIncompleteBackup}, // A backup that lacks vectors also lacks neighbours.
		excuseFirstAgentUpdate: {excuseUnsavedUpdate},
	}
	for e, story := range excuses() {
		t.Run(string(e), func(t *testing.T) {
			t.Parallel()
			story(t)
			if diff := cmp.Diff(append([]excuse{e}, implied[e]...), excusesOf(t)); diff != "" {
				t.Errorf("excuses: -want, +got:\n%s", diff)
			}
		})
	}
}
