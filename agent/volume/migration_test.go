package volume_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// migrate as a later Chroma does: it counts its start, and then runs and records the script in one transaction.
func migrate(t *testing.T, folder, dir, script string) {
	t.Helper()
	execute(t, folder, `INSERT INTO acquire_write (lock_status) VALUES (TRUE)`)
	execute(t, folder, fmt.Sprintf(`BEGIN; %s; INSERT INTO migrations SELECT '%s', count(*) + 1, '', '%s', '' FROM migrations WHERE dir = '%[2]s'; COMMIT`,
		script, dir, strings.ReplaceAll(script, "'", "''")))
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
			quickCases(t, "Table", "Column")
			t.Parallel()
			folder, later := copyOf(t, data), optionsFor(t, "chroma=1.6.0")
			_, err := prepare.Run(t.Context(), folder, later)
			must(t, err)
			migrate(t, folder, tc.dir, tc.script)
			status, err := prepare.Run(t.Context(), folder, later)
			must(t, err)
			archive, restored := bytes.Buffer{}, t.TempDir()
			must(t, snapshot.Export(t.Context(), folder, &archive))
			must(t, snapshot.Import(restored, &archive))
			found, failed := snapshot.Verify(t.Context(), restored)
			older, err := prepare.Run(t.Context(), restored, options())
			must(t, err)
			got := result{status.State, errors.Is(failed, chromadb.ErrUnknownFormat), failed == nil && found.Records > 0, found.Formats, older.State}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Fatalf("%v: -want, +got:\n%s", failed, diff)
			}
			if name == "Index" {
				_, err = prepare.Run(t.Context(), restored, later)
				must(t, err)
				compareContent(t, program, restored, content)
			}
		})
	}
}

func texts(t *testing.T, folder, query string) (all []string) {
	t.Helper()
	db, err := sqlite.OpenRunning(t.Context(), folder)
	must(t, err)
	defer db.Close()
	must(t, db.Each(t.Context(), func(row sqlite.Scanner) error {
		all = append(all, "")
		return row.Scan(&all[len(all)-1])
	}, query))
	return all
}

// additions of the agent to the tables of Chroma.
func additions(t *testing.T, folder string) []string {
	t.Helper()
	return texts(t, folder, `SELECT name FROM sqlite_schema WHERE type = 'trigger' OR name = 'embeddings_queue_topic' ORDER BY name`)
}

func keepWhile(t *testing.T, folder string, answers bool) {
	t.Helper()
	k := keeper.Keeper{Folder: folder, Answers: func(context.Context) bool { return answers }}
	_, err := k.Keep(t.Context())
	must(t, errors.Join(err, k.Close()))
}

// TestAdditionsStopNoMigration compares each change of a column or a table with the same change in a database that only Chroma has written.
func TestAdditionsStopNoMigration(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	alone := onlyTables(t)
	//nolint:unqueryvet // This migration copies all columns of any table.
	scripts := texts(t, alone, `WITH tables AS (SELECT name FROM pragma_table_list WHERE type = 'table' AND name NOT LIKE 'sqlite%')
		SELECT format(value, t.name, c.name) FROM tables t, pragma_table_info(t.name) c,
			json_each('["ALTER TABLE %s DROP COLUMN %s", "ALTER TABLE %s RENAME COLUMN %s TO other"]')
		UNION ALL SELECT replace('CREATE TABLE next AS SELECT * FROM @; DROP TABLE @; ALTER TABLE next RENAME TO @', '@', name) FROM tables
		UNION ALL SELECT 'CREATE INDEX embeddings_queue_topic ON embeddings_queue (topic)'`)
	failing := func(t *testing.T, folder string) (failed []string) {
		db, err := sqlite.OpenStopped(t.Context(), folder)
		must(t, err)
		defer db.Close()
		undo := errors.New("undo")
		for _, script := range scripts {
			_ = db.Transaction(t.Context(), func() error {
				if db.Exec(t.Context(), script) != nil {
					failed = append(failed, script)
				}
				return undo
			})
		}
		return failed
	}
	want := failing(t, alone)
	for name, wanted := range map[string]string{"LaterChroma": "chroma=1.6.0", "VecturaDB": "vecturadb=1.0.0-preview.9"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := copyOf(t, alone)
			_, err := prepare.Run(t.Context(), folder, options())
			must(t, err)
			if cmp.Equal(want, failing(t, folder)) {
				t.Fatal("want a migration that fails with the additions of the agent")
			}
			later := optionsFor(t, wanted)
			execute(t, folder, `INSERT INTO acquire_write (lock_status) VALUES (TRUE)`)
			keepWhile(t, folder, true)
			for range 2 { // The first server is killed after it has counted its start.
				status, err := prepare.Run(t.Context(), folder, later)
				if err != nil || status.State == v1alpha1.VolumeRefused {
					t.Fatalf("want a start, got %+v: %v", status, err)
				}
				execute(t, folder, `INSERT INTO acquire_write (lock_status) VALUES (TRUE)`)
				keepWhile(t, folder, false)
				if diff := cmp.Diff(want, failing(t, folder)); diff != "" {
					t.Errorf("failing migrations: -without the agent, +with it:\n%s", diff)
				}
			}
		})
	}
}

