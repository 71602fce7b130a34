package history

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestNewIndexKeepsDirections: a cosine search needs no lengths. The vectors still count as lost, until clients write them again.
func TestNewIndexKeepsDirections(t *testing.T) {
	t.Parallel()
	skip.Slow(t)
	for _, version := range []string{"1.5.9", server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			h := &history{t: t, folder: t.TempDir(), version: "1.5.9", keepLog: true, model: model{docs: {}}}
			s := h.serve(h.folder)
			_, err := s.client().CreateCollection(t.Context(), client.Collection{
				Name: "docs", Configuration: []byte(`{"hnsw":{"space":"cosine","sync_threshold":40}}`),
			})
			must(t, err)
			h.send(s, "add", 0, 40)
			s.stop()
			index := filepath.Join(h.folder, h.segments()[docs])
			must(t, os.WriteFile(filepath.Join(index, "length.bin"), make([]byte, 400), 0o600))
			must(t, os.Truncate(filepath.Join(index, "link_lists.bin"), 8))

			h.version = version
			for _, first := range []int{40, 0} { // New records, and then the lost ones.
				if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIndexDamaged {
					t.Fatalf("before the write from %d: want a damaged index, got %+v", first, status)
				}
				s = h.serveWithAgent(h.folder)
				if got := s.view(docs, h.model[docs]).recall; got < 1-recallMargin {
					t.Errorf("before the write from %d: want all neighbours, got a recall of %.2f", first, got)
				}
				h.send(s, "upsert", first, 40)
				s.stop()
			}
			if status := h.prepare(h.folder); !promises(status) {
				t.Errorf("want protected data, got %+v", status)
			}
			s = h.serveWithAgent(h.folder)
			defer s.stop()
			if diff := cmp.Diff(h.model[docs], s.view(docs, h.model[docs]).vectors, cmp.Comparer(same)); diff != "" {
				t.Errorf("-want, +got:\n%.1000s", diff)
			}
		})
	}
}
