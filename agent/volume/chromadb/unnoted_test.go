package chromadb

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

func TestTriggersReturnAfterUnnotedWrites(t *testing.T) {
	for name, tc := range map[string]struct {
		failure error
		left    int64
	}{
		"Success": {left: 1},
		"Failure": {failure: errors.New("interrupted"), left: 2},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			db, err := sqlite.Create(ctx, t.TempDir())
			must(err)
			defer db.Close()
			count := func(table string) int64 {
				rows, err := db.Number(ctx, `SELECT count(*) FROM `+table)
				must(err)
				return rows
			}
			remove := func(entry int) error { return db.Exec(ctx, `DELETE FROM embeddings_queue WHERE seq_id = ?`, entry) }
			must(db.Exec(ctx, `CREATE TABLE embeddings_queue (seq_id INTEGER PRIMARY KEY, topic TEXT);
				INSERT INTO embeddings_queue VALUES (1, 'a'), (2, 'a');`+editsSchema()))
			if err := Unnoted(ctx, db, func() error { return errors.Join(remove(1), tc.failure) }); !errors.Is(err, tc.failure) {
				t.Fatalf("want the error %v, got %v", tc.failure, err)
			}
			got := []int64{count("embeddings_queue"), count("function_chroma_edits")}
			must(remove(2))
			if diff := cmp.Diff([]int64{tc.left, 0, 1}, append(got, count("function_chroma_edits"))); diff != "" {
				t.Errorf("entries, notes, and notes after a later deletion: -want, +got:\n%s", diff)
			}
		})
	}
}
