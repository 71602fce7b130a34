package volume_test

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func numbered(from, to int) (records client.Records) {
	for i := from; i < to; i++ {
		records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(i)), append(records.Embeddings, []float32{float32(i), 1})
	}
	return records
}

// TestRestoreHasNoPartOfFork: VecturaDB creates a fork first, and then copies its records in pages of 1,000.
func TestRestoreHasNoPartOfFork(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for name, tc := range map[string]struct {
		// records of the source, and the entries of the fork at the restored second.
		records, entries int
		want             map[string]int
	}{
		"BeforeFirstPage": {3, 0, map[string]int{"source": 3}},
		"BetweenPages":    {1001, 1000, map[string]int{"source": 1001}},
		"AfterWholePage":  {1000, 1000, map[string]int{"source": 1001, "fork": 1000}},
		"EmptySource":     {0, 0, map[string]int{"source": 1, "fork": 0}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShared(t)
			s.start(server.VecturaDB)
			s.create("source", false)
			if tc.records > 0 {
				must(t, s.chroma.Add(t.Context(), s.id("source"), numbered(0, tc.records)))
			}
			s.call(http.MethodPost, "/"+s.id("source")+"/fork", map[string]string{"new_name": "fork"}, nil)
			endSecond()
			s.write("source", "add", "both", `null`)
			at := endSecond()
			s.write("fork", "add", "both", `null`)
			endSecond()
			topic := (&chromadb.Collection{ID: s.id("fork")}).Topic()
			s.stop()
			// The other entries of the fork get a later second, as if the server had been slow.
			execute(t, s.folder, fmt.Sprintf(`UPDATE embeddings_queue SET created_at = datetime(%d, 'unixepoch')
				WHERE seq_id IN (SELECT seq_id FROM embeddings_queue WHERE topic = '%s' ORDER BY seq_id LIMIT -1 OFFSET %d);
				UPDATE embeddings SET created_at = q.created_at FROM embeddings_queue q WHERE q.seq_id = embeddings.seq_id`,
				at.Unix()+1, topic, tc.entries))
			forgetEdits(t, s.folder)
			folder, done, err := rewindCopy(t, s.folder, at)
			must(t, err)
			if diff := cmp.Diff([]int{2 - len(tc.want), 0}, []int{len(done.Unfinished), len(done.CreatedLater())}); diff != "" {
				t.Errorf("unfinished forks, and later collections: -want, +got:\n%s", diff)
			}
			copied := &shared{t: t, folder: folder}
			copied.start(server.VecturaDB)
			collections, err := copied.chroma.Collections(t.Context())
			must(t, err)
			got := map[string]int{}
			for _, c := range collections {
				got[c.Name] = len(copied.metadata(c.Name))
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("records: -want, +got:\n%s", diff)
			}
		})
	}
}

func forgetEdits(t *testing.T, folder string) {
	t.Helper()
	db, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	must(t, errors.Join(chromadb.ForgetEdits(t.Context(), db), db.Close()))
}
