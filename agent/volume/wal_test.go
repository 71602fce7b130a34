package volume_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func (n *nightly) walSize() int64 {
	file, err := os.Stat(filepath.Join(n.folder, sqlite.Database+"-wal"))
	must(n.t, err)
	return file.Size()
}

// growWAL with one write of about half a megabyte.
func (n *nightly) growWAL() {
	n.nights++
	must(n.t, n.chroma.Add(n.t.Context(), n.collection, client.Records{
		IDs: []string{fmt.Sprint("large-", n.nights)}, Embeddings: [][]float32{make([]float32, n.dimension)},
	}))
}

// keepReading with five clients whose requests spend almost all their time in SQLite. The function stop returns the first failure of each.
func (n *nightly) keepReading() (stop func() error) {
	collection, err := n.chroma.CreateCollection(n.t.Context(), client.Collection{Name: "texts"})
	must(n.t, err)
	records := client.Records{}
	for i := range 300 {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{1})
		records.Documents = append(records.Documents, new(strings.Repeat("word ", 20)))
	}
	must(n.t, n.chroma.Add(n.t.Context(), collection.ID, records))
	var conditions []any
	for i := range 100 {
		conditions = append(conditions, map[string]string{"$regex": fmt.Sprintf("x.%d", i)})
	}
	ctx := n.t.Context()
	reading, end := context.WithCancel(ctx)
	var clients sync.WaitGroup
	failures := make([]error, 5)
	for i := range failures {
		clients.Go(func() {
			for reading.Err() == nil && failures[i] == nil {
				_, failures[i] = n.chroma.Get(ctx, collection.ID, client.Selection{WhereDocument: map[string]any{"$or": conditions}})
			}
		})
	}
	return func() error { end(); clients.Wait(); return errors.Join(failures...) }
}

// largeVectors make the WAL grow quickly.
const largeVectors = 100_000

// The requests that read and then write would fail if the guard had the write lock meanwhile. They run between the other writes, which
// would make them fail too. No other test runs beside it, because a guard that loses the CPU at one point can fail a request.
func TestWALStaysSmallWhileReadsOverlap(t *testing.T) {
	n := startNightly(t, t.TempDir(), largeVectors)
	stopReading, deadline := n.keepReading(), time.Now().Add(3*time.Minute)
	guard := brake.NewGuard(n.folder)
	var failures []string
	for range scaled(10) {
		for n.walSize() <= sqlite.LargeWAL {
			if n.growWAL(); time.Now().After(deadline) {
				t.Fatal("the reads must overlap, so that SQLite cannot reuse the WAL")
			}
		}
		stopRequesting := n.keepRequesting()
		for n.walSize() > sqlite.LargeWAL && time.Now().Before(deadline) {
			must(t, guard.Look(t.Context()))
			time.Sleep(20 * time.Millisecond)
		}
		failures = append(failures, stopRequesting()...)
		if size := n.walSize(); size > sqlite.LargeWAL {
			t.Fatalf("the WAL still has %d bytes", size)
		}
	}
	must(t, stopReading())
	records, err := n.chroma.Count(t.Context(), n.collection)
	must(t, err)
	damage := n.number(`SELECT count(*) FROM pragma_integrity_check WHERE integrity_check != 'ok'`)
	if diff := cmp.Diff([]any{[]string(nil), n.nights, int64(0)}, []any{failures, records, damage}); diff != "" {
		t.Errorf("failed requests, records and damage: -want, +got:\n%s", diff)
	}
}

// A backup reads for minutes, in the same process.
func TestGuardLeavesLongReaderAlone(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), largeVectors)
	n.growWAL()
	backup, err := sqlite.OpenRunning(t.Context(), n.folder)
	must(t, err)
	defer backup.Close()
	guard, got := brake.NewGuard(n.folder), map[string]any{}
	const entries = `SELECT count(*) FROM embeddings_queue`
	must(t, backup.Snapshot(t.Context(), func() (err error) {
		if _, err := backup.Number(t.Context(), entries); err != nil {
			return err
		}
		for n.walSize() <= sqlite.LargeWAL {
			n.growWAL()
		}
		// The guard opens this file only to keep requests waiting. SQLite has it open once.
		locks := filepath.Join(n.folder, sqlite.Database+"-shm")
		for range 5 {
			err = errors.Join(err, guard.Look(t.Context()))
		}
		got["TookMarks"], got["LargeDuringBackup"] = timesOpen(t, locks) > 1, n.walSize() > sqlite.LargeWAL
		seen, readErr := backup.Number(t.Context(), entries)
		got["EntriesOfBackup"] = seen
		return errors.Join(err, readErr)
	}))
	must(t, guard.Look(t.Context()))
	got["SizeAfterwards"] = n.walSize()
	want := map[string]any{"TookMarks": false, "LargeDuringBackup": true, "EntriesOfBackup": int64(1), "SizeAfterwards": int64(0)}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// startFull fills the volume with a file, after the server has written old entries for a compaction.
