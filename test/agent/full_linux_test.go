package agent

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/backupport"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/versions"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A filling fixture has a small volume and a continuous backup. Its client bypasses the proxy, so the triggers act alone.
type filling struct {
	*shipping

	// kept has the batches that the server has acknowledged, and that were not deleted.
	kept []int
	next int
	// usesProxy says that the next restart sends the requests through the proxy.
	usesProxy bool
}

const wideBatch, wideDimension = 100, 1536

func mountSmall(t testing.TB, folder string, megabytes int, flags uintptr) {
	t.Helper()
	if os.Getuid() != 0 {
		skip.CannotRunf(t, "needs root to mount a small file system")
	}
	must(t, unix.Mount("tmpfs", folder, "tmpfs", flags, fmt.Sprintf("size=%dm", megabytes)))
	if flags == 0 {
		t.Cleanup(func() { must(t, unix.Unmount(folder, unix.MNT_DETACH)) })
	}
}

func startFilling(t testing.TB, version string) *filling {
	t.Helper()
	f := newFixture(t, version)
	f.continuous = true
	mountSmall(t, f.folder, 80, 0)
	f = f.serve()
	collection, err := f.chroma.CreateCollection(t.Context(), client.Collection{
		Name: "wide", Configuration: []byte(`{"hnsw":{"ef_construction":8,"max_neighbors":4}}`),
	})
	must(t, err)
	f.collection = collection.ID
	s := &shipping{fixture: f, secret: f.store.secret("demo", password), interval: time.Second}
	s.ship()
	s.awaitSaved()
	return &filling{shipping: s}
}

func wide(batch int) (records client.Records) {
	for i := batch * wideBatch; i < (batch+1)*wideBatch; i++ {
		vector := make([]float32, wideDimension)
		copy(vector, vectorOf(i))
		records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(i)), append(records.Embeddings, vector)
	}
	return records
}

func (f *filling) addBatch() error {
	f.next++
	err := f.chroma.Add(f.Context(), f.collection, wide(f.next))
	if err == nil {
		f.kept = append(f.kept, f.next)
	}
	return err
}

// fill the volume with four clients that do not pause, until the agent reports it as full.
func (f *filling) fill() {
	f.Helper()
	defer func() {
		if f.Failed() {
			found := describe(f, f.agent)
			f.Logf("%d bytes are free, and %d are left for new data", found.Free, *found.Room)
		}
	}()
	f.await("a full volume", func() bool {
		var clients sync.WaitGroup
		errs := make([]error, 4)
		for i := range errs {
			clients.Go(func() { errs[i] = f.chroma.Add(f.Context(), f.collection, wide(f.next+1+i)) })
		}
		clients.Wait()
		for _, err := range errs {
			if f.next++; err == nil {
				f.kept = append(f.kept, f.next)
			} else if !strings.Contains(err.Error(), brake.Message(f.folder)) {
				f.Fatalf("want the error of the brake, got %v", err)
			}
		}
		return f.needs().Full
	})
}

func (f *filling) needs() v1alpha1.Needs {
	if needs := describe(f, f.agent).Prepared.Needs; needs != nil {
		return *needs
	}
	return v1alpha1.Needs{}
}

// wantKept batches on a server, and no part of another one.
func (f *filling) wantKept(chroma *client.Client) {
	f.Helper()
	if got, err := chroma.Count(f.Context(), f.collection); err != nil || got != len(f.kept)*wideBatch {
		f.Fatalf("want %d records, got %d: %v", len(f.kept)*wideBatch, got, err)
	}
	for _, batch := range f.kept {
		want := wide(batch)
		got, err := chroma.Get(f.Context(), f.collection, client.Selection{IDs: want.IDs[:1], Include: []string{"embeddings"}})
		if diff := cmp.Diff(want.Embeddings[:1], got.Embeddings); err != nil || diff != "" {
			f.Fatalf("batch %d: %v: -want, +got:\n%.500s", batch, err, diff)
		}
	}
	_, err := chroma.Query(f.Context(), f.collection, client.Query{Embeddings: wide(0).Embeddings[:1], Results: 1})
	must(f, err)
}

