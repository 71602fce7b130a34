package volume_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withoutWAL starts the server again in the journal mode of a network volume.
func (n *nightly) withoutWAL() {
	server.StopClean(n.t, n.running)
	db, err := sqlite.OpenStopped(n.t.Context(), n.folder)
	must(n.t, err)
	_, err = db.SetJournal(n.t.Context(), false)
	must(n.t, err)
	must(n.t, db.Close())
	n.running = server.Start(n.t, server.Require(n.t, testVersion), server.Options{Volume: n.folder})
	n.chroma = patientClient(n.running)
}

// readThenWrite sends the requests whose transactions read before they write.
func (n *nightly) readThenWrite(ctx context.Context, i int) []error {
	const databases = "/tenants/default_tenant/databases"
	name, settings := fmt.Sprint("short-", i), map[string]any{"hnsw": map[string]int{"ef_search": 10 + i}}
	return []error{
		n.chroma.Call(ctx, http.MethodPut, databases+"/default_database/collections/"+n.collection, map[string]any{"new_configuration": settings}, nil),
		n.chroma.Call(ctx, http.MethodPost, databases, map[string]string{"name": name}, nil),
		n.chroma.Call(ctx, http.MethodDelete, databases+"/"+name, nil, nil),
	}
}

// keepRequesting until stop, which returns the failures.
func (n *nightly) keepRequesting() (stop func() []string) {
	ctx := n.t.Context()
	requesting, done := context.WithCancel(ctx)
	failures := make(chan []string, 1)
	go func() {
		var failed []string
		for sent := 0; requesting.Err() == nil; sent++ {
			for _, err := range n.readThenWrite(ctx, sent) {
				if err != nil {
					failed = append(failed, err.Error())
				}
			}
			time.Sleep(time.Millisecond)
		}
		failures <- failed
	}()
	return func() []string { done(); return <-failures }
}

// Each round finds the setting changed and the triggers gone, as after a reset.
func TestKeepFailsNoRequest(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ wal bool }{"WAL": {true}, "RollbackJournal": {false}} {
		t.Run(name, func(t *testing.T) {
			quickCases(t, "RollbackJournal")
			t.Parallel()
			n := startNightly(t, t.TempDir(), 2)
			if !test.wal {
				n.withoutWAL()
			}
			db, err := sqlite.OpenRunning(t.Context(), n.folder)
			must(t, err)
			defer db.Close()
			want, stop := additions(t, n.folder), n.keepRequesting()
			for range scaled(20) {
				must(t, db.Write(t.Context(), sqlite.Write{Timeout: time.Minute, WithoutReaders: true}, func(db sqlite.Writer) error {
					return errors.Join(chromadb.SetPurge(t.Context(), db, true), db.Exec(t.Context(),
						`DROP TRIGGER function_chroma_lists_left; DROP TRIGGER function_chroma_log_kept; DROP TRIGGER function_chroma_collection_created`))
				}))
				err := keeper.Keep(t.Context(), n.folder)
				for sqlite.IsBusy(err) { // Without WAL, the server's writes can keep the agent from reading.
					err = keeper.Keep(t.Context(), n.folder)
				}
				must(t, err)
			}
			if diff := cmp.Diff([]string(nil), stop()) + cmp.Diff(want, additions(t, n.folder)); diff != "" {
				t.Errorf("failed requests and triggers: -want, +got:\n%s", diff)
			}
		})
	}
}

// A hookedContext calls a function whenever a statement looks at it.
type hookedContext struct {
	context.Context //nolint:containedctx // It is a context.

	hook func()
}

func (c hookedContext) Done() <-chan struct{} {
	c.hook()
	return c.Context.Done()
}

// keepLockedAt keeps the log in a copy of a folder. At one turn, another connection locks the database for longer than a read waits.
func keepLockedAt(t *testing.T, original string, turn int64) (folder string, turns int64, err error) {
	t.Helper()
	folder = t.TempDir()
	if err := os.CopyFS(folder, os.DirFS(original)); err != nil {
		return folder, 0, err
	}
	other, err := sql.Open("sqlite", filepath.Join(folder, sqlite.Database))
	if err != nil {
		return folder, 0, err
	}
	count, unlocked := atomic.Int64{}, sync.WaitGroup{}
	err = keeper.Keep(hookedContext{t.Context(), func() {
		if count.Add(1) != turn {
			return
		}
		if _, err := other.ExecContext(t.Context(), `BEGIN EXCLUSIVE`); err == nil { // Otherwise Keep has the lock.
			unlocked.Go(func() { time.Sleep(1500 * time.Millisecond); _ = other.Close() })
		}
	}}, folder)
	unlocked.Wait()
	return folder, count.Load(), errors.Join(err, other.Close())
}

