package history

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withoutLengths has an index with this length.bin. The log keeps only the last write, a deletion, so it can correct no vector.
func withoutLengths(t *testing.T, lengths []byte) (h *history, index string) {
	t.Helper()
	h = &history{t: t, folder: t.TempDir(), version: "1.5.9", keepLog: true, model: model{docs: {}}}
	s := h.serve(h.folder)
	_, err := s.client().CreateCollection(t.Context(), client.Collection{
		Name: "docs", Configuration: []byte(`{"hnsw":{"space":"cosine","sync_threshold":40}}`),
	})
	must(t, err)
	h.send(s, "add", 0, 39)
	h.send(s, "delete", 0, 1)
	s.stop()
	index = filepath.Join(h.folder, h.segments()[docs])
	must(t, os.WriteFile(filepath.Join(index, "length.bin"), lengths, 0o600))
	return h, index
}

// TestLostLengths: a cosine search needs no lengths. The vectors still count as lost, until clients write them again.
func TestLostLengths(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		version string
		lengths []byte
		builds  int
	}{
		"NewIndex":             {"1.5.9", make([]byte, 400), 1},
		"NewIndexOfVecturaDB":  {server.VecturaDB, make([]byte, 400), 1},
		"KeptIndex":            {"1.5.9", make([]byte, 400), 0},
		"Negative":             {"1.5.9", hnsw.Encode(slices.Repeat([]float32{-3}, 39)), 0},
		"ShortFile":            {"1.5.9", nil, 0},
		"ShortFileOfVecturaDB": {server.VecturaDB, make([]byte, 6), 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, index := withoutLengths(t, tc.lengths)
			if tc.builds > 0 {
				must(t, os.Truncate(filepath.Join(index, "link_lists.bin"), 8))
			}

			h.version = tc.version
			for _, first := range []int{40, 0} { // New records, and then the lost ones.
				if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIndexDamaged {
					t.Fatalf("before the write from %d: want a damaged index, got %+v", first, status)
				}
				if aside := hnsw.Aside(index); len(aside) != tc.builds {
					t.Errorf("before the write from %d: want %d old indexes, got %q", first, tc.builds, aside)
				}
				s := h.serveWithAgent(h.folder)
				got := s.view(docs, h.model[docs])
				if got.recall < 1-recallMargin {
					t.Errorf("before the write from %d: want all neighbours, got a recall of %.2f", first, got.recall)
				}
				for id, vector := range got.vectors {
					if !same(h.model[docs][id], vector) && slices.ContainsFunc(vector, func(x float32) bool { return x > 1e-44 || x < -1e-44 }) {
						t.Errorf("before the write from %d: want the vector of %s or zeros, got %v", first, id, vector)
					}
				}
				h.send(s, "upsert", first, 40)
				s.stop()
			}
			if status := h.prepare(h.folder); !promises(status) {
				t.Errorf("want protected data, got %+v", status)
			}
			s := h.serveWithAgent(h.folder)
			defer s.stop()
			if diff := cmp.Diff(h.model[docs], s.view(docs, h.model[docs]).vectors, cmp.Comparer(same)); diff != "" {
				t.Errorf("-want, +got:\n%.1000s", diff)
			}
		})
	}
}

func TestLostLengthsStopNoLaterRepair(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	h, index := withoutLengths(t, make([]byte, 400))
	must(t, os.Truncate(filepath.Join(index, "link_lists.bin"), 8))
	h.prepare(h.folder)
	old := t.TempDir()
	must(t, os.CopyFS(old, os.DirFS(index)))
	s := h.serveWithAgent(h.folder)
	h.send(s, "add", 40, 40)
	s.stop()
	must(t, os.RemoveAll(index))
	must(t, os.CopyFS(index, os.DirFS(old)))

	if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIndexDamaged {
		t.Errorf("want a damaged index, got %+v", status)
	}
	s = h.serveWithAgent(h.folder)
	defer s.stop()
	if got := s.view(docs, h.model[docs]).recall; got < 1-recallMargin {
		t.Errorf("want all neighbours, got a recall of %.2f", got)
	}
}

// TestLengthsLostBeforeAgent: the server has written new lengths behind the lost ones, so the zeros end within a page.
func TestLengthsLostBeforeAgent(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	h, _ := withoutLengths(t, make([]byte, 400))
	s := h.serve(h.folder)
	h.send(s, "add", 40, 40)
	s.stop()
	for start := range 2 {
		if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIndexDamaged {
			t.Errorf("start %d: want a damaged index, got %+v", start, status)
		}
	}
}
