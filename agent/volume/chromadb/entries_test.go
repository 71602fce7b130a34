package chromadb

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

func TestSurplusOfEntriesHidesNoShortage(t *testing.T) {
	db, err := sqlite.Create(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := db.Exec(t.Context(), `PRAGMA cache_size = 123;
		CREATE TABLE segments AS SELECT value || '-records' AS id, 'METADATA' AS scope, value AS collection FROM json_each('["short","even","long","empty"]');
		CREATE TABLE embeddings AS SELECT value || '-records' AS segment_id FROM json_each('["short","short","even","long"]');
		CREATE TABLE embeddings_queue AS SELECT '`+(&Collection{}).Topic()+`' || value AS topic FROM json_each('["short","even","long","long"]')`); err != nil {
		t.Fatal(err)
	}
	got, err := ShortOfEntries(t.Context(), db)
	if diff := cmp.Diff(map[string]bool{"short-records": true}, got); diff != "" || err != nil {
		t.Errorf("ShortOfEntries(...): %v; -want, +got:\n%s", err, diff)
	}
	if size, err := db.Number(t.Context(), `PRAGMA cache_size`); size != 123 {
		t.Errorf("want the earlier size of the cache, got %d and %v", size, err)
	}
}