// Without WAL, a write of the server can fail any read. That says nothing about the data.
func TestKeepReportsEachLockedRead(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	n.withoutWAL()
	server.StopClean(t, n.running)
	want := additions(t, n.folder)
	db, err := sqlite.OpenStopped(t.Context(), n.folder)
	must(t, err)
	must(t, errors.Join(db.Exec(t.Context(), `DROP TRIGGER function_chroma_lists_left`), db.Close()))
	_, turns, err := keepLockedAt(t, n.folder, 0)
	must(t, err)

	folders, results, rounds := make([]string, turns), make([]error, turns), sync.WaitGroup{}
	for i := range turns {
		rounds.Go(func() { folders[i], _, results[i] = keepLockedAt(t, n.folder, i+1) })
	}
	rounds.Wait()
	if !slices.ContainsFunc(results, sqlite.IsBusy) {
		t.Errorf("want a failed read in %d turns", turns)
	}
	for i, err := range results {
		if sqlite.IsBusy(err) {
			continue
		}
		if diff := cmp.Diff(want, additions(t, folders[i])); diff != "" || err != nil {
			t.Errorf("turn %d: %v: -want, +got:\n%s", i+1, err, diff)
		}
	}
}

func TestCompactionFailsNoRequest(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ wal bool }{"WAL": {true}, "RollbackJournal": {false}} {
		t.Run(name, func(t *testing.T) {
			quickCases(t, "WAL")
			t.Parallel()
			n := startNightly(t, t.TempDir(), 2)
			n.write(max(12, scaled(30))) // With fewer merges, a write that ignores readers often meets none.
			if !test.wal {
				n.withoutWAL()
			}
			stop := n.keepRequesting()
			for began := time.Now(); ; {
				if n.keep(0); time.Since(began) > 5*time.Minute || n.entriesUnlocked() == nightlyRecords+1 {
					break
				}
			}
			if diff := cmp.Diff([]string(nil), stop()); diff != "" {
				t.Errorf("failed requests: -want, +got:\n%s", diff)
			}
			if got := n.entries(); got != nightlyRecords+1 {
				t.Errorf("want a compacted log, got %d entries", got)
			}
		})
	}
}

// entriesUnlocked counts the entries without the write lock.
func (n *nightly) entriesUnlocked() int64 {
	db, err := sqlite.OpenRunning(n.t.Context(), n.folder)
	must(n.t, err)
	defer db.Close()
	for {
		if count, err := db.Number(n.t.Context(), `SELECT count(*) FROM embeddings_queue`); !sqlite.IsBusy(err) {
			must(n.t, err)
			return count
		}
	}
}

// besideIdleServer returns a handle of a database with the table "written".
func besideIdleServer(t *testing.T) (*nightly, *sqlite.Running) {
	t.Helper()
	n := startNightly(t, t.TempDir(), 2)
	n.number(`CREATE TABLE written (a)`)
	db, err := sqlite.OpenRunning(t.Context(), n.folder)
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return n, db
}

