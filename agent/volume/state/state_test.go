package state

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/versions"
)

func TestPageCacheIsTrusted(t *testing.T) {
	here, there := Host{Boot: "a", PVC: "1"}, Host{Boot: "b", PVC: "1"}
	good := func(change func(*State)) State {
		s := State{Host: here, Prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact}, Record: versions.Record{Starts: 2}}
		change(&s)
		return s
	}
	cases := map[string]struct {
		state State
		host  Host
		want  bool
	}{
		"SameNode":         {good(func(*State) {}), here, true},
		"AfterReboot":      {good(func(*State) {}), there, false},
		"Synced":           {good(func(s *State) { s.Synced = "files" }), there, true},
		"SyncedOtherFiles": {good(func(s *State) { s.Synced = "earlier" }), there, false},
		"SyncedClone":      {good(func(s *State) { s.Synced = "files" }), Host{Boot: "b", PVC: "2"}, false},
		"SyncedButAsked":   {good(func(s *State) { s.Synced, s.CheckAll = "files", true }), there, false},
		"RestoredVolume":   {good(func(*State) {}), Host{Boot: "a", PVC: "2"}, false},
		"UnknownNode":      {good(func(s *State) { s.Host.Boot = "" }), Host{PVC: "1"}, false},
		"ServerWithoutUs":  {good(func(s *State) { s.Record.Starts = 1 }), here, false},
		"OneServerInPod":   {good(func(s *State) { s.FirstStart = 2 }), here, true},
		"ServerRestarted":  {good(func(s *State) { s.FirstStart = 1 }), here, false},
		"UserWantsACheck":  {good(func(s *State) { s.CheckAll = true }), here, false},
		"DamagedBefore":    {good(func(s *State) { s.Prepared.State = v1alpha1.VolumeIndexDamaged }), here, false},
		"NotCheckedBefore": {good(func(s *State) { s.Prepared.State = v1alpha1.VolumeNotChecked }), here, false},
		"NoState":          {State{}, here, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.state.Trusted(tc.host, 2, "files"); got != tc.want {
				t.Errorf("trusted(%+v): want %t, got %t", tc.host, tc.want, got)
			}
		})
	}
}

func january(day int) time.Time { return time.Date(2026, 1, day, 0, 0, 0, 0, time.UTC) }

func fullState() State {
	return State{
		Checked: january(1), Erased: &v1alpha1.CompactResult{Request: "1", State: v1alpha1.CompactErased},
		BackedUp: january(2), RestartedFor: 7, Receipt: receipt.Parse("V/3/S/P/c"),
		Record: versions.Record{Starts: 3}, Migration: Migration{Pending: true, Count: 18}, Lineage: "line", Copied: january(3),
		SuspectVectors: true, WarnUntil: 4, Log: LogShortened, OnlyInLog: true, CompactionFailure: "failure", CheckAll: true,
		Host: Host{Boot: "a", PVC: "1"}, KeepLog: true, Tuning: v1alpha1.TuningStandard, FirstStart: 2,
		ReportedStart: 3, Prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact},
		Unprotected: "doubt", Stall: &Stall{Collections: []string{"docs"}, Restart: true, Torn: true}, Changed: true, Synced: "digest", LeftWAL: true,
		Needs: v1alpha1.Needs{Size: 400, FileSystem: 200, Full: true}, FreeForIndexes: 6, Unshrunk: 5,
	}
}

func TestCopyHasOnlyOriginAndHistory(t *testing.T) {
	want := State{
		Record: versions.Record{Starts: 3}, Migration: Migration{Pending: true, Count: 18}, Lineage: "line", Copied: january(9),
		Log: LogCopied,
	}
	if diff := cmp.Diff(want, fullState().ForCopy(january(9))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
