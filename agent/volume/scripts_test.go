package volume_test

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withSHA256 unpacks what the PersistentClient of a release wrote with migrations_hash_algorithm="sha256": a collection
// "docs" with two records.
func withSHA256(t *testing.T, version string) string {
	t.Helper()
	folder := t.TempDir()
	skip.Below(t, level.Quick)
	must(t, exec.CommandContext(t.Context(), "tar", "-xzf", "testdata/sha256.tar.gz", "-C", folder, version).Run())
	return filepath.Join(folder, version)
}

// Rows of migrations that would stop the server are converted, or refused with the cause.
func TestOtherFormOfMigrationsIsServed(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	program := server.Require(t, testVersion)
	for name, tc := range map[string]struct{ writer, edit string }{
		"SHA256Of04":  {"0.4.24", `SELECT 1`},
		"SHA256Of06":  {"0.6.3", `SELECT 1`},
		"SHA256Of15":  {"1.5.9", `SELECT 1`},
		"LineEndings": {"1.5.9", `UPDATE migrations SET sql = replace(sql, char(10), char(13, 10))`},
		"WrongHash":   {"1.5.9", `UPDATE migrations SET hash = ''`},
		"Blobs":       {"1.5.9", `UPDATE migrations SET filename = CAST(filename AS BLOB), sql = CAST(sql AS BLOB)`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := withSHA256(t, tc.writer)
			execute(t, folder, tc.edit)
			if _, err := snapshot.Verify(t.Context(), folder); err != nil {
				t.Errorf("want a copy that can be restored, got %v", err)
			}
			status, err := prepare.Run(t.Context(), folder, options())
			if err != nil || status.State != v1alpha1.VolumeIntact || !strings.Contains(status.Message, "MD5") {
				t.Errorf("want intact data and a note about the hashes, got %+v: %v", status, err)
			}
			// After it has migrated the data of Chroma 0.x, the first server can fail requests.
			server.StopClean(t, server.Start(t, program, server.Options{Volume: folder}))
			if status, err := prepare.Run(t.Context(), folder, options()); err != nil || status.Message != "" {
				t.Errorf("want no second note, got %+v: %v", status, err)
			}
			chroma := client.New(server.Start(t, program, server.Options{Volume: folder}).URL)
			collection, err := chroma.Collection(t.Context(), "docs")
			must(t, err)
			got, err := chroma.Query(t.Context(), collection.ID, client.Query{Embeddings: [][]float32{{3, 4}}, Results: 2})
			if diff := cmp.Diff([][]string{{"b", "a"}}, got.IDs); diff != "" {
				t.Errorf("%v: -want, +got:\n%s", err, diff)
			}
		})
	}
}

func TestMigrationsThatStopTheServerAreRefused(t *testing.T) {
	t.Parallel()
	program, data := server.Require(t, testVersion), onlyTables(t)
	const remove = `DELETE FROM migrations WHERE (dir, version) IN `
	for name, tc := range map[string]struct{ edit, want string }{
		"EditedScript": {`UPDATE migrations SET sql = sql || ' ' WHERE dir = 'metadb' AND version = 2`, "metadb 2"},
		"OtherScript": {`UPDATE migrations SET sql = '', hash = 'd41d8cd98f00b204e9800998ecf8427e'
			WHERE dir = 'sysdb' AND version = 3`, "sysdb 3"},
		"Gap":         {remove + `(VALUES ('sysdb', 4))`, "sysdb 4"},
		"LooksOlder":  {remove + `(VALUES ('sysdb', 10), ('metadb', 6))`, "sysdb 10"},
		"LastOfQueue": {remove + `(VALUES ('embeddings_queue', 2))`, "embeddings_queue 2"},
		"NoRows":      {`DELETE FROM migrations`, "embeddings_queue 1"},
	} {
		t.Run(name, func(t *testing.T) {
			quickCases(t, "EditedScript", "Gap")
			t.Parallel()
			folder := copyOf(t, data)
			execute(t, folder, tc.edit)
			before, err := os.ReadFile(filepath.Join(folder, sqlite.Database))
			must(t, err)
			status, err := prepare.Run(t.Context(), folder, options())
			if err != nil || status.State != v1alpha1.VolumeRefused || !strings.Contains(status.Message, tc.want) {
				t.Errorf("want a refusal with %q, got %+v: %v", tc.want, status, err)
			}
			if after, err := os.ReadFile(filepath.Join(folder, sqlite.Database)); !bytes.Equal(before, after) {
				t.Errorf("want an unchanged database: %v", err)
			}
			if _, err := snapshot.Verify(t.Context(), folder); err == nil {
				t.Error("want no backup of this data")
			}
			running, err := server.Run(t.Context(), program, server.Options{Volume: folder})
			if err == nil {
				server.StopClean(t, running)
			}
			if exit := (*server.ExitError)(nil); !errors.As(err, &exit) {
				t.Errorf("want a server that ends, got %v", err)
			}
		})
	}
}

// TestLaterMigrationHidesNoDowngrade without a version record. Chroma 1.1 panics at more rows than it knows.
func TestLaterMigrationHidesNoDowngrade(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]v1alpha1.VolumeState{
		"1.1.1": v1alpha1.VolumeRefused, "1.5.9": v1alpha1.VolumeIntact,
	} {
		folder := withSHA256(t, "1.5.9")
		migrate(t, folder, "sysdb", `CREATE TABLE jobs (id TEXT PRIMARY KEY)`)
		if got, err := prepare.Run(t.Context(), folder, optionsFor(t, "chroma="+version)); err != nil || got.State != want {
			t.Errorf("%s: want %s, got %+v: %v", version, want, got, err)
		}
	}
}
