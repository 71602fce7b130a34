package tuning

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const none, standard, large = v1alpha1.TuningNone, v1alpha1.TuningStandard, v1alpha1.TuningLargeCollection

// records of a large collection.
const records = 5000

func segment(number int) string { return fmt.Sprintf("%08d-7ba2-4a33-81c5-3339d662fd6e", number) }

// newDatabase has the columns and the index of Chroma that matter here, and a collection for each size.
func newDatabase(t *testing.T, sizes ...int) *sqlite.Stopped {
	t.Helper()
	db, err := sqlite.Create(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	run(t, db, `PRAGMA synchronous = OFF; CREATE TABLE segments (id TEXT PRIMARY KEY, collection TEXT);
		CREATE TABLE embeddings (id INTEGER PRIMARY KEY, segment_id TEXT, embedding_id TEXT, UNIQUE (segment_id, embedding_id));
		CREATE TABLE embedding_metadata (id INTEGER, key TEXT, bool_value INTEGER, PRIMARY KEY (id, key))`)
	for i, size := range sizes {
		run(t, db, fmt.Sprintf(`INSERT INTO segments VALUES ('%s', 'c');
			WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d)
			INSERT INTO embeddings (segment_id, embedding_id) SELECT '%[1]s', i FROM n`, segment(i), size))
	}
	return db
}

func run(t *testing.T, db *sqlite.Stopped, statements string) {
	t.Helper()
	must(t, db.Exec(t.Context(), statements))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func tune(t *testing.T, db *sqlite.Stopped, level v1alpha1.Tuning, situation Situation) {
	t.Helper()
	change, err := Plan(t.Context(), db, level, situation)
	must(t, err)
	must(t, change.Apply(t.Context(), db))
	if again, err := Plan(t.Context(), db, level, situation); err != nil || len(again) > 0 {
		t.Fatalf("want no second change, got %q and the error %v", again, err)
	}
}

// inventStatistics as earlier releases have done for the collection with most records.
func inventStatistics(t *testing.T, db *sqlite.Stopped, collection int) {
	t.Helper()
	const ofIndex = " VALUES ('embeddings', '" + chromaIndex + "', "
	run(t, db, "ANALYZE sqlite_schema; INSERT INTO sqlite_stat1"+ofIndex+"'"+inventedStatistics+"'); INSERT INTO sqlite_stat4"+ofIndex+
		fmt.Sprintf("'90000000000000 1 1', '0 0 0', '0 0 0', X'04550D08%X')", segment(collection)))
}

func TestIndexesFollowTheLevel(t *testing.T) {
	small, big := newDatabase(t, 1, 1), newDatabase(t, quickRecords+1)
	for _, step := range []struct {
		name      string
		db        *sqlite.Stopped
		level     v1alpha1.Tuning
		situation Situation
		want      int
	}{
		{"NewDatabase", small, standard, Running, 2},
		{"NoneBesideServer", small, none, Running, 2},
		{"None", small, none, Stopped, 0},
		{"TooLargeBesideServer", big, standard, Running, 0},
		{"NextStart", big, large, Stopped, 2},
	} {
		tune(t, step.db, step.level, step.situation)
		if got, err := existingIndexes(t.Context(), step.db); err != nil || len(got) != step.want {
			t.Errorf("%s: want %d indexes, got %q and the error %v", step.name, step.want, got, err)
		}
	}
}

func TestOnlyInventedStatisticsAreRemoved(t *testing.T) {
	for statement, want := range map[string]string{"SELECT 1": "0 0", "ANALYZE": "1 1"} {
		db := newDatabase(t, records)
		inventStatistics(t, db, 0)
		run(t, db, statement)
		tune(t, db, large, Stopped)
		var got []string
		for _, table := range []string{"sqlite_stat1", "sqlite_stat4"} {
			has, err := db.Number(t.Context(), `SELECT EXISTS (SELECT 1 FROM `+table+` WHERE idx = ?)`, chromaIndex)
			must(t, err)
			got = append(got, strconv.FormatInt(has, 10))
		}
		if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" {
			t.Errorf("after %s: -want, +got:\n%s", statement, diff)
		}
	}
}

func TestFullDiskLeavesNoPart(t *testing.T) {
	db := newDatabase(t, records)
	pages, err := db.Number(t.Context(), `PRAGMA page_count`)
	must(t, err)
	run(t, db, fmt.Sprint("PRAGMA max_page_count = ", pages+1))
	change, err := Plan(t.Context(), db, large, Stopped)
	must(t, err)
	if err := change.Apply(t.Context(), db); !sqlite.IsFull(err) {
		t.Fatalf("want a full disk, got %v", err)
	}
	if got, err := existingIndexes(t.Context(), db); err != nil || len(got) > 0 {
		t.Errorf("want no index, got %q and the error %v", got, err)
	}
}
