package valdstore

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

func TestSavedVectorsSurviveCrash(t *testing.T) {
	for _, saves := range []bool{false, true} {
		v, want := newVald(t, 2, 1, plain), map[string]int64{"agent-0": 0, "agent-1": 0}
		for _, agent := range v.agents {
			v.insert(agent, transfer.Record{ID: agent.address, Vector: []float32{1, 2, 3}})
		}
		if saves {
			v.must(v.store().Save(t.Context()))
			want = map[string]int64{"agent-0": 1, "agent-1": 1}
		}
		for _, agent := range v.agents {
			agent.crash()
		}
		if diff := cmp.Diff(want, v.store().StoredCounts(t.Context())); diff != "" {
			t.Errorf("saves=%t: -want, +got:\n%s", saves, diff)
		}
	}
}

// The function holds this distance, and check compares the edge sizes.
func TestInnerProductSearchesWithL2(t *testing.T) {
	edges := standin.Edges{Creation: 30, Search: 40}
	v := newVald(t, 1, 1, standin.Config{Dimension: 3, DistanceType: "ip", ObjectType: "float", Edges: edges})
	agent := v.agents[0]
	v.insert(agent, transfer.Record{ID: "long", Vector: []float32{9, 0, 0}}, transfer.Record{ID: "near", Vector: []float32{1, 1, 0}})
	v.must(v.store().Save(t.Context()))
	found, err := agent.LinearSearch(t.Context(), []float32{1, 0, 0}, 2)
	v.must(err)
	if diff := cmp.Diff([]valdclient.Neighbor{{ID: "near", Distance: 1}, {ID: "long", Distance: 8}}, found); diff != "" {
		t.Errorf("want the distances of l2: -want, +got:\n%s", diff)
	}
	described, err := agent.IndexProperty(t.Context())
	v.must(err)
	if got := described["agent-0"]; got.CreationEdges != edges.Creation || got.SearchEdges != edges.Search {
		t.Errorf("want the edges %v, got %+v", edges, got)
	}
}
