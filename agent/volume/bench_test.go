package volume_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// BenchmarkPrepare measures a start after a server on the same node, and one after a reboot, with 20,000 vectors of 384 dimensions, or with
// the number in RECORDS.
func BenchmarkPrepare(b *testing.B) {
	count := 20_000
	if text := os.Getenv("RECORDS"); text != "" {
		var err error
		if count, err = strconv.Atoi(text); err != nil {
			b.Fatal(err)
		}
	}
	folder, here := b.TempDir(), options()
	prepareWith := func(options prepare.Options) {
		b.Helper()
		if status, err := prepare.Run(b.Context(), folder, options); err != nil || status.Message != "" {
			b.Fatal(status, err)
		}
	}
	prepareWith(here)
	running := server.Start(b, server.Require(b, testVersion), server.Options{Volume: folder})
	if err := keeper.Keep(b.Context(), folder); err != nil {
		b.Fatal(err)
	}
	chroma := client.New(running.URL)
	// A check takes as long with poor links, which are faster to build.
	collection, err := chroma.CreateCollection(b.Context(), client.Collection{Name: "documents", Configuration: []byte(`{"hnsw":{"ef_construction":10}}`)})
	if err != nil {
		b.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 1))
	next := func() []float32 {
		vector := make([]float32, 384)
		for k := range vector {
			vector[k] = random.Float32()
		}
		return vector
	}
	const written = 1500 // Then the server has written an index.
	records := client.Records{}
	for i := range written {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, next())
	}
	if err := chroma.Add(b.Context(), collection.ID, records); err != nil {
		b.Fatal(err)
	}
	server.StopClean(b, running)
	addToTables(b, folder, written, count, next)
	here.Host.Boot = "next" // Otherwise the agent trusts the index.
	if status, err := prepare.Run(b.Context(), folder, here); err != nil || status.State != v1alpha1.VolumeIndexRebuilt {
		b.Fatal(status, err)
	}
	b.Run("SameNode", func(b *testing.B) {
		for b.Loop() {
			prepareWith(here)
		}
	})
	b.Run("AfterReboot", func(b *testing.B) { afterReboots(b, folder) })
}

// afterReboots measures full checks, with the garbage collection of the agent.
func afterReboots(b *testing.B, folder string) {
	b.Helper()
	defer repair.SaveMemory()()
	cpu := func() time.Duration {
		usage := syscall.Rusage{}
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	before, next := cpu(), options()
	for b.Loop() {
		next.Host.Boot = fmt.Sprint(time.Now())
		if status, err := prepare.Run(b.Context(), folder, next); err != nil || status.State != v1alpha1.VolumeIntact {
			b.Fatal(status, err)
		}
	}
	b.ReportMetric((cpu()-before).Seconds()/float64(b.N), "cpu-s/op")
}

// BenchmarkPrepareCollections measures a full check of 2,000 collections, each with an index of 20 records.
func BenchmarkPrepareCollections(b *testing.B) {
	folder := b.TempDir()
	if _, err := prepare.Run(b.Context(), folder, options()); err != nil {
		b.Fatal(err)
	}
	records, random := client.Records{}, rand.New(rand.NewPCG(1, 1))
	for i := range 20 {
		vector := make([]float32, 384)
		for k := range vector {
			vector[k] = random.Float32()
		}
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, vector)
	}
	running := server.Start(b, server.Require(b, testVersion), server.Options{Volume: folder})
	if err := keeper.Keep(b.Context(), folder); err != nil {
		b.Fatal(err)
	}
	for i := range 2000 {
		chroma := client.New(running.URL)
		collection, err := chroma.CreateCollection(b.Context(),
			client.Collection{Name: fmt.Sprint("user-", i), Configuration: []byte(`{"hnsw":{"sync_threshold":10}}`)})
		if err == nil {
			err = chroma.Add(b.Context(), collection.ID, records)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	server.StopClean(b, running)
	afterReboots(b, folder)
}

// addToTables writes records as the server does, but a million in a minute. prepare.Run then builds their index.
func addToTables(b *testing.B, folder string, first, last int, next func() []float32) {
	b.Helper()
	v, err := chromadb.Open(b.Context(), folder, sqlite.OpenStopped)
	if err != nil {
		b.Fatal(err)
	}
	defer v.Close()
	run := func(statement string, values ...any) {
		if err := v.Exec(b.Context(), statement, values...); err != nil {
			b.Fatal(err)
		}
	}
	run(`BEGIN`)
	for i := first; i < last; i++ {
		run(`INSERT INTO embeddings_queue (operation, topic, id, vector, encoding, metadata)
			SELECT operation, topic, ?, ?, encoding, metadata FROM embeddings_queue WHERE seq_id = 1`, fmt.Sprint(i), hnsw.Encode(next()))
	}
	run(`INSERT INTO embeddings (segment_id, embedding_id, seq_id)
		SELECT segments.id, embeddings_queue.id, seq_id FROM embeddings_queue, segments WHERE scope = 'METADATA' AND seq_id > ?`, first)
	run(`UPDATE max_seq_id SET seq_id = ?`, last)
	run(`COMMIT`)
}
