package upgrade

import (
	"testing"
	"time"
)

func TestProbationDoubts(t *testing.T) {
	first := process{pod: "first"}
	cases := map[string]struct {
		seen []observation
		want bool
	}{
		"Starts":   {[]observation{{reason: "OldServer"}, {reason: "PodTerminating"}, {reason: "PodStarting", process: first}, {state: serverWorking, process: first}}, false},
		"NotReady": {[]observation{{reason: "PodNotReady", process: first}, {state: serverWorking, process: first}}, true},
		"Failed":   {[]observation{{reason: "PodFailed", process: first}}, true},
		"Restart":  {[]observation{{state: serverWorking, process: process{pod: "first", restarts: 1}}}, true},
		"Replaced": {[]observation{{reason: "PodStarting", process: first}, {reason: "PodStarting", process: process{pod: "second"}}}, true},
	}
	for name, tc := range cases {
		var trial stabilityCheck
		for _, seen := range tc.seen {
			trial.after(seen, time.Now())
		}
		if trial.hadTrouble != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, trial.hadTrouble)
		}
	}
}
