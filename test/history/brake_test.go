package history

import (
	"cmp"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// The triggers of the brake rely on a value that SQLite leaves undefined, so each new format must show that they refuse.
func TestBrakeRefusesAdditions(t *testing.T) {
	t.Parallel()
	requested, _, _ := server.Requested()
	l := newLeak(t, cmp.Or(requested, "1.5.9"), true)
	l.prepare(l.folder)
	s := l.serveWithAgent(l.folder)
	defer s.stop()
	chroma := s.client()
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "books"})
	must(t, err)
	records := func(id string) client.Records {
		return client.Records{IDs: []string{id}, Embeddings: [][]float32{{1, 2}}}
	}
	must(t, chroma.Add(t.Context(), collection.ID, records("first")))
	db, err := sqlite.OpenRunning(t.Context(), l.folder)
	must(t, err)
	defer db.Close()
	must(t, db.Write(t.Context(), sqlite.Write{Timeout: time.Minute}, func(db sqlite.Writer) error {
		return brake.Write(t.Context(), db, brake.Budget{Batch: math.MaxInt32, Until: time.Now().Add(time.Hour)}, "apps/demo-1")
	}))
	if err := chroma.Add(t.Context(), collection.ID, records("second")); !brake.IsRefusal(fmt.Append(nil, err)) {
		t.Errorf("want the refusal of the brake, got %v", err)
	}
	must(t, chroma.Delete(t.Context(), collection.ID, client.Selection{IDs: []string{"first"}}))
}
