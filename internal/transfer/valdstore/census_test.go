package valdstore

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/transfer"
)

func (v *vald) census(before Baseline) Census {
	v.Helper()
	store := v.store()
	v.read(store)
	census, err := store.Census(v.Context(), before)
	v.must(err)
	return census
}

func (v *vald) removeFrom(agent *server, records []transfer.Record) {
	v.Helper()
	for _, record := range records {
		v.must(agent.Remove(v.Context(), record.ID))
	}
}

func (v *vald) insertNow(into *server, records []transfer.Record) {
	v.Helper()
	for _, record := range records {
		record.Timestamp = 0
		v.insert(into, record)
	}
}

func TestSampleShowsLostIndex(t *testing.T) {
	t.Parallel()
	all := vectors(140)
	first, second, later := all[:40], all[40:80], all[80:]
	loseAndAdd := func(records []transfer.Record) func(*vald) {
		return func(v *vald) {
			v.agents[1].crash()
			v.insert(v.agents[1], records...)
		}
	}
	update := func(to int) func(*vald) { // The gateway removes a vector, and inserts it into any agent.
		return func(v *vald) {
			v.removeFrom(v.agents[1], second)
			v.insertNow(v.agents[to], second)
		}
	}
	lost := []string{"agent-1"}
	for name, tc := range map[string]struct {
		has    []transfer.Record
		change func(*vald)
		want   []string
	}{
		"Emptied":     {second, loseAndAdd(nil), lost},
		"FewNew":      {second, loseAndAdd(later[:6]), lost},
		"MoreNew":     {second, loseAndAdd(later), lost},
		"LostReplica": {first, loseAndAdd(later), lost},
		"HalfSentAgain": {second, func(v *vald) {
			v.agents[1].crash()
			v.insertNow(v.agents[1], second[:20])
		}, lost},
		"Restored":    {second, loseAndAdd(second), nil},
		"AlwaysEmpty": {nil, loseAndAdd(later), nil},
		"AllUpdated":  {second, update(1), nil},
		"AllMoved":    {second, update(0), nil},
		"MostRemoved": {second, func(v *vald) { v.removeFrom(v.agents[1], second[:30]) }, nil},
		"RestartWithIndex": {second, func(v *vald) {
			v.must(v.agents[1].CreateAndSaveIndex(v.Context()))
			v.agents[1].crash()
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v := newVald(t, 2, 1, plain)
			v.insert(v.agents[0], first...)
			v.insert(v.agents[1], tc.has...)
			before := v.census(Baseline{})
			if diff := cmp.Diff(map[string]int64{"agent-0": 40, "agent-1": int64(len(tc.has))}, before.Counts); diff != "" {
				t.Errorf("the counts: -want, +got:\n%s", diff)
			}
			restarts := map[string]arguments.ValdRestart{"agent-1": {Time: time.Now()}}
			tc.change(v)
			got := v.census(Baseline{Counts: before.Counts, Samples: before.Samples, Restarts: restarts})
			if diff := cmp.Diff(Census{Lost: tc.want}, got, cmpopts.IgnoreFields(got, "Counts", "Samples")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestNewIDsAreNoLostIndex(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 2, 1, plain), vectors(160)
	v.insert(v.agents[0], all[:40]...)
	v.insert(v.agents[1], all[40:80]...)
	last := v.census(Baseline{})
	longAgo := map[string]arguments.ValdRestart{"agent-1": {Time: time.Now()}}
	before := Baseline{Time: time.Now(), Counts: last.Counts, Samples: last.Samples, Restarts: longAgo}
	v.insertNow(v.agents[0], all[80:120])
	v.insertNow(v.agents[1], all[120:])
	v.removeFrom(v.agents[0], all[:40])
	v.removeFrom(v.agents[1], all[40:80])
	for backup := range 3 {
		last = v.census(before)
		if diff := cmp.Diff(Census{Counts: before.Counts}, last, cmpopts.IgnoreFields(last, "Samples")); diff != "" {
			t.Errorf("backup %d: -want, +got:\n%s", backup, diff)
		}
		before.Time, before.Samples = time.Now(), last.Samples
	}
	if got := len(parseSample(last.Samples["agent-1"])); got != sampleSize {
		t.Errorf("want a sample again, got %d vectors", got)
	}
}

func TestRestartShowsLostIndexWithoutSample(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 2, 1, plain), vectors(10)
	v.insert(v.agents[0], all[:5]...)
	v.insert(v.agents[1], all[5:]...)
	timeOf := func(vector int) time.Time { return time.Unix(0, all[vector].Timestamp) }
	restart := func(before int, restored int64) map[string]arguments.ValdRestart {
		return map[string]arguments.ValdRestart{"agent-1": {Time: timeOf(before), Restored: restored}}
	}
	second, counts := []string{"agent-1"}, map[string]int64{"agent-1": 3}
	twice := map[string]arguments.ValdRestart{"agent-1": {Time: timeOf(8), Earlier: []time.Time{timeOf(5), timeOf(0)}}}
	doubted := v.census(Baseline{Restarts: restart(5, 0)})
	for name, tc := range map[string]struct {
		before Baseline
		want   Census
	}{
		"AddedAgent":     {Baseline{}, Census{}},
		"KeptIndex":      {Baseline{Restarts: restart(6, 3)}, Census{}},
		"FilledLater":    {Baseline{Restarts: restart(0, 0)}, Census{}},
		"AfterRestore":   {Baseline{Restarts: restart(0, 3)}, Census{Lost: second}},
		"EarlierRelease": {Baseline{timeOf(4), counts, nil, restart(5, 0)}, Census{Lost: second}},
		"FirstBackup":    {Baseline{Restarts: restart(5, 0)}, Census{StartedEmpty: second}},
		"SecondBackup":   {Baseline{timeOf(9), doubted.Counts, doubted.Samples, restart(5, 0)}, Census{StartedEmpty: second}},
		"SecondRestart":  {Baseline{Restarts: twice}, Census{StartedEmpty: second}},
		"ReportedLate":   {Baseline{timeOf(9), counts, map[string]string{"agent-1": unjudged}, restart(5, 0)}, Census{StartedEmpty: second}},
		"Handled":        {Baseline{timeOf(9), doubted.Counts, doubted.Samples, nil}, Census{}},
	} {
		if diff := cmp.Diff(tc.want, v.census(tc.before), cmpopts.IgnoreFields(tc.want, "Counts", "Samples")); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

// Backups keep samples, so another hash or layout would blame each agent after an upgrade.
func TestSampleKeepsItsFormat(t *testing.T) {
	want := sample{{Hash: hashOf("abc"), Version: 1, Replicas: 2}}
	if diff := cmp.Diff(want, parseSample("ungWv48Bz-oAAQAC")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func FuzzParseSample(f *testing.F) {
	f.Add("ungWv48Bz-oAAQAC")
	f.Add("ungW")
	f.Fuzz(func(t *testing.T, text string) {
		parsed := parseSample(text)
		if diff := cmp.Diff(parsed, parseSample(parsed.String()), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}