func startFull(t *testing.T) (*nightly, *brake.Guard) {
	t.Helper()
	folder, _ := smallVolume(t)
	n, guard := startNightly(t, folder, 2), brake.NewGuard(folder)
	t.Cleanup(func() { must(t, guard.Close()) })
	n.write(3)
	disk, err := filesystem.Read(folder)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free-disk.Size/12)), 0o600))
	n.lookWith(guard)
	return n, guard
}

// deleteBeyondShare deletes single records until the WAL has outgrown its share. Most of them do not exist.
func (n *nightly) deleteBeyondShare() {
	disk, err := filesystem.Read(n.folder)
	must(n.t, err)
	share := brake.ShareOfWAL(disk, n.walSize(), 0)
	for i := 1; i == 1 || n.walSize() <= share.Largest+share.Largest/8; i++ {
		must(n.t, n.chroma.Delete(n.t.Context(), n.collection, client.Selection{IDs: []string{fmt.Sprint(90 + i)}}))
	}
}

// whileReading runs a function beside an open read transaction, like that of a backup.
func (n *nightly) whileReading(run func()) {
	reader, err := sqlite.OpenRunning(n.t.Context(), n.folder)
	must(n.t, err)
	defer reader.Close()
	must(n.t, reader.Snapshot(n.t.Context(), func() error {
		_, err := reader.Number(n.t.Context(), `SELECT count(*) FROM embeddings_queue`)
		run()
		return err
	}))
}

// Otherwise an import during a backup would leave no room for the checkpoint after it.
func TestSpaceCountsPagesThatAwaitCheckpoint(t *testing.T) {
	t.Parallel()
	folder, _ := smallVolume(t)
	n := startNightly(t, folder, 4000)
	db, err := sqlite.OpenRunning(t.Context(), folder)
	must(t, err)
	defer db.Close()
	var predicted filesystem.Space
	n.whileReading(func() {
		n.write(2)
		predicted, err = sqlite.Space(t.Context(), db)
		must(t, err)
	})
	_, err = db.Checkpoint(t.Context(), sqlite.CheckpointPassive)
	must(t, err)
	after, err := filesystem.Read(folder)
	must(t, err)
	if diff := cmp.Diff(after.Free, predicted.Free-predicted.NewPages); diff != "" {
		t.Errorf("the free space after the checkpoint: -real, +predicted:\n%s", diff)
	}
}

func TestShortReaderPausesNothing(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	n, guard := startFull(t)
	var looking sync.WaitGroup
	var err error
	n.whileReading(func() {
		n.deleteBeyondShare()
		locks := filepath.Join(n.folder, sqlite.Database+"-shm")
		before, hasEnded := timesOpen(t, locks), atomic.Bool{}
		looking.Go(func() { err = guard.Look(t.Context()); hasEnded.Store(true) })
		for timesOpen(t, locks) == before && !hasEnded.Load() { // The guard opens this file just before requests wait.
			time.Sleep(time.Millisecond)
		}
		time.Sleep(100 * time.Millisecond) // The reader outlasts an ordinary attempt.
	})
	looking.Wait()
	must(t, err)
	if diff := cmp.Diff([]any{false, int64(0)}, []any{guard.IsPausing(), n.walSize()}); diff != "" {
		t.Errorf("the pause and the size of the WAL: -want, +got:\n%s", diff)
	}
}

