package history

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A kill leaves a file of an index short. The kubelet then restarts the server, but not the agent's check.
func TestTornIndexIsFoundAfterRestart(t *testing.T) {
	t.Parallel()
	skip.Slow(t)
	for name, tc := range map[string]struct {
		version, emptied string
		records          int
		want             bool
	}{
		"Whole":             {"1.5.9", "", 100, false},
		"Links":             {"1.4.1", "link_lists.bin", 100, true},
		"IDs":               {"1.5.9", "index_metadata.pickle", 100, true},
		"FirstIndex":        {"1.5.9", "header.bin", 5, false},
		"VecturaDBWhole":    {server.VecturaDB, "", 5, false},
		"VecturaDBVectors":  {server.VecturaDB, "data_level0.bin", 100, true},
		"VecturaDBFirstOne": {server.VecturaDB, "header.bin", 5, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLeak(t, tc.version, true)
			l.prepare(l.folder)
			s := l.serveWithAgent(l.folder)
			l.writer.chroma = s.client()
			r := request{place: docs, verb: "add", vectors: l.writer.vectors(tc.records, 8)}
			for i := range tc.records {
				r.ids = append(r.ids, fmt.Sprint(i))
			}
			l.create(docs, "l2", 30)(r)
			if tc.emptied != "" {
				must(t, os.Truncate(filepath.Join(l.folder, l.segments()[docs], tc.emptied), 0))
			}
			type verdicts struct{ FirstServer, Restarted, NextPod bool }
			got := verdicts{FirstServer: s.hasTornIndex()}
			must(t, s.running.Kill())
			s.restart()
			if got.Restarted = s.hasTornIndex(); !got.Restarted {
				s.want("after the restart", l.writer.journal.contents())
			}
			s.stop()
			l.boots-- // The same node.
			l.prepare(l.folder)
			s = l.serveWithAgent(l.folder)
			got.NextPod = s.hasTornIndex()
			if diff := cmp.Diff(verdicts{Restarted: tc.want}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			s.want("in the next Pod", l.writer.journal.contents())
		})
	}
}

// hasTornIndex says whether the agent beside the server would ask for a new Pod.
func (s *served) hasTornIndex() bool {
	indexes := volume.TornIndexes{Folder: s.folder}
	if torn, err := indexes.Look(s.t.Context()); err != nil || len(torn) > 0 {
		s.t.Fatalf("want no verdict at the first look, got %+v: %v", torn, err)
	}
	torn, err := indexes.Look(s.t.Context())
	must(s.t, err)
	return len(torn) > 0
}
