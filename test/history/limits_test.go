package history

// This file has the fixed history of each excuse. Each ends with a check of the random histories.

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// begin a fixed history on a new volume, with a running server.
func begin(t *testing.T, version string, with agent) (leak, *served) {
	t.Helper()
	l := newLeak(t, version, with != agentWithoutLog)
	l.model = l.writer.model
	s := l.serve(l.folder)
	if with != agentNone {
		l.protected = promises(l.prepare(l.folder))
		s = l.serveWithAgent(l.folder)
	}
	l.writer.chroma = s.client()
	return l, s
}

// loseIndex of the collection docs.
func (l leak) loseIndex() {
	must(l.t, os.RemoveAll(filepath.Join(l.folder, l.segments()[docs])))
	l.damaged = true
}

// purgeLog with two deletions that change nothing. Chroma keeps only the last entry that its index has.
func purgeLog(send func(request)) {
	send(request{place: docs, verb: "delete", ids: []string{"absent", "missing"}})
}

func tearHeader(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNone)
	send := l.create(docs, "cosine", 2)
	for i := range 110 { // With one record in each request, the links are the same in each run.
		send(request{place: docs, verb: "add", ids: []string{fmt.Sprint(i)}, vectors: l.writer.vectors(1, 8)})
	}
	purgeLog(send)
	s.stop()
	const size = 44 // The offset of the vectors is missing, so Chroma reads links as vectors.
	must(t, os.Truncate(filepath.Join(l.folder, l.segments()[docs], "header.bin"), size))
	l.damaged = true
	l.judge()
}

func backUpLostLengths(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNone)
	l.create(docs, "cosine", 2)(l.upsertFirst(40))
	s.stop()
	must(t, os.WriteFile(filepath.Join(l.folder, l.segments()[docs], "length.bin"), make([]byte, 400), 0o600))
	l.damaged = true
	l.judge()
}

func backUpWithoutLog(t *testing.T) {
	l, s := begin(t, "1.5.9", agentWithoutLog)
	l.create(docs, "l2", 2)(l.upsertFirst(40))
	s.stop()
	l.judge()
}

// updateOnlyRecord, which the server then does only in its memory.
func (l leak) updateOnlyRecord() (send func(request)) {
	send = l.create(docs, "l2", 2)
	for range 4 {
		send(l.upsertFirst(1))
	}
	return send
}

func loseUpdateBeforeAgent(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNone)
	purgeLog(l.updateOnlyRecord())
	s.stop()
	l.keepUnguarded()
	l.protected = promises(l.prepare(l.folder))
	l.loseIndex()
	l.judge()
}

func killAfterUpdateOfOnlyRecord(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNow)
	l.updateOnlyRecord()
	s.stop()
	l.wantIntactAfterKill()
}

func rebuildExtremeVector(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNow)
	send := l.create(docs, "cosine", 2)
	send(request{place: docs, verb: "add", ids: []string{"long", "usual"}, vectors: [][]float32{{3e38, 3e38}, {1, 2}}})
	s.stop()
	l.loseIndex()
	l.judge()
}

// forgetSpace changes a setting of a cosine collection of Chroma 0.x, after the server has loaded its index.
func forgetSpace(t *testing.T) (leak, *served) {
	t.Helper()
	const cosine = place("default_tenant/default_database/col_cosine")
	l := newLeak(t, "1.5.9", true)
	l.beginWithArchive("0.5.3-mixed")
	l.prepare(l.folder)
	s := l.serveWithAgent(l.folder)
	s.want("before the change", l.writer.journal.contents())
	chroma, collection, err := cosine.open(t, s.client())
	must(t, err)
	change := json.RawMessage(fmt.Sprintf(`{"new_configuration":{"hnsw":{"ef_search":%d}}}`, changedSearch))
	must(t, chroma.Call(t.Context(), http.MethodPut, cosine.path(collection.ID), change, nil))
	l.writer.forgotten.note(s, l.writer.journal)
	return l, s
}

func searchForgottenSpace(t *testing.T) {
	l, s := forgetSpace(t)
	s.want("after the change", l.writer.journal.contents())
}

func restartWithForgottenSpace(t *testing.T) {
	l, s := forgetSpace(t)
	s.stop()
	l.prepare(l.folder)
	s = l.serveWithAgent(l.folder)
	s.normalized = l.writer.forgotten.inIndex
	s.want("after the restart", l.writer.journal.contents())
}