// withoutTables returns a handle of a database as it is in the middle of a reset.
func withoutTables(t *testing.T, journal string) *sqlite.Running {
	t.Helper()
	folder := t.TempDir()
	other, err := sql.Open("sqlite", filepath.Join(folder, sqlite.Database))
	must(t, err)
	_, err = other.ExecContext(t.Context(), `PRAGMA journal_mode = `+journal+`; CREATE TABLE dropped (a); DROP TABLE dropped`)
	must(t, errors.Join(err, other.Close()))
	db, err := sqlite.OpenRunning(t.Context(), folder)
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

func TestWriteNeedsNoTable(t *testing.T) {
	t.Parallel()
	for _, journal := range []string{"wal", "delete"} {
		t.Run(journal, func(t *testing.T) {
			t.Parallel()
			db := withoutTables(t, journal)
			must(t, db.Write(t.Context(), sqlite.Write{Timeout: time.Minute, WithoutReaders: true}, func(db sqlite.Writer) error {
				return db.Exec(t.Context(), `CREATE TABLE written (a)`)
			}))
			if written, err := db.Has(t.Context(), "written", "a"); !written || err != nil {
				t.Errorf("want the table of the write, got none: %v", err)
			}
		})
	}
}

func TestInterruptedWriteLeavesNoTransaction(t *testing.T) {
	t.Parallel()
	for _, journal := range []string{"wal", "delete"} {
		t.Run(journal, func(t *testing.T) {
			t.Parallel()
			db, how := withoutTables(t, journal), sqlite.Write{Timeout: time.Minute, WithoutReaders: true}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var interrupted error
			err := db.Write(ctx, how, func(db sqlite.Writer) error {
				time.AfterFunc(100*time.Millisecond, cancel)
				_, interrupted = db.Number(ctx, `WITH RECURSIVE endless (n) AS (SELECT 1 UNION ALL SELECT n FROM endless) SELECT count(*) FROM endless`)
				return interrupted
			})
			if diff := cmp.Diff(fmt.Sprint(interrupted), fmt.Sprint(err)); diff != "" || !errors.Is(err, context.Canceled) {
				t.Errorf("error of the interrupted write, %v: -want, +got:\n%s", err, diff)
			}
			must(t, db.Write(t.Context(), how, func(db sqlite.Writer) error { return db.Exec(t.Context(), `CREATE TABLE written (a)`) }))
		})
	}
}

func TestLockedOutReadersLetTheWALRestart(t *testing.T) {
	t.Parallel()
	n, db := besideIdleServer(t)
	for range 20 {
		must(t, db.Write(t.Context(), sqlite.Write{Timeout: time.Minute, WithoutReaders: true}, func(db sqlite.Writer) error {
			return db.Exec(t.Context(), `INSERT INTO written VALUES (zeroblob(1 << 20))`)
		}))
		left, err := db.Checkpoint(t.Context(), sqlite.CheckpointPassive)
		if left != 0 || err != nil {
			t.Fatalf("want no lock left that stops a checkpoint, got %d pages: %v", left, err)
		}
	}
	wal, err := os.Stat(filepath.Join(n.folder, sqlite.Database+"-wal"))
	must(t, err)
	if wal.Size() > 8<<20 {
		t.Errorf("want a WAL of at most 8 MiB after writing 20 MiB, got %d bytes", wal.Size())
	}
	n.write(1)
}

// The server's readers fail after 10 s without a lock.
func TestSlowWriteUnlocksReaders(t *testing.T) {
	t.Parallel()
	n, db := besideIdleServer(t)
	must(t, db.Write(t.Context(), sqlite.Write{Timeout: time.Minute, WithoutReaders: true}, func(sqlite.Writer) error {
		_, err := n.chroma.Collections(t.Context())
		return err
	}))
}

// A backup reads in the same process, and can share the read mark of the write.
func TestWriteLeavesLockOfOwnReader(t *testing.T) {
	t.Parallel()
	n, db := besideIdleServer(t)
	backup, err := sqlite.OpenRunning(t.Context(), n.folder)
	must(t, err)
	defer backup.Close()
	write := func(withoutReaders bool) error {
		return db.Write(t.Context(), sqlite.Write{Timeout: 200 * time.Millisecond, WithoutReaders: withoutReaders}, func(db sqlite.Writer) error {
			return db.Exec(t.Context(), `INSERT INTO written VALUES (1)`)
		})
	}
	must(t, backup.Snapshot(t.Context(), func() error {
		_, err := backup.Number(t.Context(), `SELECT count(*) FROM written`)
		must(t, write(true))
		if err := write(true); !sqlite.IsBusy(err) {
			t.Errorf("want the write to wait for the reader of an older state, got %v", err)
		}
		must(t, write(false))
		n.write(1)
		if left, err := db.Checkpoint(t.Context(), sqlite.CheckpointPassive); left == 0 || err != nil {
			t.Errorf("want the pages of the reader protected, got a complete checkpoint: %v", err)
		}
		return err
	}))
	must(t, write(true))
}

func TestCompactionWaitsForReaderUnlessVolumeIsFull(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for name, tc := range map[string]struct {
		deleted bool
		want    []int64
	}{"Merges": {want: []int64{300, 300, 101}}, "DeletedCollection": {deleted: true, want: []int64{300, 300, 0}}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder, _ := smallVolume(t)
			n := startNightly(t, folder, 2)
			n.write(2)
			backup, err := sqlite.OpenRunning(t.Context(), folder)
			must(t, err)
			defer backup.Close()
			var got []int64
			must(t, backup.Snapshot(t.Context(), func() error {
				_, err := backup.Number(t.Context(), `SELECT count(*) FROM embeddings_queue`)
				if n.write(1); tc.deleted {
					must(t, n.chroma.DeleteCollection(t.Context(), "documents"))
				}
				for i, free := range []float64{0.5, 0.18, 0.12} {
					disk, err := filesystem.Read(folder)
					must(t, err)
					must(t, os.WriteFile(filepath.Join(folder, fmt.Sprint(filler, i)), make([]byte, int(disk.Free-free*disk.Size)), 0o600))
					n.keep(0)
					got = append(got, n.entries())
				}
				return err
			}))
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("entries with space, with little, and on a full volume: -want, +got:\n%s", diff)
			}
		})
	}
}
