package chromadb

import (
	"database/sql"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func scripts() map[string]struct {
	script string
	want   bool
} {
	return map[string]struct {
		script string
		want   bool
	}{
		"Index":              {"CREATE INDEX IF NOT EXISTS by_id ON embeddings (id) WHERE id IS NOT NULL;", true},
		"WithComments":       {"-- Don't DROP TABLE embeddings;\ncreate /* ; */ index a on embeddings(id) -- end", true},
		"DroppedIndex":       {"DROP INDEX IF EXISTS old; CREATE INDEX new ON embeddings (id);;", true},
		"Table":              {"CREATE TABLE jobs (id TEXT PRIMARY KEY, note TEXT DEFAULT 'it''s; fine')", true},
		"TableAndUnique":     {"CREATE TABLE jobs (id); CREATE UNIQUE INDEX embeddings_jobs ON jobs (id)", true},
		"Empty":              {"", false},
		"OnlyComment":        {"-- The server converts the data.", false},
		"UniqueOnUsedTable":  {"CREATE UNIQUE INDEX a ON embeddings (id)", false},
		"FunctionOfChroma":   {"CREATE INDEX a ON embeddings (id) WHERE id REGEXP 'a'", false},
		"Reference":          {"CREATE TABLE sparse (id REFERENCES embeddings(id))", false},
		"QuotedReference":    {`CREATE TABLE sparse (id REFERENCES "Embeddings"(id))`, false},
		"BracketedReference": {"CREATE TABLE sparse (id REFERENCES [embeddings](id))", false},
		"StringAsName":       {"CREATE TABLE sparse AS SELECT * FROM main.'embeddings'", false},
		"UsedTable":          {"CREATE TABLE IF NOT EXISTS collections (id)", false},
		"OwnTable":           {"CREATE TABLE function_chroma_history (id)", false},
		"VirtualTable":       {"CREATE VIRTUAL TABLE words USING fts5(a)", false},
		"Trigger":            {"CREATE TRIGGER a AFTER INSERT ON embeddings BEGIN DELETE FROM embeddings; END", false},
		"Column":             {"ALTER TABLE embeddings ADD COLUMN a", false},
		"SecondStatement":    {"CREATE INDEX a ON embeddings (id); DELETE FROM embeddings", false},
		"AfterComment":       {"CREATE TABLE jobs (a DEFAULT '--'); DROP TABLE embeddings", false},
		"QuotedSemicolon":    {"CREATE TABLE jobs (a DEFAULT ';')", true},
		"OpenQuote":          {"CREATE TABLE jobs (a DEFAULT ')", false},
		"OpenComment":        {"CREATE TABLE jobs (a) /*/", false},
		"Parameter":          {"CREATE TABLE jobs AS SELECT $a('); DROP TABLE embeddings; --'", false},
		"Unfinished":         {"CREATE TABLE", false},
	}
}

func TestKeepsLayout(t *testing.T) {
	for name, tc := range scripts() {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, keepsLayout(tc.script)); diff != "" {
				t.Errorf("keepsLayout(%q): -want, +got:\n%s", tc.script, diff)
			}
		})
	}
}

// FuzzKeepsLayout lets SQLite run each accepted script. A used table then has the same columns and rows, and accepts the same writes.
func FuzzKeepsLayout(f *testing.F) {
	for _, tc := range scripts() {
		f.Add(tc.script)
	}
	f.Fuzz(func(t *testing.T, script string) {
		if !keepsLayout(script) || strings.Contains(strings.ToLower(script), "with") { // A recursive query may never end.
			return
		}
		db, err := sql.Open("sqlite", ":memory:")
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		db.SetMaxOpenConns(1)
		if _, err := db.ExecContext(t.Context(), `CREATE TABLE embeddings (id); INSERT INTO embeddings VALUES (1)`); err != nil {
			t.Fatal(err)
		}
		_, _ = db.ExecContext(t.Context(), script) // The statements before an error count too.
		if _, err := db.ExecContext(t.Context(), `INSERT INTO embeddings VALUES (1)`); err != nil {
			t.Fatalf("after %q: %v", script, err)
		}
		got := ""
		err = db.QueryRowContext(t.Context(), `SELECT group_concat(sql) || (SELECT group_concat(id) FROM embeddings) FROM sqlite_schema
			WHERE tbl_name = 'embeddings' AND type != 'index'`).Scan(&got)
		if diff := cmp.Diff("CREATE TABLE embeddings (id)1,1", got); err != nil || diff != "" {
			t.Errorf("after %q: %v: -want, +got:\n%s", script, err, diff)
		}
	})
}
