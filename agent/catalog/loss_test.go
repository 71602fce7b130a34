package catalog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// A night has one backup. Its ID is b0. for the first one.
type night struct {
	records      int
	agents       []int64
	uid, confirm string
	// skipped days before it.
	skipped              int
	incomplete, oldAgent bool
}

// nights is a repository.
type nights struct {
	all         []Snapshot
	day, number int
	keepsAll    bool
}

// backUp with keep.last: 1, and return the losses with their states.
func (r *nights) backUp(n night) (states []string) {
	contents := Contents{Records: n.records, Agents: map[string]int64{}}
	for i, count := range n.agents {
		contents.Agents["agent-"+strconv.Itoa(i)] = count
	}
	if n.incomplete {
		contents.Incomplete = []string{"books"}
	}
	r.day += 1 + n.skipped
	of, now := Source{UID: "u" + n.uid, Namespace: "apps", Name: "demo"}, time.Date(2026, 1, r.day, 3, 0, 0, 0, time.UTC)
	losses, _ := LossesAt(r.all, Draft(of, contents, now)).Confirm(n.confirm)
	if !n.oldAgent {
		contents.Losses = losses.Tags()
	}
	saved := Draft(of, contents, now)
	saved.ID, saved.Summary.Size = fmt.Sprintf("b%d.", r.number), int64(n.records)*1e4
	r.number++
	r.all = append(slices.DeleteFunc(r.all, func(s Snapshot) bool {
		return !r.keepsAll && n.records > 0 && s.Host == saved.Host && s.UID() == of.UID && !losses.keeps(s)
	}), saved)
	for _, loss := range LossesAt(r.all, saved) {
		states = append(states, loss.Before.ID+string(loss.State))
	}
	return states
}