// deleteAsAdvised takes smaller batches if the brake asks for that. A single record must always go.
func (f *filling) deleteAsAdvised(ids []string) {
	f.Helper()
	err := f.chroma.Delete(f.Context(), f.collection, client.Selection{IDs: ids})
	if err == nil || len(ids) == 1 || !strings.Contains(err.Error(), brake.MessageForDeletion(f.folder)) {
		must(f, err)
		return
	}
	f.Logf("too many records at once: %d", len(ids))
	f.deleteAsAdvised(ids[:len(ids)/2])
	f.deleteAsAdvised(ids[len(ids)/2:])
}

func (f *filling) restart() {
	f.stop()
	if f.usesProxy {
		f.serveThroughProxy()
	} else {
		f.fixture = f.serve()
	}
}

func (f *filling) awaitWrites() {
	f.Helper()
	f.await("a write that succeeds", func() bool { return f.addBatch() == nil && !f.needs().Full })
}

func TestFullVolumeKeepsItsProtection(t *testing.T) {
	skip.Below(t, level.Merge)
	withEachProduct(t, level.All, func(t *testing.T, version string) {
		t.Helper()
		f := startFilling(t, version)
		f.fill()
		f.wantKept(f.chroma)
		f.awaitSaved()
		f.wantBackups("FS") // The brake comes and goes without a new full backup.
		f.restart()
		if found := describe(t, f.agent); !report.Protected(found.Prepared.State) || !found.LogKept {
			t.Fatalf("after a restart: want the log, got %+v", found)
		}
		f.fill() // The restart has freed the WAL.
		f.wantKept(f.chroma)
		f.mustSave(t, f.secret)
		restored := t.TempDir()
		if message, succeeded := run(t, f.secret, "restore", "--folder="+restored, "--of=demo"); !succeeded {
			t.Fatal(message)
		}
		if parts := f.number(restored, `SELECT count(*) FROM sqlite_schema WHERE name GLOB ?`, brake.Names); parts != 0 {
			t.Errorf("the backup has %d parts of the brake", parts)
		}
		prepare(t, restored, version)
		running := server.Start(t, server.Require(t, version), server.Options{Volume: restored})
		f.wantKept(client.New(running.URL))
		server.StopClean(t, running)

		mountSmall(t, f.folder, 160, unix.MS_REMOUNT)
		f.awaitWrites()
		f.wantKept(f.chroma)
	})
}

// The index keeps the space of deleted vectors, so the agent asks for a restart if the log alone does not make room.
func TestDeletionEndsFullVolume(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	f := startFilling(t, version)
	for range 3 {
		f.fill()
		for len(f.kept) > 10 {
			f.deleteAsAdvised(wide(f.kept[0]).IDs)
			f.kept = f.kept[1:]
		}
		f.await("room, or a request to restart", func() bool { return !f.needs().Full || f.needs().RestartFreesSpace })
		t.Logf("after the deletion: %+v, %d bytes of room", f.needs(), *describe(t, f.agent).Room)
		// The log frees some room first, so the request to restart can come only when that is used up. The function restarts once.
		restart := sync.OnceFunc(f.restart)
		for written := range 10 {
			f.await("a write that succeeds", func() bool {
				if f.needs().RestartFreesSpace {
					t.Logf("a request to restart after %d writes", written)
					restart()
				}
				return f.addBatch() == nil && !f.needs().Full
			})
		}
		f.wantKept(f.chroma)
	}
}

