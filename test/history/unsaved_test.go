package history

// Chroma does not save an updated vector in an emptied collection. Where no agent brings it back, the journal no longer
// describes the volume, so the timeline ends.

import (
	"errors"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// lostUpdateWithoutLog says whether a stopped server that has purged its log returns an earlier vector after a restart,
// and has the written one in no entry.
func (l *timeline) lostUpdateWithoutLog() bool {
	folder := l.copyOf(l.folder)
	places := l.mayLackUpdates(folder)
	if len(places) == 0 {
		return false
	}
	alone := l.serve(l.copyOf(folder))
	defer alone.stop()
	for _, p := range places {
		for id, got := range alone.view(p, nil).vectors {
			written := l.writer.model[p][id]
			if !same(written, got) && l.writer.journal.hasSent(p, id, got) && !isLogged(l.t, folder, written) {
				excuseUpdateWithoutLog.use(l.t)
				return true
			}
		}
	}
	return false
}

// mayLackUpdates returns the collections whose indexes have deleted elements, or only one record.
func (l *timeline) mayLackUpdates(folder string) (places []place) {
	db, err := chromadb.Open(l.t.Context(), folder, sqlite.OpenStopped)
	must(l.t, err)
	defer db.Close()
	collections, err := chromadb.Collections(l.t.Context(), db)
	must(l.t, err)
	for _, c := range collections {
		if fit, _ := hnsw.ServerLenient.Fit(chromadb.IndexFolder(db, &c), c.Dimension, c.Indexed); fit == hnsw.FitMayLackUpdates {
			places = append(places, place(fmt.Sprintf("%s/%s/%s", c.Tenant, c.Database, c.Name)))
		}
	}
	return places
}

// hasSent says whether a request had this vector for a record.
func (j journal) hasSent(p place, id string, vector []float32) bool {
	return slices.ContainsFunc(j, func(r request) bool {
		i := slices.Index(r.ids, id)
		return r.place == p && i >= 0 && i < len(r.vectors) && same(r.vectors[i], vector)
	})
}

// firstAgentMissedUpdate says whether the server has a wrong vector after the start by the first agent, whose quick check
// compares no vectors. It then stops the server, and today's agent must bring the written vector back.
func (l *timeline) firstAgentMissedUpdate(s *served) bool {
	for p, want := range l.writer.journal.contents() {
		if err := s.differences(p, want); errors.Is(err, errOtherVector) {
			s.stop()
			if !l.wantIntactAfterKill() {
				l.t.Fatalf("today's agent repairs nothing, but %s: %v", p, err)
			}
			excuseFirstAgentUpdate.use(l.t)
			return true
		}
	}
	return false
}
