package history

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
)

// keepUnguarded copies what a server without the agent has left.
func (h *history) keepUnguarded() {
	then := &history{t: h.t, folder: h.copyOf(h.folder), version: h.version, model: model{}}
	for p, vectors := range h.model {
		then.model[p] = maps.Clone(vectors)
	}
	h.unguarded = append(h.unguarded, then)
}

// lostWithoutAgent proves that no agent could have saved a vector: such a server has acknowledged it, has left it in no entry of its log,
// and returns this wrong one after a restart. Chroma does that with updates in an emptied collection.
func (h *history) lostWithoutAgent(p place, id string, wrong []float32) bool {
	written := h.model[p][id]
	return slices.ContainsFunc(h.unguarded, func(then *history) bool {
		if !slices.Equal(written, then.model[p][id]) || isLogged(h.t, then.folder, written) {
			return false
		}
		s := then.serve(then.copyOf(then.folder))
		defer s.stop()
		return same(wrong, s.view(p, nil).vectors[id])
	})
}

// isLogged says whether an entry of the log has a vector.
func isLogged(t *testing.T, folder string, vector []float32) bool {
	t.Helper()
	return sqlite3(t, folder, fmt.Sprintf(`SELECT count(*) FROM embeddings_queue WHERE vector = x'%x';`, hnsw.Encode(vector))) != "0"
}
