package scenarios

import (
	"math/bits"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// An excuse is a documented limit: an event after which the function cannot keep a rule. No check accepts a violation in any other way.
type excuse int

const (
	excuseEditUnrecorded excuse = iota
	excuseEditBehindCache
	excuseEditMistaken
	excuseEditNeverStarted
	excuseRecordLost
	excuseClusterRestored
	excusePVCReplaced
	excuseReadinessUnrecorded
	excuseStartUnseen
	excuseStalePod
	excuseStalePVC
	excuseStaleNode
	excuseNameTaken
)

// excuseNames in the report and in docs/development/simulation.md.
var excuseNames = [...]string{
	excuseEditUnrecorded:      "EditUnrecorded",
	excuseEditBehindCache:     "EditBehindCache",
	excuseEditMistaken:        "EditMistaken",
	excuseEditNeverStarted:    "EditNeverStarted",
	excuseRecordLost:          "RecordLost",
	excuseClusterRestored:     "ClusterRestored",
	excusePVCReplaced:         "PVCReplaced",
	excuseReadinessUnrecorded: "ReadinessUnrecorded",
	excuseStartUnseen:         "StartUnseen",
	excuseStalePod:            "StalePod",
	excuseStalePVC:            "StalePVC",
	excuseStaleNode:           "StaleNode",
	excuseNameTaken:           "NameTaken",
}

func (e excuse) String() string { return excuseNames[e] }

// counter of the excuse in the report.
func (e excuse) counter() string { return "excuse: " + e.String() }

func (o *oracle) count(e excuse) { o.counts[e.counter()]++ }

// Counters of the two cases that the rules themselves accept.
const (
	acceptedDeclarationIgnored = "accepted: DeclarationIgnored"
	acceptedRecordUnknown      = "accepted: RecordUnknown"
)

// violateUnlessf an excuse applies.
func (o *oracle) violateUnlessf(e excuse, applies bool, broken rule, format string, args ...any) {
	if applies {
		o.count(e)
		return
	}
	o.violatef(broken, format, args...)
}

// misreadings of one fact that an event excuses, each with the state of the data that the function then assumes. An excuse changes only
// this fact, so the rest of the history must still allow the start.
func (h *history) misreadings(before dataState, f *fact, s start) map[excuse]dataState {
	assumed := map[excuse]dataState{}
	if f.mistakenForEdit && f.recordLost {
		assumed[excuseEditMistaken] = before.opened(f.version, true, s)
	}
	if f.kind != factOpened {
		return assumed
	}
	if h.hides(f, s) {
		assumed[f.versionIn.missing] = before
	}
	if f.ready && !f.readinessIn.anywhere() {
		assumed[excuseReadinessUnrecorded] = before.opened(f.version, false, s)
	}
	return assumed
}

// hides says whether neither the function nor the agent can know of an opening.
func (h *history) hides(f *fact, s start) bool {
	if f.versionIn.anywhere() {
		return false
	}
	agentKnows := f.notedByAgent && s.withAgent
	switch f.versionIn.missing {
	case excuseRecordLost: // The function must first ask the volume or the user.
		return !agentKnows && f.versionIn.declared || !f.notedByAgent && s.agentRan
	case excuseClusterRestored: // The agent leaves the versions of the restored record to the function, which does not know their order.
		return !agentKnows || slices.ContainsFunc(h.facts, func(other *fact) bool { return other.versionIn.anywhere() && other.version.Equal(f.version) })
	default:
		return !agentKnows
	}
}

// An excuseSet has one bit for each excuse.
type excuseSet uint

func (s excuseSet) with(e excuse) excuseSet { return s | 1<<e }

// smaller orders sets by their size first.
func (s excuseSet) smaller(other excuseSet) bool {
	size, otherSize := bits.OnesCount(uint(s)), bits.OnesCount(uint(other))
	return size < otherSize || size == otherSize && s < other
}

func (s excuseSet) list() []excuse {
	var list []excuse
	for e := range excuse(len(excuseNames)) {
		if s.with(e) == s {
			list = append(list, e)
		}
	}
	return list
}

func TestEachExcuseIsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/development/simulation.md")
	if err != nil {
		t.Fatal(err)
	}
	var documented []string
	for _, row := range regexp.MustCompile("(?m)^\\| `(\\w+)` \\| [0-9, ]+ \\| [^|]+ \\| [^|]+ \\|$").FindAllSubmatch(page, -1) {
		documented = append(documented, string(row[1]))
	}
	if diff := cmp.Diff(excuseNames[:], documented); diff != "" {
		t.Errorf("the table of excuses: -code, +page:\n%s", diff)
	}
}
