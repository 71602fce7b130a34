//go:build e2e && linux && bench

package e2e

import (
	"io/fs"
	"path/filepath"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/imports"
)

// TestMeasureImports also has a Pod of the last release, which keeps its agent when the function is upgraded.
func TestMeasureImports(t *testing.T) {
	s := newSceneOfRivals(t, 3)
	current := s.currentBuild()
	s.installBuild(s.buildCommit(releases.G))
	s.apply(manifest("earlier", "1.5.9", nil))
	s.waitReady("earlier", "1.5.9")
	s.installBuild(current)
	r, names := newRivals(s), []string{"alone", "earlier", "shortest"}
	if objects.AgentOf(s.pod("earlier")).Image == objects.AgentOf(s.pod("shortest")).Image {
		t.Fatal("want the earlier agent in the earlier Pod")
	}
	data, err := imports.New(t.Context(), r.records)
	s.must(err)
	time.Sleep(15 * time.Second) // The Services get their endpoints.
	var targets []imports.Target
	for _, name := range names {
		target, err := data.Open(t.Context(), r.clientOf(name))
		s.must(err)
		targets = append(targets, target)
	}
	at := 0
	for _, part := range []struct{ to, batch int }{{r.records - 5300, 1000}, {r.records - 300, 100}, {r.records, 1}} {
		took, err := data.Import(t.Context(), at, part.to, part.batch, targets...)
		s.must(err)
		s.logf("RESULT %d records in batches of %d, for %q: %v", part.to-at, part.batch, names, took)
		at = part.to
	}
	took, err := data.Replace(t.Context(), 101, targets...)
	s.must(err)
	s.logf("RESULT replacing the chunks of a file, for %q: %v", names, took)
	for _, name := range names {
		s.logf("RESULT the files of %s: %d MB", name, s.bytesIn(s.folderOf(name))/1e6)
	}
}

func (s *scene) bytesIn(folder string) (size int64) {
	s.must(filepath.Walk(folder, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			size += info.Size()
		}
		return err
	}))
	return size
}
