package valdstore

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
)

func TestBackupCountsEachAgent(t *testing.T) {
	t.Parallel()
	v := newVald(t, 2, 1, plain)
	v.insert(v.agents[0], vectors(5)...)
	v.insert(v.agents[1], vectors(3)...)
	for _, second := range []int64{3, 0} {
		store := v.store()
		_, err := archive.Save(t.Context(), store, t.TempDir(), func(transfer.Progress) {})
		v.must(err)
		if diff := cmp.Diff(map[string]int64{"agent-0": 5, "agent-1": second}, store.AgentCounts()); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
		v.agents[1].crash()
	}
}
