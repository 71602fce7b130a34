package status

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestLostIndexOutranksOnlyPendingReconciliation(t *testing.T) {
	for before, want := range map[finding.Reason]finding.Reason{
		"": finding.AgentLostIndex, finding.NotReconciled: finding.AgentLostIndex, finding.NodeLost: finding.NodeLost,
	} {
		status := Model{Attention: string(before)}
		addLostIndex(&status, finding.New(finding.AgentLostIndex, nil))
		if diff := cmp.Diff(string(want), status.Attention); diff != "" {
			t.Errorf("after %q: -want, +got:\n%s", before, diff)
		}
	}
}
