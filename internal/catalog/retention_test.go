package catalog

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// The new backup is from 9:00, and its history begins at 8:00.
func TestReasonsOfRetention(t *testing.T) {
	a, b := fullAt("a", 1, 0, 10, "u", "x"), fullAt("b", 5, 0, 10, "u", "x")
	a3, b6, copied := stepAt("a3", 3, 10, a), stepAt("b6", 6, 10, b), a
	copied.ID, copied.Original = "copy", "a"
	type reasons = map[string]Reason
	for name, tc := range map[string]struct {
		stored, meanwhile []Snapshot
		unreadable        []string
		lineage           string
		last, lost        int
		want              reasons
	}{
		"Policy":       {stored: []Snapshot{a, a3, b}, lineage: "x", last: 1, want: reasons{"a": DeletedByPolicy, "a3": DeletedByPolicy, "b": KeptForSteps}},
		"AfterCompact": {stored: []Snapshot{b, b6}, lineage: "y", last: 1, want: reasons{"b": DeletedByPolicy, "b6": DeletedByPolicy}},
		"StepsGoOn": {
			stored: []Snapshot{a, b}, meanwhile: []Snapshot{stepAt("a10", 10, 10, a)}, lineage: "x", last: 1,
			want: reasons{"a": KeptAsNewest, "a10": KeptAsNewest, "b": KeptForSteps},
		},
		"CoveredSteps":   {stored: []Snapshot{a, a3, b}, want: reasons{"a": KeptByPolicy, "a3": DeletedAsReplaced, "b": KeptByPolicy}},
		"CoveredInCopy":  {stored: []Snapshot{copied, a3, b}, want: reasons{"copy": KeptByPolicy, "a3": DeletedAsReplaced, "b": KeptByPolicy}},
		"CoveredInterim": {stored: []Snapshot{interim(a), a3, b}, want: reasons{"a": DeletedAsReplaced, "a3": DeletedAsReplaced, "b": KeptByPolicy}},
		"LaterSteps":     {stored: []Snapshot{interim(a), stepAt("a6", 6, 10, a), b}, want: reasons{"a": KeptByPolicy, "a6": KeptByPolicy, "b": KeptByPolicy}},
		"ShortHistory":   {stored: []Snapshot{a, a3, fullAt("b", 5, 2, 10, "u", "x")}, want: reasons{"a": KeptByPolicy, "a3": KeptByPolicy, "b": KeptByPolicy}},
		"OtherVolume":    {stored: []Snapshot{a, a3, fullAt("b", 5, 0, 10, "u", "y")}, want: reasons{"a": KeptByPolicy, "a3": KeptByPolicy, "b": KeptByPolicy}},
		"NotYetProven": {
			stored: []Snapshot{a, a3}, meanwhile: []Snapshot{fullAt("c", 10, 0, 10, "u", "x")}, last: 2,
			want: reasons{"a": KeptByPolicy, "a3": KeptByPolicy, "c": KeptAsNewest},
		},
		"LostFull":      {stored: []Snapshot{a3}, want: reasons{"a3": DeletedWithoutFull}},
		"Loss":          {stored: []Snapshot{a, b, b6}, last: 1, lost: 9, want: reasons{"a": DeletedByPolicy, "b": KeptForLoss, "b6": KeptForLoss}},
		"Empty":         {stored: []Snapshot{a}, last: 1, lost: 10, want: reasons{"a": KeptBeforeEmpty}},
		"WasUnreadable": {stored: []Snapshot{a}, unreadable: []string{"b"}, meanwhile: []Snapshot{b}, last: 1, want: reasons{"a": KeptInDoubt, "b": KeptInDoubt}},
		"OtherObject":   {stored: []Snapshot{fullAt("b", 5, 0, 10, "v", "x")}, last: 1, want: reasons{}},
	} {
		has := Contents{Records: 10 - tc.lost, Lineage: tc.lineage, History: coverage.Span{From: oclock(8), To: oclock(9)}}
		draft := New(Listing{tc.stored, tc.unreadable}).Draft(Request{Of: demo("u")}, has, oclock(9))
		saved, got := draft.Snapshot(), reasons{}
		saved.ID, tc.want["new"] = "new", KeptAsNewest
		all := catalogOf(slices.Concat(tc.stored, tc.meanwhile, []Snapshot{saved})...)
		for _, verdict := range all.Retain(saved.backup(), map[string]int{"last": tc.last}) {
			got[verdict.Backup.lastSnapshot()] = verdict.Reason
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestRepeatedSteps(t *testing.T) {
	a := fullAt("a", 1, 0, 10, "u", "x")
	stored := []Snapshot{stepAt("a3", 3, 10, a), a, stepAt("a2", 2, 10, a)}
	got := map[string][]string{
		"Own":               catalogOf(stored...).RepeatedSteps(demo("u")),
		"OtherObject":       catalogOf(stored...).RepeatedSteps(demo("v")),
		"IncompleteListing": New(Listing{stored, []string{"b"}}).RepeatedSteps(demo("u")),
	}
	if diff := cmp.Diff(map[string][]string{"Own": {"a2"}, "OtherObject": nil, "IncompleteListing": nil}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// The time for each backup must not grow with their number.
func BenchmarkRetain(b *testing.B) {
	for _, count := range []int{1000, 10_000} {
		b.Run(strconv.Itoa(count), func(b *testing.B) {
			listing, began := Listing{}, time.Unix(1_800_000_000, 0)
			for i := range count {
				at := began.Add(time.Duration(i) * time.Hour)
				one := Backup{
					Records: 100, Copied: at, Of: "apps/demo", UID: "u", Time: at,
					place: place{order: at, after: at.Add(-time.Hour)}, recordedLosses: []string{noLoss},
				}.snapshot()
				one.ID = fmt.Sprintf("%016x", uint64(i+1)*0x9e3779b97f4a7c15)
				listing.Snapshots = append(listing.Snapshots, one)
			}
			for b.Loop() {
				all := New(listing)
				all.Retain(all.Backups("apps/demo")[count-1], nil)
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*count), "µs/backup")
		})
	}
}