func rollBackWithForgottenSpace(t *testing.T) {
	l, s := forgetSpace(t)
	s.stop()
	l.erase = erase.Erasure{Request: "1"} // The new index has the written vectors.
	l.prepare(l.folder)
	l.wantIntactForAgentOf(firstRelease, l.folder)
}

func rollBackWithTornEmptyIndex(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNow)
	send, all := l.create(docs, "l2", 2), l.upsertFirst(4)
	send(all)
	send(request{place: docs, verb: "delete", ids: all.ids})
	s.stop()
	must(t, os.Truncate(filepath.Join(l.folder, l.segments()[docs], "header.bin"), 0))
	l.prepare(l.folder)
	l.wantIntactForAgentOf(firstRelease, l.folder)
	s = l.serveWithAgent(l.folder)
	l.writer.chroma = s.client()
	send(l.upsertFirst(10))
	s.killAndRestart()
	s.want("after new writes to the torn index", l.writer.journal.contents())
}

func rollBackAfterUpdateOfOnlyRecord(t *testing.T) {
	l := newLeak(t, "1.5.9", true)
	s := l.start(agentFirst)
	l.writer.chroma = s.client()
	l.updateOnlyRecord()
	s.stop()
	l.firstAgentMissedUpdate(l.start(agentFirst))
}

func loseUpdateWithoutLog(t *testing.T) {
	l, s := begin(t, "1.5.9", agentWithoutLog)
	purgeLog(l.updateOnlyRecord())
	s.stop()
	l.lostUpdateWithoutLog()
}

func buildPoorIndex(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNone)
	l.createWith(docs, []byte(`{"hnsw":{"space":"l2","max_neighbors":2,"ef_construction":2,"ef_search":10}}`))(l.upsertFirst(300))
	s.created = map[place]bool{docs: true}
	s.want("after the writes", l.writer.journal.contents())
}

func searchRefilledCollections(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNow)
	// The server inserts in several threads, so chance decides which collection gets a low recall.
	for i := 0; i < 1000 && len(excusesOf(t)) == 0; i++ {
		l.writer.journal = nil
		l.emptyAndRefill(docs + place(fmt.Sprint(i)))
		s.emptied = l.writer.journal.emptied()
		s.want("after the writes", l.writer.journal.contents())
	}
}

func restoreBeforeEmptyCollection(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNone)
	l.create(docs, "l2", 1000)(l.upsertFirst(2))
	at := time.Now()
	nextSecond()
	const later = docs + "-later"
	l.create(later, "l2", 1000)
	l.undated[later] = true
	s.stop()
	l.prepare(l.folder)
	restored := backUp(t, l.folder).unpack(t)
	done, err := snapshot.Rewind(t.Context(), restored, snapshot.Moment{At: at})
	must(t, err)
	l.judgeRestore(restored, at.Unix(), done)
}

func eraseInReplacedDatabase(t *testing.T) {
	l, s := begin(t, "1.5.9", agentNone)
	l.create(docs, "l2", 2)(l.upsertFirst(2))
	must(t, s.client().DeleteCollection(t.Context(), "docs"))
	s.stop()
	nextSecond()
	replaceDatabase(t, l.folder, false)
	l.replaced, l.erase = true, erase.Erasure{Request: "1", RemoveFolders: true}
	if status := l.prepareAndErase(); status.Compact == nil || status.Compact.State != v1alpha1.CompactErased {
		t.Errorf("want erased data, got %+v", status)
	}
}

func killDuringFork(t *testing.T) {
	const fork = place("default_tenant/default_database/fork-1")
	tenants := []string{"default_tenant"}
	l, s := begin(t, server.VecturaDB, agentNow)
	records := l.upsertFirst(5000)
	l.create(docs, "l2", 1000)(records)
	before := stage{journal: l.writer.journal, catalog: s.catalog(tenants)}
	chroma, source, err := docs.open(t, s.client())
	must(t, err)
	answered := make(chan error, 1)
	go func() {
		answered <- chroma.Call(t.Context(), http.MethodPost, docs.path(source.ID)+"/fork", map[string]string{"new_name": "fork-1"}, nil)
	}()
	for len(answered) == 0 && l.count(l.folder, `SELECT count(*) FROM collections`) == 1 {
		time.Sleep(time.Millisecond)
	}
	s.stop()
	t.Log("fork:", <-answered)

	l.prepare(l.folder)
	s = l.serveWithAgent(l.folder)
	records.place = fork
	possible := stages{before, {journal: append(slices.Clone(before.journal), records), catalog: s.catalog(tenants)}}
	possible.deletePartialFork(s)
	_, err = possible.find(s, s.appliedCatalog(tenants))
	must(t, err)
}
