package state

import (
	"testing"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/versions"
)

func TestPageCacheIsTrusted(t *testing.T) {
	here, there := Host{Boot: "a", PVC: "1"}, Host{Boot: "b", PVC: "1"}
	good := func(change func(*State)) State {
		s := State{Host: here, Record: versions.Record{Starts: 2}, Prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact}}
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