// A backup keeps each later write in the WAL, so deletions alone could fill the volume.
func TestDeletionsDuringBackupFillNoVolume(t *testing.T) {
	skip.Below(t, level.All)
	f := startFilling(t, version)
	f.fill()
	f.awaitSaved()
	f.environment(f.secret)
	export, err := backupport.Client{URL: "https://" + f.backups}.Request(t.Context(), http.MethodGet, report.PathExport)
	must(t, err)
	defer export.Body.Close()
	copied := slices.Clone(f.kept)
	deleteBatch := func() error {
		err := f.chroma.Delete(t.Context(), f.collection, client.Selection{IDs: wide(f.kept[0]).IDs})
		if err == nil {
			f.kept = f.kept[1:]
		} else if !strings.Contains(err.Error(), brake.MessageForPause(f.folder)) {
			t.Fatalf("want the error of the pause, got %v", err)
		}
		return err
	}
	for deleteBatch() == nil {
		if len(f.kept) == 1 {
			t.Fatal("want a pause, because the WAL of all deletions does not fit")
		}
	}
	f.wantKept(f.chroma)

	restored := t.TempDir()
	must(t, snapshot.Import(restored, export.Body))
	if got := f.number(restored, `SELECT count(*) FROM embeddings WHERE segment_id IN (SELECT id FROM segments)`); got != int64(len(copied)*wideBatch) {
		t.Errorf("want %d records in the backup, got %d", len(copied)*wideBatch, got)
	}
	f.await("a deletion after the backup", func() bool { return deleteBatch() == nil })
	f.wantKept(f.chroma)
}

// Each shape of data needs space in other files than the vectors do.
func TestOtherDataFillsNoVolume(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	text := func(random *rand.Rand, length int) string {
		letters := make([]byte, length)
		for i := range letters {
			letters[i] = "abcdefghijklmnopqrstuvwxyz    "[random.IntN(30)]
		}
		return string(letters)
	}
	for name, tc := range map[string]struct {
		records, dimension, id, document, keys int
		hasOwnCollections                      bool
	}{
		"Documents":   {records: 50, dimension: 8, document: 1500, keys: 5},
		"Metadata":    {records: 100, dimension: 4, keys: 60},
		"LongIDs":     {records: 100, dimension: 2, id: 1000},
		"Collections": {records: 3, dimension: 1536, hasOwnCollections: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, random := &filling{shipping: &shipping{fixture: newFixture(t, version)}}, rand.New(rand.NewPCG(1, 1))
			mountSmall(t, f.folder, 200, 0)
			f.fixture = f.start(0)
			var ids []string
			add := func() error {
				records, vectors := client.Records{}, wide(0).Embeddings
				for i := range tc.records {
					metadata := map[string]any{"all": true}
					for key := range tc.keys {
						metadata[fmt.Sprint("key", key)] = random.IntN(1 << 20)
					}
					records.IDs = append(records.IDs, fmt.Sprint(text(random, tc.id), len(ids)+i))
					records.Embeddings = append(records.Embeddings, vectors[i][:tc.dimension])
					records.Documents, records.Metadatas = append(records.Documents, new(text(random, tc.document))), append(records.Metadatas, metadata)
				}
				if tc.hasOwnCollections && len(ids) > 0 {
					created, err := f.chroma.CreateCollection(t.Context(), client.Collection{Name: fmt.Sprint("customer-", random.Uint64())})
					if f.isRefused(err) {
						return err
					}
					f.collection, ids = created.ID, nil
				}
				err := f.chroma.Add(t.Context(), f.collection, records)
				if err == nil {
					ids = append(ids, records.IDs...)
				} else if !strings.Contains(err.Error(), brake.Message(f.folder)) {
					t.Fatalf("want the error of the brake, got %v", err)
				}
				return err
			}
			for refusals := 0; refusals < 10; {
				if refusals++; add() == nil {
					refusals = 0
				} else {
					time.Sleep(time.Second / 5)
				}
				if refusals == 5 { // The error advises smaller batches.
					tc.records = min(tc.records, 10)
				}
			}
			f.await("the report of a full volume", func() bool { return add() != nil && f.needs().Full })
			switch err := f.chroma.Delete(t.Context(), f.collection, client.Selection{Where: map[string]any{"all": true}}); {
			case err == nil:
				ids = nil
			case !strings.Contains(err.Error(), brake.MessageForDeletion(f.folder)):
				t.Fatalf("want the error of the brake for a large deletion, got %v", err)
			}
			f.restart()
			if got, err := f.chroma.Count(t.Context(), f.collection); err != nil || got != len(ids) {
				t.Fatalf("want %d records, got %d: %v", len(ids), got, err)
			}
			if len(ids) == 0 {
				return
			}
			for batch := range slices.Chunk(ids[:len(ids)/4], 20) {
				must(t, f.chroma.Delete(t.Context(), f.collection, client.Selection{IDs: batch}))
			}
			f.await("a write, or a request to restart", func() bool { return add() == nil || f.needs().RestartFreesSpace })
		})
	}
}

