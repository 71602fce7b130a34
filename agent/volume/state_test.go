package volume

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/versions"
)

func TestPageCacheIsTrusted(t *testing.T) {
	here, there := state.Host{Boot: "a", PVC: "1"}, state.Host{Boot: "b", PVC: "1"}
	good := func(change func(*state.State)) state.State {
		s := state.State{Host: here, Record: versions.Record{Starts: 2}, Prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact}}
		change(&s)
		return s
	}
	cases := map[string]struct {
		state state.State
		host  state.Host
		want  bool
	}{
		"SameNode":         {good(func(*state.State) {}), here, true},
		"AfterReboot":      {good(func(*state.State) {}), there, false},
		"Synced":           {good(func(s *state.State) { s.Synced = "files" }), there, true},
		"SyncedOtherFiles": {good(func(s *state.State) { s.Synced = "earlier" }), there, false},
		"SyncedClone":      {good(func(s *state.State) { s.Synced = "files" }), state.Host{Boot: "b", PVC: "2"}, false},
		"SyncedButAsked":   {good(func(s *state.State) { s.Synced, s.CheckAll = "files", true }), there, false},
		"RestoredVolume":   {good(func(*state.State) {}), state.Host{Boot: "a", PVC: "2"}, false},
		"UnknownNode":      {good(func(s *state.State) { s.Host.Boot = "" }), state.Host{PVC: "1"}, false},
		"ServerWithoutUs":  {good(func(s *state.State) { s.Record.Starts = 1 }), here, false},
		"OneServerInPod":   {good(func(s *state.State) { s.FirstStart = 2 }), here, true},
		"ServerRestarted":  {good(func(s *state.State) { s.FirstStart = 1 }), here, false},
		"UserWantsACheck":  {good(func(s *state.State) { s.CheckAll = true }), here, false},
		"DamagedBefore":    {good(func(s *state.State) { s.Prepared.State = v1alpha1.VolumeIndexDamaged }), here, false},
		"NotCheckedBefore": {good(func(s *state.State) { s.Prepared.State = v1alpha1.VolumeNotChecked }), here, false},
		"NoState":          {state.State{}, here, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.state.Trusted(tc.host, 2, "files"); got != tc.want {
				t.Errorf("trusted(%+v): want %t, got %t", tc.host, tc.want, got)
			}
		})
	}
}

func TestLastBackupIsOfThisVolume(t *testing.T) {
	began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		pvc  string
		want time.Time
	}{"Restart": {"1", began}, "Clone": {"2", time.Time{}}} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			if err := state.Write(folder, state.State{Host: state.Host{PVC: "1"}}); err != nil {
				t.Fatal(err)
			}
			if err := BackedUp(folder, began); err != nil {
				t.Fatal(err)
			}
			if _, err := Prepare(t.Context(), folder, Options{Host: state.Host{PVC: test.pvc}}); err != nil {
				t.Fatal(err)
			}
			if found, err := Describe(t.Context(), folder); err != nil || !found.BackedUp.Equal(test.want) {
				t.Errorf("want %v, got %v: %v", test.want, found.BackedUp, err)
			}
		})
	}
}

// TestCheckIsRequestedOnce because everyone who can reach the agent can request it. If it is killed, the next start must not build the same index
// again.
func TestCheckIsRequestedOnce(t *testing.T) {
	folder := t.TempDir()
	attempt := filepath.Join(folder, "0f0e0d0c-0000-4000-8000-000000000000"+repair.Attempted)
	if err := os.WriteFile(attempt, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	written := func() os.FileInfo {
		if err := CheckAll(folder); err != nil {
			t.Fatal(err)
		}
		file, err := os.Stat(filepath.Join(folder, state.File))
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	if first, second := written(), written(); !os.SameFile(first, second) {
		t.Error("the second request replaced the file")
	}
	if s, err := state.Read(folder); err != nil || !s.CheckAll {
		t.Errorf("want a check, got %+v, %v", s, err)
	}
	if _, err := os.Stat(attempt); err == nil {
		t.Error("the last attempt to build an index was not forgotten")
	}
}
