package rollout

import (
	"testing"
	"time"
)

func TestProbationDoubts(t *testing.T) {
	first := Process{Pod: "first"}
	cases := map[string]struct {
		seen []Observation
		want bool
	}{
		"Starts": {
			[]Observation{{Reason: "OldServer"}, {Reason: "PodTerminating"}, {Reason: "PodStarting", Process: first}, {State: Working, Process: first}}, false,
		},
		"NotReady": {[]Observation{{Reason: "PodNotReady", Process: first}, {State: Working, Process: first}}, true},
		"Failed":   {[]Observation{{Reason: "PodFailed", Process: first}}, true},
		"Restart":  {[]Observation{{State: Working, Process: Process{Pod: "first", Restarts: 1}}}, true},
		"Replaced": {[]Observation{{Reason: "PodStarting", Process: first}, {Reason: "PodStarting", Process: Process{Pod: "second"}}}, true},
	}
	for name, tc := range cases {
		var trial StabilityCheck
		for _, seen := range tc.seen {
			trial.After(seen, time.Now())
		}
		if trial.HadTrouble != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, trial.HadTrouble)
		}
	}
}
