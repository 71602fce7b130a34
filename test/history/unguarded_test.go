package history

import (
	"fmt"
	"maps"
	"slices"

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
		logged := fmt.Sprintf(`SELECT count(*) FROM embeddings_queue WHERE vector = x'%x';`, hnsw.Encode(written))
		if !slices.Equal(written, then.model[p][id]) || sqlite3(h.t, then.folder, logged) != "0" {
			return false
		}
		s := then.serve(then.copyOf(then.folder))
		defer s.stop()
		return same(wrong, s.view(p, nil).vectors[id])
	})
}
