package volume_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestVecturaDBLoadsIndexWithoutLengths: only a cosine index uses length.bin, but VecturaDB refuses each index if that file is too short.
func TestVecturaDBLoadsIndexWithoutLengths(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(server.VecturaDB)
	s.call(http.MethodPost, "", json.RawMessage(`{"name":"docs","configuration":{"hnsw":{"sync_threshold":5}}}`), nil)
	must(t, s.chroma.Add(t.Context(), s.id("docs"), numbered(0, 10)))
	want := s.metadata("docs")
	s.stop()
	must(t, os.Truncate(filepath.Join(indexOf(t, s.folder), "length.bin"), 4))
	s.start(server.VecturaDB)
	s.want("docs", want)
}

// TestVecturaDBServesRecordsWithoutVectors: the log was purged and the index is lost, as in an incomplete backup.
func TestVecturaDBServesRecordsWithoutVectors(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.running = server.Start(t, server.Require(t, server.VecturaDB), server.Options{Volume: s.folder})
	s.chroma = patientClient(s.running)
	s.call(http.MethodPost, "", json.RawMessage(`{"name":"docs","configuration":{"hnsw":{"sync_threshold":5}}}`), nil)
	must(t, s.chroma.Add(t.Context(), s.id("docs"), numbered(0, 10)))
	s.stop()
	must(t, os.RemoveAll(indexOf(t, s.folder)))
	execute(t, s.folder, `DELETE FROM embeddings_queue`)
	for range 2 {
		status, err := prepare.Run(t.Context(), s.folder, s.options(server.VecturaDB))
		must(t, err)
		s.running = server.Start(t, server.Require(t, server.VecturaDB), server.Options{Volume: s.folder})
		s.chroma = patientClient(s.running)
		found, err := s.chroma.Get(t.Context(), s.id("docs"), client.Selection{Include: []string{"documents"}})
		must(t, err)
		if diff := cmp.Diff([]any{v1alpha1.VolumeIndexDamaged, 10}, []any{status.State, len(found.IDs)}); diff != "" {
			t.Errorf("state and records: -want, +got:\n%s", diff)
		}
		s.stop()
	}
}
