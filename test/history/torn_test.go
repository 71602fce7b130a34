package history

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A kill leaves a file of an index short. The kubelet then restarts the server, but not the agent's check.
func TestTornIndexIsFoundAfterRestart(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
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
			send := l.create(docs, "l2", 30)
			send(l.upsertFirst(tc.records))
			if tc.emptied != "" {
				must(t, os.Truncate(filepath.Join(l.folder, l.segments()[docs], tc.emptied), 0))
			}
			type verdicts struct{ FirstServer, Restarted, AfterReport, AfterFailedCheck, NextPod, WrittenAgain bool }
			got := verdicts{FirstServer: s.needsNewPod(time.Time{})}
			looked := s.killAndRestart()
			if got.Restarted = s.needsNewPod(looked); !got.Restarted {
				s.want("after the restart", l.writer.journal.contents())
			}
			restart, err := keeper.FindRestart(t.Context(), l.folder, looked)
			must(t, err)
			must(t, errors.Join(restart.Report(l.folder), keeper.ReportStall(l.folder, nil)))
			got.AfterReport = s.needsNewPod(time.Time{}) // The container of watch has restarted too.
			s.stop()
			if tc.want {
				cancelled, cancel := context.WithCancel(t.Context())
				cancel()
				if _, err := prepare.Run(cancelled, l.folder, prepare.Options{}); err == nil {
					t.Fatal("want a check that fails")
				}
				s.client()
				got.AfterFailedCheck = s.needsNewPod(time.Time{})
				s.stop()
			}

			l.boots-- // The same node.
			l.prepare(l.folder)
			s = l.serveWithAgent(l.folder)
			looked = s.killAndRestart()
			got.NextPod = s.needsNewPod(time.Time{})
			s.want("in the next Pod", l.writer.journal.contents())
			l.writer.chroma = s.client()
			send(l.upsertFirst(100))
			got.WrittenAgain = s.needsNewPod(looked)
			if diff := cmp.Diff(verdicts{Restarted: tc.want, AfterReport: tc.want, WrittenAgain: true}, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// An index that the restarted server has written again looks whole, even if it was torn.
func TestKillDuringWritesWarnsWithoutLog(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, tc := range map[string]struct{ keptBefore, keptAfter, writes, want bool }{
		"Kept":      {true, true, true, false},
		"NotKept":   {false, false, true, true},
		"KeptLater": {false, true, true, true},
		"Idle":      {false, false, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLeak(t, "1.5.9", tc.keptBefore)
			l.prepare(l.folder)
			s := l.serveWithAgent(l.folder)
			l.writer.chroma = s.client()
			send := l.create(docs, "l2", 30)
			send(l.upsertFirst(100))
			looked := s.killAndRestart()
			if l.writer.chroma = s.client(); tc.writes {
				send(l.upsertFirst(50))
			}
			restart, err := keeper.FindRestart(t.Context(), l.folder, looked)
			must(t, err)
			must(t, restart.Report(l.folder))
			s.stop()

			l.keepLog = tc.keptAfter
			if diff := cmp.Diff(tc.want, report.HasSuspectVectors(l.prepare(l.folder))); diff != "" {
				t.Errorf("the warning: -want, +got:\n%s", diff)
			}
		})
	}
}

// upsertFirst gives new vectors to the first IDs.
func (l leak) upsertFirst(count int) request {
	r := request{place: docs, verb: "upsert", vectors: l.writer.vectors(count, 8)}
	for i := range count {
		r.ids = append(r.ids, fmt.Sprint(i))
	}
	return r
}

// killAndRestart returns a time at which no server ran.
func (s *served) killAndRestart() time.Time {
	must(s.t, s.running.Kill())
	between := time.Now()
	s.restart()
	return between
}

// needsNewPod says whether the agent beside the server has asked for one, or would now.
func (s *served) needsNewPod(looked time.Time) bool {
	restart, err := keeper.FindRestart(s.t.Context(), s.folder, looked)
	must(s.t, err)
	now, err := state.Read(s.folder)
	must(s.t, err)
	return now.Status().Restart || restart != nil && len(restart.Suspects) > 0
}
