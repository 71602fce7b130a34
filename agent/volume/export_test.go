package volume_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A writer adds records without a pause, and remembers those that the server has acknowledged.
type writer struct {
	lock         sync.Mutex
	acknowledged []string
	slowest      time.Duration
	stop, done   chan struct{}
}

func startWriter(t *testing.T, chroma *client.Client, collection string) *writer {
	w := &writer{stop: make(chan struct{}), done: make(chan struct{})}
	go func() {
		defer close(w.done)
		for i := 0; ; i++ {
			select {
			case <-w.stop:
				return
			default:
			}
			id, began := fmt.Sprint("live-", i), time.Now()
			if err := chroma.Add(t.Context(), collection, client.Records{IDs: []string{id}, Embeddings: [][]float32{make([]float32, 16)}}); err != nil {
				t.Error(err)
				return
			}
			w.lock.Lock()
			w.acknowledged, w.slowest = append(w.acknowledged, id), max(w.slowest, time.Since(began))
			w.lock.Unlock()
		}
	}()
	return w
}

func (w *writer) seen() []string {
	w.lock.Lock()
	defer w.lock.Unlock()
	return slices.Clone(w.acknowledged)
}

func TestCopyUnderLoadRestoresEveryWrite(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for _, version := range []string{"1.1.1", "1.4.1", testVersion} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			onlyCurrent(t, version)
			folder, program := t.TempDir(), server.Require(t, version)
			_, err := prepare.Run(t.Context(), folder, options())
			must(t, err)
			running := server.Start(t, program, server.Options{Volume: folder})
			must(t, keeper.Keep(t.Context(), folder))
			chroma := client.New(running.URL)
			collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
			must(t, err)
			fill(t, chroma, "documents", 0)
			before := contentOf(t, chroma, "documents")
			writes := startWriter(t, chroma, collection.ID)
			for len(writes.seen()) < 50 {
				time.Sleep(10 * time.Millisecond)
			}
			acknowledged, copied := writes.seen(), &bytes.Buffer{}
			must(t, snapshot.Export(t.Context(), folder, copied))
			close(writes.stop)
			<-writes.done
			t.Logf("%d MB; the slowest of %d writes took %v", copied.Len()>>20, len(writes.seen()), writes.slowest)
			server.StopClean(t, running)

			restored := t.TempDir()
			must(t, snapshot.Import(restored, copied))
			contents, err := snapshot.Verify(t.Context(), restored)
			if least := len(before) + len(acknowledged); err != nil || contents.Collections != 1 || contents.Records < least {
				t.Fatalf("want at least %d records, got %+v: %v", least, contents, err)
			}
			status, err := prepare.Run(t.Context(), restored, options())
			if err != nil || status.State != v1alpha1.VolumeIndexRebuilt || status.LastVersion != testVersion {
				t.Errorf("want the version that opened the data, and a new index, got %+v: %v", status, err)
			}
			running = server.Start(t, program, server.Options{Volume: restored})
			found, err := client.New(running.URL).Get(t.Context(), collection.ID, client.Selection{IDs: append(slices.Collect(maps.Keys(before)), acknowledged...)})
			if err != nil || len(found.IDs) != len(before)+len(acknowledged) {
				t.Errorf("want %d acknowledged records, got %d: %v", len(before)+len(acknowledged), len(found.IDs), err)
			}
			neighbours, err := client.New(running.URL).Query(t.Context(), collection.ID, client.Query{Embeddings: [][]float32{before["0"].Vector}, Results: 1})
			if err != nil || len(neighbours.IDs[0]) != 1 || neighbours.IDs[0][0] != "0" {
				t.Errorf("want the record itself next to its vector, got %+v: %v", neighbours, err)
			}
			server.StopClean(t, running)
		})
	}
}

// TestCopyCountsWritesInTheLog: the server logs a write first, and then changes its tables. A copy can be made between these steps.
func TestCopyCountsWritesInTheLog(t *testing.T) {
	t.Parallel()
	program := server.Require(t, testVersion)
	folder, before := documents(t, program, true)
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	for _, entry := range []struct {
		operation int
		id        string
	}{
		{chromadb.OpAdd, "new-1"}, {chromadb.OpAdd, "0"}, {chromadb.OpUpsert, "new-2"}, {chromadb.OpUpsert, "new-3"},
		{chromadb.OpUpdate, "missing"}, {chromadb.OpDelete, "1"}, {chromadb.OpDelete, "missing"},
	} {
		err := v.Exec(t.Context(), `INSERT INTO embeddings_queue (operation, topic, id, vector, encoding)
			SELECT ?, topic, ?, vector, encoding FROM embeddings_queue WHERE vector IS NOT NULL LIMIT 1`, entry.operation, entry.id)
		must(t, err)
	}
	must(t, v.Close())
	contents, err := snapshot.Verify(t.Context(), folder)
	must(t, err)

	chroma := client.New(server.Start(t, program, server.Options{Volume: folder}).URL)
	collection, err := chroma.Collection(t.Context(), "documents")
	must(t, err)
	served, err := chroma.Count(t.Context(), collection.ID)
	must(t, err)
	if want := len(before["documents"]) + 3 - 1; contents.Records != want || served != want {
		t.Errorf("want %d records, got %d in the copy and %d from the server", want, contents.Records, served)
	}
}

func TestOnlyRestorableCopyIsGood(t *testing.T) {
	t.Parallel()
	folder, _ := documents(t, server.Require(t, testVersion), false)
	copied := &bytes.Buffer{}
	if err := snapshot.Export(t.Context(), folder, copied); !errors.Is(err, volume.ErrJournal) || strings.Contains(err.Error(), "local disk") || copied.Len() > 0 {
		t.Errorf("without WAL mode on a local disk: want no copy, and the true cause, got %d bytes, %v", copied.Len(), err)
	}
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	for _, local := range []bool{false, true} {
		if withoutWAL, err := v.SetJournal(t.Context(), local); err != nil || withoutWAL == local {
			t.Errorf("a local disk is %t: want WAL mode only there, got %t, %v", local, !withoutWAL, err)
		}
	}
	must(t, v.Close())
	must(t, snapshot.Export(t.Context(), folder, copied))
	restored := t.TempDir()
	if err := snapshot.Import(restored, bytes.NewReader(copied.Bytes()[:copied.Len()/2])); err == nil {
		t.Error("half a copy: want an error")
	}
	must(t, snapshot.Import(restored, copied))
	if _, err := snapshot.Verify(t.Context(), restored); !errors.Is(err, snapshot.ErrNotRestorable) {
		t.Errorf("a log that Chroma has deleted: want an error, got %v", err)
	}
}