func TestLosses(t *testing.T) {
	of := func(records int) night { return night{records: records} }
	anew := func(records int) night { return night{records: records, uid: "new"} }
	vald := func(records int, agents ...int64) night { return night{records: records, agents: agents} }
	full, three := of(1000), vald(900, 300, 300, 300)
	open, refilled := []string{"b0.open"}, []string{"b0.refilled"}
	for name, tc := range map[string]struct {
		nights []night
		want   []string
	}{
		"First":            {[]night{of(0)}, nil},
		"Half":             {[]night{full, of(500)}, nil},
		"LessThanHalf":     {[]night{full, of(499)}, open},
		"SmallOnesFollow":  {[]night{full, of(1), of(2), of(3)}, open},
		"EmptyBetween":     {[]night{full, of(0), of(0), of(1), of(1)}, open},
		"SecondLoss":       {[]night{full, of(400), of(1), of(1)}, []string{"b0.open", "b1.open"}},
		"WeekFromLoss":     {[]night{full, {records: 1, skipped: 30}, {records: 1, skipped: 5}}, open},
		"WeekEnds":         {[]night{full, of(1), {records: 1, skipped: 6}}, nil},
		"WeekOfSecondLoss": {[]night{full, of(400), of(1), {records: 1, skipped: 5}}, []string{"b1.open"}},
		"GrowsPastHalf":    {[]night{full, of(499), of(600)}, open},
		"Back":             {[]night{full, of(1), of(990), of(800)}, refilled},
		"Confirmed":        {[]night{full, of(0), {confirm: "b0"}, of(1)}, nil},
		"ConfirmedAtOnce":  {[]night{full, {records: 1, confirm: "b0"}}, nil},
		"ConfirmsOnlyOne":  {[]night{full, of(400), {records: 1, confirm: "b0"}}, []string{"b1.open"}},
		"WrongID":          {[]night{full, of(1), {records: 1, confirm: "b1"}}, open},
		"AmbiguousID":      {[]night{full, of(400), {records: 1, confirm: "b"}}, []string{"b0.open", "b1.open"}},
		"Incomplete":       {[]night{full, {records: 1, incomplete: true}}, nil},
		"AfterIncomplete":  {[]night{full, {records: 1, incomplete: true}, of(1)}, open},
		"OlderAgent":       {[]night{full, {oldAgent: true}, of(1)}, open},

		"StartedEmpty":     {[]night{full, anew(0), anew(1), anew(2), {uid: "new", records: 3, skipped: 30}}, open},
		"EmptyTwice":       {[]night{full, anew(1), {uid: "third", records: 1}}, open},
		"EarlierEndsEmpty": {[]night{full, of(0), {skipped: 30}, anew(1)}, open},
		"Restored":         {[]night{full, anew(990)}, nil},
		"RestoredLater":    {[]night{full, anew(1), anew(1001)}, nil},
		"OtherCluster":     {[]night{of(1), anew(1000), of(1)}, nil},

		"AgentEmpty":       {[]night{three, vald(600, 300, 0, 300)}, open},
		"AgentGetsWrites":  {[]night{three, vald(605, 300, 5, 300), vald(700, 300, 100, 300)}, open},
		"AgentRestored":    {[]night{three, vald(600, 300, 0, 300), vald(900, 600, 0, 300)}, refilled},
		"ReplicaLost":      {[]night{vald(300, 300, 300), vald(300, 300, 0)}, open},
		"ReplicaCorrected": {[]night{vald(300, 300, 300), vald(300, 300, 0), vald(300, 300, 300)}, refilled},
		"AgentAdded":       {[]night{three, vald(890, 290, 300, 300, 0)}, nil},
		"AgentRemoved":     {[]night{three, vald(600, 300, 300)}, nil},
		"UnevenSameVald":   {[]night{three, vald(900, 900, 0, 0)}, refilled},
		"UnevenNewVald":    {[]night{three, {uid: "new", records: 890, agents: []int64{890, 0, 0}}}, nil},
	} {
		var repository nights
		var got []string
		for _, n := range tc.nights {
			got = repository.backUp(n)
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

// The model remembers each loss itself, and needs no tags.
func TestRetentionKeepsLossesForAWeek(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pruned, whole, ends, last := nights{}, nights{keepsAll: true}, map[string]int{}, 0
		for i := range rapid.IntRange(1, 30).Draw(t, "backups") {
			n := night{
				records: rapid.SampledFrom([]int{0, 1, 40, 499, 500, 1000}).Draw(t, "records"),
				skipped: rapid.IntRange(0, 8).Draw(t, "skipped"),
				confirm: fmt.Sprintf("b%d.", rapid.IntRange(0, 30).Draw(t, "confirm")),
			}
			if diff := cmp.Diff(whole.backUp(n), pruned.backUp(n)); diff != "" {
				t.Fatalf("retention changes the losses: -want, +got:\n%s", diff)
			}
			if 2*n.records < last {
				ends[whole.all[i-1].ID] = whole.day + 7
			}
			delete(ends, n.confirm)
			last = n.records
			want := slices.DeleteFunc(slices.Clone(whole.all[:i]), func(s Snapshot) bool { return ends[s.ID] <= whole.day })
			if diff := cmp.Diff(append(want, whole.all[i]), pruned.all); diff != "" && n.records > 0 {
				t.Fatalf("the snapshots: -want, +got:\n%s", diff)
			}
		}
	})
}

func TestWarningPutsRecentLossFirst(t *testing.T) {
	var r nights
	r.backUp(night{records: 1000, uid: "earlier"})
	r.backUp(night{records: 300, agents: []int64{200, 100}})
	r.backUp(night{records: 200, agents: []int64{200, 0}, skipped: 7})
	const want = "Warning: an earlier backup can have records that this one lacks. " +
		"The backup b1. from 2026-01-02T03:00:00Z has 300 records (3 MB), and the backup b2. has 200. In between, " +
		"the agent agent-1 lost all or almost all its vectors. Retention keeps b1. until 2026-01-17T03:00:00Z. " +
		"The backup b0. from 2026-01-01T03:00:00Z has 1000 records (10 MB), and the backup b2. has 200. " +
		"An earlier object with the same name created b0.."
	if diff := cmp.Diff([]string{want}, lossWarnings(r.all, Last(r.all, "apps/demo"))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func FuzzLossTags(f *testing.F) {
	for _, seed := range []string{"none", "a/2026-01-01T03:00:00Z/1/open/", "a////", "a,b/c:1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		all := []Snapshot{{ID: "a"}, {ID: "b", Tags: []string{"uid=1", "loss=" + text, "agent=" + text}}}
		lossWarnings(all, all[1])
		want := Losses{{Before: all[0], Seen: time.Unix(1, 0), Left: 3, Agent: text, State: LossOpen}}
		got := Draft(Source{}, Contents{Losses: want.Tags(), Agents: map[string]int64{text: 7}}, time.Time{}).Contents()
		if diff := cmp.Diff(want, parseLosses(all, got.Losses)); diff != "" || got.Agents[text] != 7 {
			t.Errorf("with the agents %v: -want, +got:\n%s", got.Agents, diff)
		}
	})
}

func TestFirstBackupNamesLargerPredecessor(t *testing.T) {
	of := func(uid string, records int) Snapshot {
		return Draft(Source{UID: uid, Namespace: "apps", Name: "demo"}, Contents{Records: records}, time.Unix(1, 0))
	}
	for name, tc := range map[string]struct {
		all  []Snapshot
		want bool
	}{
		"GrewFast": {[]Snapshot{of("old", 100)}, true}, "Restored": {[]Snapshot{of("old", 60)}, false},
		"FirstDay": {nil, false}, "SecondBackup": {[]Snapshot{of("new", 70), of("old", 100)}, false},
	} {
		if got := PredecessorNote(tc.all, of("new", 60)); strings.Contains(got, " records (") != tc.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestLatestNamesSkippedEmptyBackup(t *testing.T) {
	of, now := Source{UID: "1", Namespace: "shop", Name: "demo"}, time.Now()
	full, empty := Draft(of, Contents{Records: 2}, now), Draft(of, Contents{}, now.Add(time.Hour))
	first := Draft(of, Contents{Records: 2}, now.Add(-time.Hour))
	full.ID, empty.ID, first.ID = "aaaaaaaa", "bbbbbbbb", "cccccccc"
	for snapshot, want := range map[string]string{
		Latest:   "aaaaaaaa Warning: the newest backup, bbbbbbbb, has no records.",
		full.ID:  "aaaaaaaa Warning: the newest backup, bbbbbbbb, has no records.",
		first.ID: "cccccccc",
	} {
		chosen, err := Choose([]Snapshot{first, full, empty}, Choice{Of: "demo", Snapshot: snapshot})
		if diff := cmp.Diff(want, strings.Join(append([]string{chosen.ID}, chosen.Warnings...), " ")); diff != "" {
			t.Errorf("%s (%v): -want, +got:\n%s", snapshot, err, diff)
		}
	}
}