func TestLongReaderPausesChanges(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	n, guard := startFull(t)
	got := map[string]bool{}
	isRefused := func() bool {
		err := n.chroma.Delete(t.Context(), n.collection, client.Selection{IDs: []string{"0"}})
		if err != nil && !strings.Contains(err.Error(), brake.MessageForPause("apps/demo-1")) {
			t.Fatalf("want the error of the pause, got %v", err)
		}
		return err != nil
	}
	compacts := func() bool {
		before := n.entries()
		n.keep(0)
		return n.entries() < before
	}
	n.whileReading(func() {
		n.deleteBeyondShare()
		must(t, guard.Look(t.Context()))
		got["RefusesAtOnce"] = isRefused()
		must(t, guard.Look(t.Context()))
		n.lookWith(guard)
		got["RefusesWithNextBudget"], got["CompactsDuringPause"] = isRefused(), compacts()
		err := n.chroma.DeleteCollection(t.Context(), "documents")
		got["KeepsCollection"] = err != nil && strings.Contains(err.Error(), brake.MessageForPause("apps/demo-1"))
		found, err := n.chroma.Get(t.Context(), n.collection, client.Selection{IDs: []string{"0"}, Include: []string{"embeddings"}})
		got["Reads"] = err == nil && len(found.Embeddings) == 1
	})
	must(t, guard.Look(t.Context()))
	n.lookWith(guard)
	got["RefusesAfterwards"], got["CompactsAfterwards"] = isRefused(), compacts()
	must(t, n.chroma.DeleteCollection(t.Context(), "documents"))
	want := map[string]bool{
		"RefusesAtOnce": true, "RefusesWithNextBudget": true, "CompactsDuringPause": false, "Reads": true,
		"KeepsCollection": true, "RefusesAfterwards": false, "CompactsAfterwards": true,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// Another program has taken the space that the checkpoint needs.
func TestPauseLastsWhileCheckpointFails(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	folder, _ := smallVolume(t)
	n, guard := startNightly(t, folder, 2000), brake.NewGuard(folder)
	defer guard.Close()
	n.write(2)
	disk, err := filesystem.Read(folder)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free)-256<<10), 0o600))
	var got [][2]bool
	look := func() { got = append(got, [2]bool{sqlite.IsFull(guard.Look(t.Context())), guard.IsPausing()}) }
	n.lookWith(guard)
	look()
	look()
	must(t, os.Remove(filepath.Join(folder, filler)))
	look()
	if diff := cmp.Diff([][2]bool{{true, true}, {true, true}, {false, false}}, got); diff != "" {
		t.Errorf("the lack of space and the pause after each look: -want, +got:\n%s", diff)
	}
}

// timesOpen counts the descriptors of a file in this process.
func timesOpen(t *testing.T, path string) (count int) {
	t.Helper()
	descriptors, err := filepath.Glob("/proc/self/fd/*")
	must(t, err)
	for _, descriptor := range descriptors {
		if target, _ := os.Readlink(descriptor); target == path {
			count++
		}
	}
	return count
}

// The compaction keeps its connection for days, while other handles come and go.
func TestHandlesShareTheFileWithLocks(t *testing.T) {
	t.Parallel()
	n, _ := besideIdleServer(t)
	var counts []int
	for range 3 {
		n.number(`INSERT INTO written VALUES (1)`)
		counts = append(counts, timesOpen(t, filepath.Join(n.folder, sqlite.Database+"-shm")))
	}
	if diff := cmp.Diff([]int{counts[0], counts[0], counts[0]}, counts); diff != "" || counts[0] == 0 {
		t.Errorf("want the same number of open files after each write, got %v", counts)
	}
}

// Without the gap, the write would ignore the readers in the end, and fail a request that reads and then writes.
func TestInsistingWriteMakesGapBetweenReads(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	n, db := besideIdleServer(t)
	stopReading, stopRequesting := n.keepReading(), n.keepRequesting()
	how := sqlite.Write{Timeout: 5 * time.Second, WithoutReaders: true, Insist: time.Minute}
	err := db.Write(t.Context(), how, func(db sqlite.Writer) error {
		time.Sleep(300 * time.Millisecond) // A request that could begin meanwhile would fail.
		return db.Exec(t.Context(), `INSERT INTO written VALUES (1)`)
	})
	if diff := cmp.Diff([]string(nil), stopRequesting()); diff != "" {
		t.Errorf("failed requests: -want, +got:\n%s", diff)
	}
	must(t, errors.Join(err, stopReading()))
}
