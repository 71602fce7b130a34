package history

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A vectorSet tells vectors by their addresses, so a later write of a record is not in it. Nothing changes a set.
type vectorSet map[*float32]bool

func (set vectorSet) with(vectors [][]float32) vectorSet {
	all := vectorSet{}
	maps.Copy(all, set)
	for _, vector := range vectors {
		all[&vector[0]] = true
	}
	return all
}

func (set vectorSet) has(vector []float32) bool { return len(vector) > 0 && set[&vector[0]] }

// forgotten follows the vectors that Chroma can have normalized for good: see TestForgottenSpace.
type forgotten struct {
	// collections that have lost their space, by their IDs.
	collections    []string
	inIndex, inLog vectorSet
}

// note the vectors of each collection that has lost its space on this server. The next servers normalize no more.
func (f *forgotten) note(s *served, written journal) {
	for p, vectors := range written.contents().vectors() {
		_, collection, err := p.open(s.t, s.client())
		must(s.t, err)
		if collection.Metadata["hnsw:space"] != "cosine" || spaceOf(s.t, collection) == "cosine" || slices.Contains(f.collections, collection.ID) {
			continue
		}
		f.collections = append(f.collections, collection.ID)
		f.inIndex = f.inIndex.with(slices.Collect(maps.Values(vectors)))
	}
}

// noteFirstRepair notes the vectors of each rebuilt index. The first agent builds a cosine index even after
// Chroma has forgotten the space.
func (f *forgotten) noteFirstRepair(s *served, written journal, status v1alpha1.VolumeStatus) {
	if status.State != v1alpha1.VolumeIndexRebuilt {
		return
	}
	for p, vectors := range written.contents().vectors() {
		if _, _, name := p.parts(); !slices.Contains(status.Collections, name) {
			continue
		}
		_, collection, err := p.open(s.t, s.client())
		must(s.t, err)
		if slices.Contains(f.collections, collection.ID) {
			f.inIndex = f.inIndex.with(slices.Collect(maps.Values(vectors)))
		}
	}
}

// fork copies the vectors that the index returns into the log.
func (f *forgotten) fork(vectors [][]float32) {
	f.inLog = f.inLog.with(slices.DeleteFunc(slices.Clone(vectors), func(vector []float32) bool { return !f.inIndex.has(vector) }))
}

// refillLog from the indexes.
func (f *forgotten) refillLog() { f.inLog = f.inIndex }

// rebuildIndexes from the log.
func (f *forgotten) rebuildIndexes() { f.inIndex = f.inLog }

// TestForgottenSpace: after a change of its settings, Chroma takes a cosine collection of 0.x for one with l2, and returns the normalized
// vectors of its index. The agent keeps that index, and the log keeps the written vectors.
func TestForgottenSpace(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	const cosine = place("default_tenant/default_database/col_cosine")
	h := adopt(t, "testdata/0.5.3-mixed.tar.gz")
	written, returned := h.model[cosine], map[string][]float32{}
	for id, vector := range written {
		returned[id] = normalized(vector)
	}
	send := func(s *served, method, route string, body any) {
		defer s.stop()
		s.view(cosine, written) // The server now writes all vectors into its index.
		_, collection, err := cosine.open(t, s.client())
		must(t, err)
		must(t, s.client().Call(t.Context(), method, cosine.path(collection.ID)+route, body, nil))
	}
	change := func(s *served, search int) {
		send(s, http.MethodPut, "", json.RawMessage(fmt.Sprintf(`{"new_configuration":{"hnsw":{"ef_search":%d}}}`, search)))
	}
	want := func(when, folder string, vectors map[string][]float32) {
		s := h.serve(folder)
		defer s.stop()
		if diff := cmp.Diff(vectors, s.view(cosine, written).vectors, cmpopts.EquateApprox(0, 1e-5)); diff != "" {
			t.Errorf("%s: -want, +got:\n%.1000s", when, diff)
		}
	}

	alone := h.copyOf(h.folder)
	change(h.serve(alone), changedSearch)
	want("without the agent", alone, returned)

	h.prepare(h.folder)
	change(h.serveWithAgent(h.folder), changedSearch)
	later := client.Records{}
	for i, vector := range slices.Repeat(queriesOf(len(written["r4"])), 20) { // So many that they reach the index on disk.
		id, vector := fmt.Sprint("later", i), slices.Concat([]float32{float32(i) / 400}, vector[1:])
		later.IDs, later.Embeddings = append(later.IDs, id), append(later.Embeddings, vector)
		written[id], returned[id] = vector, vector
	}
	send(h.serve(h.folder), http.MethodPost, "/add", later)
	if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIntact {
		t.Errorf("want intact data, got %+v", status)
	}
	want("with the agent", h.folder, returned)

	restored := backUp(t, h.folder).unpack(t)
	h.prepare(restored)
	want("after a restore", restored, written)

	reset := h.copyOf(h.folder)
	change(h.serve(reset), 100)
	h.prepare(reset)
	want("with the default again", reset, written)
	s := h.serve(reset)
	if got := s.view(cosine, written); got.recall < 0.95 {
		t.Errorf("with the default again: want the neighbours of cosine, got a recall of %.2f in %s", got.recall, got.space)
	}
	s.stop()

	h.erase = erase.Erasure{Request: "1"}
	h.prepare(h.folder)
	want("after compact", h.folder, written)
}