func TestBrakeDoesNotStopPlainChroma(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	f := startFilling(t, version)
	f.fill()
	f.stop()
	copied := t.TempDir()
	must(t, os.CopyFS(copied, os.DirFS(f.folder)))
	running := server.Start(t, server.Require(t, version), server.Options{Volume: copied})
	f.chroma = client.New(running.URL)
	must(t, f.addBatch())
	f.wantKept(f.chroma)
	server.StopClean(t, running)
}

// Another program can take the last byte, and so can the server if the agent falls behind.
func TestVolumeWithoutFreeByteIsReported(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	f := &filling{shipping: &shipping{fixture: newFixture(t, version)}}
	mountSmall(t, f.folder, 16<<10, 0) // With that much room, the volume has no brake.
	f.fixture = f.start(10)
	f.await("space for the next state", func() bool {
		spare, err := os.Stat(filepath.Join(f.folder, state.File+".new"))
		return err == nil && spare.Size() > 0
	})
	mountSmall(t, f.folder, 80, unix.MS_REMOUNT)
	foreign := filepath.Join(f.folder, "foreign")
	if err := os.WriteFile(foreign, make([]byte, 80<<20), 0o600); !errors.Is(err, unix.ENOSPC) {
		t.Fatalf("want no space left, got %v", err)
	}
	f.await("the report of a full volume", func() bool { return f.needs().Full })
	must(t, os.Remove(foreign))
	f.await("the end of that report", func() bool { return !f.needs().Full })
}

func TestRepairOnFullVolume(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	f := startFilling(t, version)
	f.fill()
	f.stop()
	indexes, err := filepath.Glob(filepath.Join(f.folder, "*", "data_level0.bin"))
	must(t, err)

	// The damaged index makes room for the new one.
	must(t, os.Truncate(filepath.Join(filepath.Dir(indexes[0]), "link_lists.bin"), 1))
	if status, _ := prepare(t, f.folder, version); status.State != v1alpha1.VolumeIndexRebuilt {
		t.Fatalf("want a new index, got %+v", status)
	}

	must(t, os.RemoveAll(filepath.Dir(indexes[0])))
	space, other := unix.Statfs_t{}, filepath.Join(f.folder, "other")
	must(t, unix.Statfs(f.folder, &space))
	otherBytes := make([]byte, int64(space.Bavail)*space.Bsize-8<<20)
	must(t, os.WriteFile(other, otherBytes, 0o600))
	entries := func() int64 { return f.number(f.folder, `SELECT count(*) FROM embeddings_queue`) }
	before := entries()
	status, _ := prepare(t, f.folder, version)
	if status.Needs == nil || !status.Needs.IndexLacksRoom || !strings.Contains(status.Message, "of free space") || entries() != before {
		t.Fatalf("want the size of the index, and an unchanged log, got %+v", status)
	}

	// The other file is gone for a while.
	f.fixture = f.serve()
	if needs := f.needs(); !needs.IndexLacksRoom || needs.RestartBuildsIndex {
		t.Errorf("want no restart without room for the index, got %+v", needs)
	}
	must(t, os.Remove(other))
	f.await("the request for a restart", func() bool { return f.needs().RestartBuildsIndex })
	f.stop()
	must(t, os.WriteFile(other, otherBytes, 0o600))

	mountSmall(t, f.folder, int(status.Needs.Size>>20), unix.MS_REMOUNT)
	f.fixture = f.serve()
	f.wantKept(f.chroma)
	f.awaitWrites()
}

