package tuning

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

const documents = 3000

const createFullText = `CREATE VIRTUAL TABLE embedding_fulltext_search USING fts5(string_value, tokenize='trigram');
	INSERT INTO embedding_fulltext_search (embedding_fulltext_search, rank) VALUES ('pgsz', 64);
	INSERT INTO embedding_fulltext_search (rowid, string_value) SELECT id, format('document %d of %x', id, id * 2654435761) FROM embeddings`

func withFullText(t *testing.T) *sqlite.Stopped {
	t.Helper()
	db := newDatabase(t, documents)
	run(t, db, createFullText+`; CREATE VIEW of_user AS SELECT string_value FROM embedding_fulltext_search`)
	return db
}

// A form of the copy of the documents.
type form struct {
	Indexed, OldWords bool
	// Scanned and Matched count the documents that a scan and the index find.
	Scanned, Matched int64
	Integrity        string
}

func formOf(t *testing.T, db *sqlite.Stopped) (f form) {
	t.Helper()
	var err error
	f.Indexed, err = chromadb.HasFullText(t.Context(), db)
	must(t, err)
	f.OldWords, err = db.Has(t.Context(), "function_chroma_old_words", "id")
	must(t, err)
	f.Scanned, err = db.Number(t.Context(), `SELECT count(*) FROM of_user WHERE string_value LIKE '%ument%' ESCAPE '\'`)
	must(t, err)
	if f.Indexed {
		f.Matched, err = db.Number(t.Context(), `SELECT count(*) FROM embedding_fulltext_search('ument')`)
		must(t, err)
	}
	must(t, db.Each(t.Context(), func(row sqlite.Scanner) error { return row.Scan(&f.Integrity) }, `PRAGMA integrity_check`))
	return f
}

func TestFullTextIsParkedAndRestored(t *testing.T) {
	db := withFullText(t)
	original, parked, withWords := form{true, false, documents, documents, "ok"}, form{false, false, documents, 0, "ok"}, form{false, true, documents, 0, "ok"}
	park := func(longest time.Duration) func() {
		return func() { must(t, ParkFullText(t.Context(), db, longest)) }
	}
	restore, statements := func() { must(t, RestoreFullText(t.Context(), db)) }, func(text string) func() { return func() { run(t, db, text) } }
	for _, step := range []struct {
		name string
		do   func()
		want form
	}{
		{"NotParked", restore, original},
		{"NoTimeForWords", park(0), withWords},
		{"NextStart", park(time.Hour), parked},
		{"Restored", restore, original},
		{"BesideServer", func() { tune(t, db, standard, Running) }, withWords},
		{"BuiltByTool", statements(`DROP TABLE embedding_fulltext_search;` + createFullText), form{true, true, documents, documents, "ok"}},
		{"ParkedAgain", park(time.Hour), parked},
		{"DroppedByUser", statements(`DROP TABLE function_chroma_fulltext`), parked},
		{"RestoredAgain", restore, original},
	} {
		step.do()
		if diff := cmp.Diff(step.want, formOf(t, db)); diff != "" {
			t.Fatalf("%s: -want, +got:\n%s", step.name, diff)
		}
	}
}

// With each number of pages, a change is done or has not begun.
func TestFullDiskLeavesWholeDocuments(t *testing.T) {
	for _, more := range []int64{0, 1, 20} {
		db := withFullText(t)
		limit := func() {
			run(t, db, `PRAGMA max_page_count = 1000000; VACUUM`)
			pages, err := db.Number(t.Context(), `PRAGMA page_count`)
			must(t, err)
			run(t, db, fmt.Sprint(`PRAGMA max_page_count = `, pages+more))
		}
		limit()
		err := ParkFullText(t.Context(), db, time.Hour)
		if got := formOf(t, db); got.Indexed != sqlite.IsFull(err) || got.Indexed != (more < 20) || got.Scanned != documents || got.Integrity != "ok" {
			t.Errorf("with %d pages, got %+v after the error %v", more, got, err)
		}
		run(t, db, `PRAGMA max_page_count = 1000000`)
		must(t, ParkFullText(t.Context(), db, time.Hour))
		limit()
		err = RestoreFullText(t.Context(), db)
		if diff := cmp.Diff(form{false, false, documents, 0, "ok"}, formOf(t, db)); diff != "" || !sqlite.IsFull(err) {
			t.Errorf("with %d pages, got the error %v. -want, +got:\n%s", more, err, diff)
		}
	}
}
