package volume

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/test/server"
)

// migrate as a later Chroma does: it counts its start, and then runs and records the script in one transaction.
func migrate(t *testing.T, folder, dir, script string) {
	t.Helper()
	execute(t, folder, `INSERT INTO acquire_write (lock_status) VALUES (TRUE)`)
	execute(t, folder, fmt.Sprintf(`BEGIN; %s; INSERT INTO migrations SELECT '%s', count(*) + 1, '', '%s', '' FROM migrations WHERE dir = '%[2]s'; COMMIT`,
		script, dir, strings.ReplaceAll(script, "'", "''")))
}

func copyOf(t *testing.T, data string) string {
	t.Helper()
	folder := t.TempDir()
	must(t, os.CopyFS(folder, os.DirFS(data)))
	return folder
}

func TestHarmlessMigrationKeepsBackups(t *testing.T) {
	t.Parallel()
	program := server.Require(t, testVersion)
	data, content := documents(t, program, true)
	type result struct {
		State            v1alpha1.VolumeState
		Refused, Records bool
		Formats          []string
		Older            v1alpha1.VolumeState
	}
	protected := result{State: v1alpha1.VolumeIntact, Records: true, Formats: []string{compatibility.FormatUnknown}, Older: v1alpha1.VolumeRefused}
	unknown := result{State: v1alpha1.VolumeNotChecked, Refused: true, Older: v1alpha1.VolumeRefused}
	for name, tc := range map[string]struct {
		dir, script string
		want        result
	}{
		"Index":        {"metadb", `CREATE INDEX embeddings_created ON embeddings (created_at)`, protected},
		"Table":        {"sysdb", `CREATE TABLE jobs (id TEXT PRIMARY KEY)`, protected},
		"Folder":       {"jobs", `CREATE TABLE jobs (id TEXT PRIMARY KEY)`, protected},
		"RelatedTable": {"metadb", `CREATE TABLE sparse (id INTEGER REFERENCES embeddings(id))`, unknown},
		"Column":       {"embeddings_queue", `ALTER TABLE embeddings_queue ADD COLUMN sparse BLOB`, unknown},
	} {
		t.Run(name, func(t *testing.T) {
			folder, later := copyOf(t, data), optionsFor(t, "chroma=1.6.0")
			_, err := Prepare(t.Context(), folder, later)
			must(t, err)
			migrate(t, folder, tc.dir, tc.script)
			status, err := Prepare(t.Context(), folder, later)
			must(t, err)
			archive, restored := bytes.Buffer{}, t.TempDir()
			must(t, Export(t.Context(), folder, &archive))
			must(t, Import(restored, &archive))
			found, failed := Verify(t.Context(), restored)
			older, err := Prepare(t.Context(), restored, options())
			must(t, err)
			got := result{status.State, errors.Is(failed, chromadb.ErrUnknownFormat), failed == nil && found.Records > 0, found.Formats, older.State}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Fatalf("%v: -want, +got:\n%s", failed, diff)
			}
			if name == "Index" {
				_, err = Prepare(t.Context(), restored, later)
				must(t, err)
				compareContent(t, program, restored, content)
			}
		})
	}
}
