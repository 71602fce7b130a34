package compaction

import (
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestRequestInGitIsRemembered(t *testing.T) {
	results := Results{Last: &chroma.CompactResult{Request: "git"}}
	for i := range 3 * mostEarlier {
		results = Observe(Input{Request: "git", Remembered: results}).results.with(&chroma.CompactResult{Request: strconv.Itoa(i)})
	}
	if got := results.Earlier; len(got) != mostEarlier || !slices.Contains(got, "git") {
		t.Errorf("want %d requests, and git among them, got %v", mostEarlier, got)
	}
}

func TestRequestRestartsAtMostOnce(t *testing.T) {
	type outcome struct {
		Restarts bool
		Reason   finding.Reason
	}
	erased := &chroma.CompactResult{Request: "1", State: chroma.CompactErased}
	for name, tc := range map[string]struct {
		agent      Agent
		remembered Results
		held       HeldRestart
		want       outcome
	}{
		"New":        {want: outcome{true, finding.CompactPending}},
		"NoAgent":    {held: HeldRestart{NoAgent: "It is disabled."}, want: outcome{true, finding.CompactUnsupported}},
		"Working":    {agent: Agent{Request: "1", State: AgentWorking}, want: outcome{false, finding.Compacting}},
		"Reported":   {agent: Agent{Request: "1", Report: &chroma.VolumeStatus{Compact: erased}}, want: outcome{false, finding.CompactErased}},
		"Remembered": {remembered: Results{Last: erased}, want: outcome{false, finding.CompactErased}},
		"Crashed":    {agent: Agent{Request: "1", Failure: "It exited."}, want: outcome{false, finding.CompactFailed}},
		"Evicted":    {agent: Agent{Request: "1", Failure: "It exited.", Leaving: true}, want: outcome{false, finding.CompactPending}},
	} {
		c := Observe(Input{Request: "1", Agent: tc.agent, Remembered: tc.remembered})
		result, _ := c.Decide(feature.Input{}, tc.held)
		if diff := cmp.Diff(tc.want, outcome{c.NeedsRestart(), result.Conditions[0].Reason}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