// number that a query returns while no server runs.
func (f *filling) number(folder, query string, arguments ...any) int64 {
	db, err := chromadb.Open(f.Context(), folder, sqlite.OpenStopped)
	must(f, err)
	found, err := db.Number(f.Context(), query, arguments...)
	must(f, errors.Join(err, db.Close()))
	return found
}

// Without the log, a volume holds more records. Its last tenth is still kept for Chroma's saves.
func TestVolumeWithoutLogFillsLater(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	f := startFilling(t, version)
	f.fill()
	f.kill()
	f.stop()
	withLog := len(f.kept)
	f.continuous = false
	f.fixture = f.serve("--keep-log=false")
	f.awaitWrites()
	f.fill()
	if len(f.kept) < withLog*5/4 {
		t.Errorf("want many more than the %d batches that fit with the log, got %d", withLog, len(f.kept))
	}
	f.wantKept(f.chroma)
}

func TestRestoreNamesSizeOfVolume(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	f := startFilling(t, version)
	f.fill()
	f.mustSave(t, f.secret)
	small := t.TempDir()
	mountSmall(t, small, 16, 0)
	message, succeeded := run(t, f.secret, "restore", "--id=of-this-pod", "--folder="+small, "--of=demo")
	result := report.ReadRestore(message)
	if succeeded || result.Found != report.FoundSmallVolume {
		t.Fatalf("want a size, got %s", message)
	}
	mountSmall(t, small, int(result.Needs.Size>>20), unix.MS_REMOUNT)
	if message, succeeded := run(t, f.secret, "restore", "--id=of-this-pod", "--folder="+small, "--of=demo"); !succeeded {
		t.Fatal(message)
	}
	if status, _ := prepare(t, small, version); status.State != v1alpha1.VolumeIndexRebuilt || status.Needs != nil && status.Needs.Full {
		t.Errorf("want room for the indexes and for writes, got %+v", status)
	}
}

func TestFullTextIndexLacksRoom(t *testing.T) {
	skip.Below(t, level.All)
	folder := t.TempDir()
	mountSmall(t, folder, 100, 0)
	loadAlone(t, version, folder, func(chroma *client.Client) { corpus{chunks: 2000, dimension: 4}.load(t, chroma, "texts") })
	prepare(t, folder, version, "--compact=1")
	var disk unix.Statfs_t
	must(t, unix.Statfs(folder, &disk))
	mountSmall(t, folder, int(disk.Blocks-disk.Bfree)*int(disk.Bsize)>>20+5, unix.MS_REMOUNT)

	if status, _ := prepare(t, folder, "1.5.90"); !versions.IsRefusedForContents(status) || !strings.Contains(status.Message, "of free space") {
		t.Errorf("want a refusal after which the last server starts, got %+v", status)
	}
	status, _ := prepare(t, folder, version, withoutTuning)
	if status.State != v1alpha1.VolumeIntact || !strings.Contains(status.Message, "of free space") {
		t.Errorf("want a start that names the lack of space, got %+v", status)
	}
	wantTuning(t, folder, "without room", "[fulltext]")
	mountSmall(t, folder, 100, unix.MS_REMOUNT)
	if status, code := prepare(t, folder, "1.5.90"); code != 0 {
		t.Errorf("want a start with room, got %+v", status)
	}
	wantTuning(t, folder, "with room", untuned)
}
