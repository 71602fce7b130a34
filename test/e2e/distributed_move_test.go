//go:build e2e && linux

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/function-chroma/function-chroma/internal/intake"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestDistributedMove follows the guide's live move into the manifest that create prints. It logs the memory of the
// components after each compaction. RECORDS and DIMENSION name others than 100,000 and 384.
func TestDistributedMove(t *testing.T) {
	requireChromaImages(t)
	s := newScene(t, 2)
	total, _ := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	dimension, _ := strconv.Atoi(cmp.Or(os.Getenv("DIMENSION"), "384"))
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	s.addWorkers()
	in.createFor(total, dimension)
	s.apply(manifest("single", "1.5.9", func(spec map[string]any) { spec["storage"] = map[string]any{"size": "10Gi"} }))
	s.waitReady("single", "1.5.9")
	in.waitSettled(8 * time.Minute)
	in.wantCalmStart()
	source, vectors := in.client("single-rw", ""), sample.Embeddings(dimension)
	books, err := source.CreateCollection(t.Context(), client.Collection{Name: "books"})
	s.must(err)
	in.fill(source, books.ID, 0, total, 500, vectors)

	defer in.beside(in.logMemory)()
	defer in.beside(func(stopped <-chan struct{}) { in.search(stopped, sample.Embeddings(dimension)) })()
	pause := in.beside(func(stopped <-chan struct{}) { in.change(stopped, source, books.ID, total, vectors) })
	defer pause()
	move := func() string {
		began := time.Now()
		output := s.chromaCommand(fine, "copy", "single", "demo", "--all-tenants", "--delete", "--yes")
		_, result, _ := strings.Cut(output, "FAILED\n")
		s.logf("RESULT a copy takes %s, and ends with:\n%s", time.Since(began).Round(time.Second), result)
		s.says(output, "The copy is verified.")
		if strings.Contains(output, "compactors of the target need") {
			t.Error("the copy calls the sizes of create too small")
		}
		return output
	}
	output := move()
	target, err := in.admin().Collection(t.Context(), "books")
	s.must(err)
	backedUp, err := in.admin().Count(t.Context(), target.ID)
	s.must(err)
	s.logf("RESULT the backup begins at %+v", in.progress(target.ID))
	s.chromaCommand(fine, "backup", "create", "demo", "--wait", "--timeout=30m")
	for runs := 1; !strings.Contains(output, "pause them now"); runs++ {
		if runs == 5 {
			t.Fatal("the copy never advises the pause")
		}
		output = move()
	}
	pause()
	move()
	want, err := source.Count(t.Context(), books.ID)
	s.must(err)
	in.waitCount(target.ID, want)

	s.chromaCommand(fine, "restore", "latest", "--of=demo", "--name=restored", "--wait", "--timeout=30m")
	restored := in.client("restored-rw", adminToken)
	books, err = restored.Collection(t.Context(), "books")
	s.must(err)
	if got, err := restored.Count(t.Context(), books.ID); got != backedUp {
		t.Errorf("want %d restored records, got %d: %v", backedUp, got, err)
	}
	in.wantCalmStart()
}

func (in *installation) createFor(vectors, dimension int) {
	version := in.pushChromaImages()
	in.makeBucket()
	in.createBackupSecret()
	in.secret("demo-postgres", map[string]any{"username": "chroma", "password": postgresPassword})
	in.secret("demo-storage", map[string]any{"accessKeyId": storeKey, "secretAccessKey": storeSecret})
	in.secret("demo-tokens", map[string]any{"admin": adminToken})
	in.chromaCommand(fine, "create", "demo", "--apply", "--tokens", "--mode=distributed", "--image="+version.Commit,
		fmt.Sprint("--vectors=", vectors), fmt.Sprint("--dimension=", dimension), "--postgres="+postgresHost+"?sslmode=disable",
		"--bucket="+bucket, "--s3-endpoint="+storeEndpoint, "--backup-secret=demo-backup", "--schedule=0 3 1 1 *")
	in.logf("RESULT the limits are %s", in.kubectl("get", "chroma/demo", "-o", "jsonpath={.spec.distributed..limits}"))
}

