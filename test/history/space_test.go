package history

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestForgottenSpace: after a change of its settings, Chroma takes a cosine collection of 0.x for one with l2, and returns the normalized
// vectors of its index. The agent keeps that index, and the log keeps the written vectors.
func TestForgottenSpace(t *testing.T) {
	t.Parallel()
	const cosine = place("default_tenant/default_database/col_cosine")
	h := adopt(t, "testdata/0.5.3-mixed.tar.gz")
	written, directions := h.model[cosine], map[string][]float32{}
	for id, vector := range written {
		directions[id] = normalized(vector)
	}
	change := func(s *served) {
		defer s.stop()
		s.view(cosine, written) // The server now writes all vectors into its index.
		_, collection, err := cosine.open(t, s.client())
		must(t, err)
		body := json.RawMessage(fmt.Sprintf(`{"new_configuration":{"hnsw":{"ef_search":%d}}}`, changedSearch))
		must(t, s.client().Call(t.Context(), http.MethodPut, cosine.path(collection.ID), body, nil))
	}
	want := func(when, folder string, vectors map[string][]float32) {
		s := h.serve(folder)
		defer s.stop()
		if diff := cmp.Diff(vectors, s.view(cosine, written).vectors, cmpopts.EquateApprox(0, 1e-5)); diff != "" {
			t.Errorf("%s: -want, +got:\n%.1000s", when, diff)
		}
	}

	alone := h.copyOf(h.folder)
	change(h.serve(alone))
	want("without the agent", alone, directions)

	h.prepare(h.folder)
	change(h.serveWithAgent(h.folder))
	if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIntact {
		t.Errorf("want intact data, got %+v", status)
	}
	want("with the agent", h.folder, directions)

	restored := backUp(t, h.folder).unpack(t)
	h.prepare(restored)
	want("after a restore", restored, written)

	h.erase = erase.Erasure{Request: "1"}
	h.prepare(h.folder)
	want("after compact", h.folder, written)
}
