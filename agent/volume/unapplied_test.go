package volume_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestUnknownFormatWithSparseWritesRefusesChroma follows the advice of the refusal. A known server with one more migration stands for a
// later preview.
func TestUnknownFormatWithSparseWritesRefusesChroma(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	const later = "1.0.0-preview.9"
	s := newShared(t)
	startAs := func(version, program string) {
		t.Helper()
		s.stop()
		if status, err := prepare.Run(t.Context(), s.folder, s.options(version)); err != nil || status.State != v1alpha1.VolumeNotChecked {
			t.Fatalf("before %s: want data that is not checked, got %+v: %v", version, status, err)
		}
		s.running = server.Start(t, server.Require(t, program), server.Options{Volume: s.folder})
		s.chroma = patientClient(s.running)
	}
	startAs(later, server.VecturaDB)
	entries := ""
	for name, metadata := range map[string]string{"sparse": words(7, "new"), "dense": `{"n":1}`} {
		s.create(name, true)
		s.write(name, "add", "applied", words(1, "old"))
		entries += fmt.Sprintf(`INSERT INTO embeddings_queue (topic, id, operation, vector, encoding, metadata)
			VALUES ('%s', 'waiting', 0, x'0000803f0000803f', 'FLOAT32', '%s');`, (&chromadb.Collection{ID: s.id(name)}).Topic(), metadata)
	}
	s.stop()
	migrate(t, s.folder, "metadb", `ALTER TABLE embeddings ADD COLUMN other BLOB`)
	execute(t, s.folder, entries)
	before := s.sums()
	got, err := prepare.Run(t.Context(), s.folder, s.options(testVersion))
	must(t, err)
	want := v1alpha1.VolumeStatus{
		State: v1alpha1.VolumeRefused, Collections: []string{"sparse"}, Message: "Collections with such writes: sparse.",
		Versions: map[v1alpha1.Product]string{v1alpha1.ProductVecturaDB: later}, LastProduct: v1alpha1.ProductVecturaDB, LastVersion: later,
	}
	if diff := cmp.Diff(want, got) + cmp.Diff(before, s.sums()); diff != "" {
		t.Errorf("the status and the files: -want, +got:\n%s", diff)
	}

	startAs(later, server.VecturaDB)
	s.call(http.MethodPost, "/"+s.id("sparse")+"/query", json.RawMessage(`{"query_embeddings":[[1,2]]}`), nil)
	startAs(testVersion, testVersion)
	s.want("sparse", map[string]string{"applied": `null`, "waiting": `null`})
	s.write("dense", "add", "new", `null`)
	s.want("dense", map[string]string{"applied": `null`, "waiting": `{"n":1}`, "new": `null`})
}

func TestVecturaDBIsJudgedOnFolderWithoutRecord(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for writer, want := range map[string]v1alpha1.VolumeState{"1.1.1": v1alpha1.VolumeRefused, "1.5.9": v1alpha1.VolumeIntact} {
		s := newShared(t)
		server.StopClean(t, server.Start(t, server.Require(t, writer), server.Options{Volume: s.folder}))
		got, err := prepare.Run(t.Context(), s.folder, s.options(server.VecturaDB))
		must(t, err)
		if diff := cmp.Diff(want, got.State); diff != "" {
			t.Errorf("after %s: %s: -want, +got:\n%s", writer, got.Message, diff)
		}
	}
}
