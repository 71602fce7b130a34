package volume_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestServerMakesNoCheckpointDuringWrite: a checkpoint copies pages from the WAL into the database, so the database grows.
func TestServerMakesNoCheckpointDuringWrite(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	chroma := client.New(server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder}).URL)
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	must(t, err)
	grows := func(id string) bool {
		before, err := os.Stat(filepath.Join(folder, sqlite.Database))
		must(t, err)
		large := map[string]any{"text": strings.Repeat("a", 3<<19)} // The log, the table and its index exceed the 1,000 pages after which a checkpoint is due.
		must(t, chroma.Add(t.Context(), collection.ID, client.Records{IDs: []string{id}, Embeddings: [][]float32{{1}}, Metadatas: []map[string]any{large}}))
		after, err := os.Stat(filepath.Join(folder, sqlite.Database))
		must(t, err)
		return after.Size() > before.Size()
	}
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenRunning)
	must(t, err)
	defer v.Close()
	must(t, v.PauseCheckpoints(func() error {
		if grows("during") {
			t.Error("the server made a checkpoint during the write")
		}
		return nil
	}))
	if !grows("after") {
		t.Error("the server makes no checkpoint after the write")
	}
}

// TestWriteKeepsLocksOfBackup, which reads in the same process.
func TestWriteKeepsLocksOfBackup(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	folder := t.TempDir()
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder})
	shared, err := os.Stat(filepath.Join(folder, sqlite.Database+"-shm"))
	must(t, err)
	ours := regexp.MustCompile(fmt.Sprintf(`POSIX .* %d \S+:%d 12[3-7] `, os.Getpid(), shared.Sys().(*syscall.Stat_t).Ino))
	backup, err := chromadb.Open(t.Context(), folder, sqlite.OpenRunning)
	must(t, err)
	defer backup.Close()
	err = backup.Local(t.Context(), `BEGIN; SELECT count(*) FROM collections`)
	must(t, err)
	must(t, keeper.Keep(t.Context(), folder))
	if locks, err := os.ReadFile("/proc/locks"); err != nil || !ours.Match(locks) {
		t.Errorf("want the lock of a reader, got %v:\n%s", err, locks)
	}
}

func TestKeepWaitsForCheckpoint(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	folder := t.TempDir()
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder})
	file, err := os.OpenFile(filepath.Join(folder, sqlite.Database+"-shm"), os.O_RDWR, 0)
	must(t, err)
	must(t, unix.FcntlFlock(file.Fd(), unix.F_OFD_SETLKW, &unix.Flock_t{Type: unix.F_WRLCK, Start: 121, Len: 1}))
	for _, checkpoint := range []bool{true, false} {
		err := keeper.Keep(t.Context(), folder)
		found, unreadable := keeper.Describe(t.Context(), folder)
		if errors.Is(err, unix.EAGAIN) != checkpoint || found.LogKept == checkpoint || unreadable != nil {
			t.Errorf("a checkpoint runs: %t. Want a write only without it, got the log kept %t: %v, %v", checkpoint, found.LogKept, err, unreadable)
		}
		_ = file.Close()
	}
}

func TestRunningHandleWritesOnlyWithTheLock(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	db, err := sqlite.OpenRunning(t.Context(), folder)
	must(t, err)
	defer db.Close()
	const statement = `CREATE TABLE written (a)`
	if err := db.Local(t.Context(), statement); err == nil {
		t.Error("the handle wrote without the lock")
	}
	other, err := sqlite.OpenRunning(t.Context(), folder)
	must(t, err)
	defer other.Close()
	must(t, db.Write(t.Context(), sqlite.Write{}, func(lent sqlite.Writer) error {
		if err := other.PauseCheckpoints(func() error { return nil }); !sqlite.IsBusy(err) {
			t.Errorf("want the lock for checkpoints held, got %v", err)
		}
		return lent.Exec(t.Context(), statement)
	}))
}
