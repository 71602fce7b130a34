package catalog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

// A night has one backup. Its ID is b0. for the first one.
type night struct {
	records      int
	agents       []int64
	uid, confirm string
	// restored is the backup that a user has restored since the last night.
	restored string
	// skipped days before it.
	skipped              int
	incomplete, oldAgent bool
}

// nights is a repository.
type nights struct {
	all         []Snapshot
	day, number int
	keepsAll    bool
	restored    Restore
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
	request := Request{Of: of, ConfirmLoss: n.confirm}
	if n.restored != "" {
		r.restored = Restore{Snapshot: n.restored, Time: now.Add(-time.Hour)}
	}
	request.Restored = r.restored
	draft := catalogOf(r.all...).Draft(request, contents, now)
	saved := draft.Snapshot()
	if n.oldAgent {
		saved = without(released(saved), tagLoss)
	}
	saved.ID, saved.Summary.Size = fmt.Sprintf("b%d.", r.number), int64(n.records)*1e4
	r.number++
	r.all = append(r.all, saved)
	if !r.keepsAll {
		expired := catalogOf(r.all...).Retain(saved.backup(), map[string]int{"last": 1}).Expired()
		r.all = slices.DeleteFunc(r.all, func(s Snapshot) bool { return slices.Contains(expired, s.ID) })
	}
	for _, loss := range catalogOf(r.all...).LossesAt(saved.backup()) {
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
		"First":              {[]night{of(0)}, nil},
		"Half":               {[]night{full, of(500)}, nil},
		"LessThanHalf":       {[]night{full, of(499)}, open},
		"SmallOnesFollow":    {[]night{full, of(1), of(2), of(3)}, open},
		"EmptyBetween":       {[]night{full, of(0), of(0), of(1), of(1)}, open},
		"SecondLoss":         {[]night{full, of(400), of(1), of(1)}, []string{"b0.open", "b1.open"}},
		"WeekFromLoss":       {[]night{full, {records: 1, skipped: 30}, {records: 1, skipped: 5}}, open},
		"WeekEnds":           {[]night{full, of(1), {records: 1, skipped: 6}, of(1)}, nil},
		"OneFastClock":       {[]night{full, of(1), {records: 1, skipped: 30}, {records: 1, skipped: -30}}, open},
		"WeekOfSecondLoss":   {[]night{full, of(400), of(1), {records: 1, skipped: 5}, of(1)}, []string{"b1.open"}},
		"GrowsPastHalf":      {[]night{full, of(499), of(600)}, open},
		"BackByAnyWay":       {[]night{full, of(1), of(901), of(500)}, refilled},
		"MostlyBack":         {[]night{full, of(1), of(900)}, open},
		"RestoreOfItsBackup": {[]night{full, of(1), {records: 600, restored: "b0"}, of(500)}, refilled},
		"OtherRestoreFills":  {[]night{full, of(1), {records: 990, restored: "other"}}, refilled},
		"OtherRestore":       {[]night{full, of(1), {records: 1, restored: "b1"}, of(2)}, open},
		"LossAfterRestore":   {[]night{full, {records: 1, restored: "b0"}, of(1)}, open},
		"Confirmed":          {[]night{full, of(0), {confirm: "b0"}, of(1)}, nil},
		"ConfirmedAtOnce":    {[]night{full, {records: 1, confirm: "b0"}}, nil},
		"ConfirmsOnlyOne":    {[]night{full, of(400), {records: 1, confirm: "b0"}}, []string{"b1.open"}},
		"WrongID":            {[]night{full, of(1), {records: 1, confirm: "b1"}}, open},
		"AmbiguousID":        {[]night{full, of(400), {records: 1, confirm: "b"}}, []string{"b0.open", "b1.open"}},
		"Incomplete":         {[]night{full, {records: 1, incomplete: true}}, nil},
		"AfterIncomplete":    {[]night{full, {records: 1, incomplete: true}, of(1)}, open},
		"OlderAgent":         {[]night{full, {oldAgent: true}, of(1)}, open},

		"StartedEmpty":     {[]night{full, anew(0), anew(1), anew(2), {uid: "new", records: 3, skipped: 30}}, open},
		"EmptyTwice":       {[]night{full, anew(1), {uid: "third", records: 1}}, open},
		"EarlierEndsEmpty": {[]night{full, of(0), {skipped: 30}, anew(1)}, open},
		"Restored":         {[]night{full, anew(990)}, nil},
		"RestoredLater":    {[]night{full, anew(1), {uid: "new", records: 1001, restored: "b0"}}, refilled},
		"GrownAfterWeek":   {[]night{full, anew(1), {uid: "new", records: 1001, skipped: 7}, anew(1001)}, nil},
		"OtherCluster":     {[]night{of(1), anew(1000), of(1)}, nil},

		"AgentEmpty":        {[]night{three, vald(600, 300, 0, 300)}, open},
		"AgentGetsWrites":   {[]night{three, vald(605, 300, 5, 300), vald(700, 300, 100, 300)}, open},
		"AgentRestored":     {[]night{three, vald(600, 300, 0, 300), {records: 900, agents: []int64{600, 0, 300}, restored: "b0"}}, refilled},
		"AgentOtherRestore": {[]night{three, vald(600, 300, 0, 300), {records: 900, agents: []int64{600, 0, 300}, restored: "other"}}, open},
		"ReplicaLost":       {[]night{vald(300, 300, 300), vald(300, 300, 0)}, open},
		"ReplicaCorrected":  {[]night{vald(300, 300, 300), vald(300, 300, 0), vald(300, 300, 300)}, open},
		"AgentAdded":        {[]night{three, vald(890, 290, 300, 300, 0)}, nil},
		"AgentRemoved":      {[]night{three, vald(600, 300, 300)}, nil},
		"UnevenSameVald":    {[]night{three, vald(900, 900, 0, 0)}, refilled},
		"UnevenNewVald":     {[]night{three, {uid: "new", records: 890, agents: []int64{890, 0, 0}}}, nil},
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
			want := slices.DeleteFunc(slices.Clone(whole.all[:i]), func(s Snapshot) bool { return ends[s.ID] <= whole.day-1-n.skipped })
			if diff := cmp.Diff(sortedIDs(append(want, whole.all[i])), sortedIDs(pruned.all)); diff != "" && n.records > 0 {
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
		"The backup b1. from 2026-01-02T03:00:00Z has 300 records (2.9 MiB), and the backup b2. has 200. In between, " +
		"agent-1 lost all or almost all vectors. Retention keeps b1. until 2026-01-17T03:00:00Z. " +
		"The backup b0. from 2026-01-01T03:00:00Z has 1,000 records (9.5 MiB), and the backup b2. has 200. " +
		"An earlier object with the same name created b0.."
	if diff := cmp.Diff([]string{want}, catalogOf(r.all...).Warnings(r.all[2].backup())); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func FuzzTags(f *testing.F) {
	for _, seed := range []string{"none", "a/2026-01-01T03:00:00Z/1/open/", "a////", "a,b/c:1", "2026-01-01T03:00:00Z", "a", "b/1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		a := Snapshot{ID: "a", Host: "apps/demo", Tags: []string{"uid=1"}}
		b := Snapshot{ID: "b", Host: "apps/demo", Tags: []string{"uid=1", "order=2026-01-01T03:00:00Z"}}
		steps := Snapshot{ID: "c", Host: "apps/demo:steps"}
		for _, name := range []string{tagLoss, tagAgent, tagSample, tagFollows, tagOrder, tagPeak, tagContinues, tagRecords, tagBranch, tagOrigin, "steps-uid"} {
			b.Tags, steps.Tags = append(b.Tags, tag(name, text)), append(steps.Tags, tag(name, text))
		}
		all := catalogOf(a, b, steps)
		if list, err := all.List("apps/demo", text); err != nil || len(list) != 3 {
			t.Errorf("want three backups, got %v: %v", list, err)
		}
		if slices.Contains(all.Retain(b.backup(), map[string]int{"last": 1}).Expired(), "b") {
			t.Error("retention deletes the new backup")
		}
		want := Losses{{Before: a.backup(), Seen: time.Unix(1, 0), Left: 3, Agent: text, State: LossOpen}}
		has := Contents{Agents: map[string]int64{text: 7}, Samples: map[string]string{text: text}, LostAgent: text}
		got := Backup{Of: "apps/demo", Contents: has, recordedLosses: want.tags()}.snapshot().backup()
		if diff := cmp.Diff(want, parseLosses(catalogOf(a), got), cmpopts.IgnoreUnexported(got)) + cmp.Diff(has, got.Contents); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}

func TestFirstBackupNamesLargerPredecessor(t *testing.T) {
	of := func(uid string, records int) Snapshot {
		return fullAt(uid, 1, 0, records, uid, "")
	}
	for name, tc := range map[string]struct {
		all  []Snapshot
		want bool
	}{
		"GrewFast": {[]Snapshot{of("old", 100)}, true}, "Restored": {[]Snapshot{of("old", 60)}, false},
		"FirstDay": {nil, false}, "SecondBackup": {[]Snapshot{of("new", 70), of("old", 100)}, false},
	} {
		draft := catalogOf(tc.all...).Draft(Request{Of: demo("new")}, Contents{Records: 60}, oclock(2))
		if got := draft.Status("id").Message; strings.Contains(got, " records (") != tc.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestLatestNamesSkippedEmptyBackup(t *testing.T) {
	first, full, empty := fullAt("cccccccc", 1, 0, 2, "u", ""), fullAt("aaaaaaaa", 2, 0, 2, "u", ""), fullAt("bbbbbbbb", 3, 0, 0, "u", "")
	for snapshot, want := range map[string]string{
		Latest:   "aaaaaaaa Warning: the newest backup, bbbbbbbb, has no records.",
		full.ID:  "aaaaaaaa Warning: the newest backup, bbbbbbbb, has no records.",
		first.ID: "cccccccc",
	} {
		all := catalogOf(first, full, empty)
		chosen, err := all.Choose(Choice{Of: "demo", Snapshot: snapshot})
		if diff := cmp.Diff(want, strings.Join(append([]string{chosen.ID}, all.Warnings(chosen)...), " ")); diff != "" {
			t.Errorf("%s (%v): -want, +got:\n%s", snapshot, err, diff)
		}
	}
}

func TestSamplesOutrankNumbersOfAgents(t *testing.T) {
	samples := map[string]string{"a": ""}
	before := Backup{Records: 10, Agents: map[string]int64{"a": 10}, Samples: samples}
	moved := Backup{Records: 9, Agents: map[string]int64{"a": 0, "b": 9}, Samples: samples}
	if agent, _ := lostAgent(before, moved); agent != "" {
		t.Errorf("want no loss after updates have moved the vectors, got one of %s", agent)
	}
}

func TestOnlyLatestBackupHasAlarm(t *testing.T) {
	for name, tc := range map[string]struct {
		records  []int
		restored int
		want     string
	}{
		"Shrunk":         {[]int{1000, 10}, 1, "b0."},
		"BeforeEmptyOne": {[]int{1000, 10, 0}, 1, "b0."},
		"Larger":         {[]int{1000, 10}, 0, ""},
		"RefilledLater":  {[]int{1000, 10, 1000}, 1, ""},
		"NoLoss":         {[]int{1000, 900}, 1, ""},
	} {
		r := nights{keepsAll: true}
		for _, records := range tc.records {
			r.backUp(night{records: records})
		}
		got := ""
		if alarm := catalogOf(r.all...).Alarm(r.all[tc.restored].backup()); alarm != nil {
			got = alarm.Loss.Snapshot
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: the larger backup: -want, +got:\n%s", name, diff)
		}
	}
}
