package history

import (
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
)

// TestRestoreOfRestoredVolume: the first restore brings a record back, which then has the newest row. The second one
// undoes its update, so that its last write is older than the addition of a record with an older row.
func TestRestoreOfRestoredVolume(t *testing.T) {
	t.Parallel()
	l := newLeak(t, "1.5.9", true)
	l.prepare(l.folder)
	s := l.serveWithAgent(l.folder)
	l.writer.chroma = s.client()
	send := l.create(docs, "l2", 1000)
	send(l.secrets.request(docs, "add", public, []string{"a"}, true))
	send(l.secrets.request(docs, "add", public, []string{"b", "c"}, true))
	added := time.Now()
	nextSecond()
	send(l.secrets.request(docs, "update", public, []string{"a"}, true))
	updated := time.Now()
	nextSecond()
	send(request{place: docs, verb: "delete", ids: []string{"a"}})
	s.stop()

	restore := func(folder string, at time.Time) {
		done, err := snapshot.Rewind(t.Context(), folder, snapshot.Moment{At: at})
		must(t, err)
		l.judgeRestore(folder, at.Unix(), done)
	}
	first := backUp(t, l.folder).unpack(t)
	asOfFirstAgent(t, first) // The restore of a later form begins a new history.
	restore(first, updated)
	restore(backUp(t, first).unpack(t), added)
}