// beside runs some work until stop is called.
func (in *installation) beside(work func(stopped <-chan struct{})) (stop func()) {
	ctx, cancel := context.WithCancel(in.Context())
	var running sync.WaitGroup
	running.Go(func() { work(ctx.Done()) })
	return func() { cancel(); running.Wait() }
}

// every calls some work with pauses, until it is stopped.
func every(stopped <-chan struct{}, pause time.Duration, work func(round int)) {
	for round := 0; ; round++ {
		work(round)
		select {
		case <-stopped:
			return
		case <-time.After(pause):
		}
	}
}

// change adds, updates and deletes a record every three seconds, and searches.
func (in *installation) change(stopped <-chan struct{}, source *client.Client, collection string, total int, vectors func() []float32) {
	every(stopped, 3*time.Second, func(round int) {
		changed := chunks(total+round, 1, 500, vectors)
		added := source.Add(in.Context(), collection, changed)
		changed.IDs[0] = fmt.Sprint("chunk-", (2*round*7919+1)%total)
		updated := source.Update(in.Context(), collection, changed)
		deleted := source.Delete(in.Context(), collection, client.Selection{IDs: []string{fmt.Sprint("chunk-", 2*round*7919%total)}})
		_, searched := source.Query(in.Context(), collection, client.Query{Embeddings: changed.Embeddings, Results: 10})
		if err := cmp.Or(added, updated, deleted, searched); err != nil {
			in.Errorf("the client of the source: %v", err)
		}
	})
}

// search the target too, although the guide gives it no clients yet.
func (in *installation) search(stopped <-chan struct{}, vectors func() []float32) {
	target, slowest := in.admin(), time.Duration(0)
	every(stopped, 30*time.Second, func(int) {
		books, err := target.Collection(in.Context(), "books")
		if err != nil || books.Dimension == nil {
			return
		}
		began := time.Now()
		if _, err := target.Query(in.Context(), books.ID, client.Query{Embeddings: [][]float32{vectors()}, Results: 10}); err != nil {
			in.Errorf("a search of the target: %v", err)
		}
		slowest = max(slowest, time.Since(began))
	})
	in.logf("RESULT the slowest search of the target takes %s", slowest.Round(time.Second))
}

// progress is zero if the server does not tell it.
func (in *installation) progress(collection string) (progress intake.Progress) {
	_ = in.admin().Call(in.Context(), http.MethodGet, recordsPath(collection, "indexing_status"), nil, &progress)
	return progress
}

// logMemory logs the most resident memory of each kind of server in MiB, whenever a compaction has ended.
func (in *installation) logMemory(stopped <-chan struct{}) {
	target, began, most := in.admin(), time.Now(), map[string]int{}
	var last, now intake.Progress
	log := func() {
		in.logf("RESULT %s: %+v: %v", time.Since(began).Round(time.Second), now, most)
		last, most = now, map[string]int{}
	}
	defer log()
	every(stopped, 250*time.Millisecond, func(round int) {
		all, _ := procfs.AllProcs()
		for _, process := range all {
			if command, _ := process.CmdLine(); len(command) == 1 && strings.HasSuffix(command[0], "_service") {
				stat, _ := process.Stat()
				most[path.Base(command[0])] = max(most[path.Base(command[0])], stat.ResidentMemory()>>20)
			}
		}
		if round%12 != 0 {
			return
		}
		if books, err := target.Collection(in.Context(), "books"); err == nil {
			_ = target.Call(in.Context(), http.MethodGet, recordsPath(books.ID, "indexing_status"), nil, &now)
		}
		if now.Indexed != last.Indexed {
			log()
		}
	})
}