func TestAdditionsReturnAfterMigration(t *testing.T) {
	t.Parallel()
	program := server.Require(t, testVersion)
	data, _ := documents(t, program, true)
	_, err := prepare.Run(t.Context(), data, options())
	must(t, err)
	all := additions(t, data)
	index, triggers := all[:1], all[1:]
	const longLog = 20_000 // From this number of entries on, the SQL index waits for the next start.
	long := fmt.Sprintf(`WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d)
		INSERT INTO embeddings_queue (operation, topic, id) SELECT 3, 'other', i FROM n`, longLog)
	type result struct {
		Answered, Restarted, Upgraded []string
		State                         v1alpha1.VolumeState
	}
	for name, tc := range map[string]struct {
		writes, script string
		want           result
	}{
		"NoMigration":   {want: result{all, all, nil, v1alpha1.VolumeIntact}},
		"LongLog":       {writes: long, want: result{triggers, all, nil, v1alpha1.VolumeIntact}},
		"Table":         {script: `CREATE TABLE jobs (id)`, want: result{all, all, nil, v1alpha1.VolumeIntact}},
		"IndexOfChroma": {script: `CREATE INDEX embeddings_queue_topic ON embeddings_queue (topic)`, want: result{all, all, index, v1alpha1.VolumeIntact}},
		"DroppedTopic":  {script: `ALTER TABLE embeddings_queue DROP COLUMN topic`, want: result{State: v1alpha1.VolumeNotChecked}},
	} {
		t.Run(name, func(t *testing.T) {
			quickCases(t, "Table")
			t.Parallel()
			folder, got := copyOf(t, data), result{}
			prepareWith := func(version string) []string {
				_, err := prepare.Run(t.Context(), folder, optionsFor(t, version))
				must(t, err)
				return additions(t, folder)
			}
			prepareWith("chroma=1.6.0")
			if tc.writes != "" {
				execute(t, folder, tc.writes)
			}
			if tc.script != "" {
				migrate(t, folder, "embeddings_queue", tc.script)
			}
			running := server.Start(t, program, server.Options{Volume: folder})
			keepWhile(t, folder, client.New(running.URL).Heartbeat(t.Context()) == nil)
			keepWhile(t, folder, true)
			s, err := state.Read(folder)
			must(t, err)
			got.Answered, got.State = additions(t, folder), s.Status().State
			server.StopClean(t, running)
			got.Restarted, got.Upgraded = prepareWith("chroma=1.6.0"), prepareWith("chroma=1.7.0")
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestVecturaDBFollowsOnlyChromaThatAnswered(t *testing.T) {
	t.Parallel()
	alone := onlyTables(t)
	refused := map[bool]bool{}
	for _, answers := range []bool{false, true} {
		folder, restored, backup := copyOf(t, alone), t.TempDir(), &bytes.Buffer{}
		_, err := prepare.Run(t.Context(), folder, options())
		must(t, err)
		execute(t, folder, `INSERT INTO acquire_write (lock_status) VALUES (TRUE)`)
		keepWhile(t, folder, answers)
		must(t, snapshot.Export(t.Context(), folder, backup))
		must(t, snapshot.Import(restored, backup))
		status, err := prepare.Run(t.Context(), restored, optionsFor(t, "vecturadb=1.0.0-preview.2"))
		must(t, err)
		refused[answers] = status.State == v1alpha1.VolumeRefused
	}
	if diff := cmp.Diff(map[bool]bool{false: true, true: false}, refused); diff != "" {
		t.Errorf("refused, by whether Chroma has answered: -want, +got:\n%s", diff)
	}
}
