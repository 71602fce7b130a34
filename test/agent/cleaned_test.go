package agent

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestRefusalAfterCleanedLogNamesWhatWorks deletes the old entries as chromadb-ops does, and asks for a time that only they had.
func TestRefusalAfterCleanedLogNamesWhatWorks(t *testing.T) {
	skip.Below(t, level.All)
	for name, restart := range map[string]bool{"AfterStart": true, "WithoutStart": false} {
		t.Run(name, func(t *testing.T) {
			f := start(t, 0)
			secret := f.store.secret("demo", password)
			must(t, f.chroma.Upsert(t.Context(), f.collection, documents("first", 0, 100)))
			at := endSecond()
			for i := range 10 {
				must(t, f.chroma.Upsert(t.Context(), f.collection, documents(fmt.Sprint("later", i), 0, 100)))
			}
			want := byID(t, f.chroma, f.collection)
			database, err := sql.Open("sqlite", filepath.Join(f.folder, sqlite.Database)+"?_pragma=busy_timeout(10000)")
			must(t, err)
			_, err = database.ExecContext(t.Context(), `DELETE FROM embeddings_queue WHERE seq_id < (SELECT min(seq_id) FROM max_seq_id)`)
			if must(t, err, database.Close()); restart {
				f.stop()
				f = f.serve()
			}
			endSecond()
			saved, restored := f.mustBackup(t, secret), t.TempDir()

			advice, works := fmt.Sprintf("kubectl chroma restore %.8s --of ", saved.Snapshot), "--snapshot="+saved.Snapshot[:8]
			if restart {
				if saved.CoversFrom == nil {
					t.Fatalf("want a new history, got %+v", saved)
				}
				advice, works = "works is "+coverage.Text(saved.CoversFrom.Time), "--at="+coverage.Text(saved.CoversFrom.Time)
			}
			message, succeeded := run(t, secret, "restore", "--folder="+restored, "--of=demo", "--at="+coverage.Text(at))
			if t.Log(message); succeeded || !strings.Contains(message, advice) {
				t.Fatalf("want a refusal with %q", advice)
			}
			if message, succeeded := run(t, secret, "restore", "--folder="+restored, "--of=demo", works); !succeeded {
				t.Fatalf("%s: %s", works, message)
			}
			prepare(t, restored, version)
			chroma := client.New(server.Start(t, server.Require(t, version), server.Options{Volume: restored}).URL)
			if diff := cmp.Diff(want, byID(t, chroma, f.collection)); diff != "" {
				t.Errorf("the records: -saved, +restored:\n%s", diff)
			}
		})
	}
}
