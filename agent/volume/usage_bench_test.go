package volume_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// An indexShape counts the records of each collection, deleted ones included. Several collections can have at most 1,000 records each.
type indexShape struct{ collections, records, dimension, deleted int }

// BenchmarkIndexMemory compares the estimate of the memory for the indexes with what a new server takes for one query to each collection.
func BenchmarkIndexMemory(b *testing.B) {
	for _, data := range []indexShape{
		{collections: 1, records: 30_000, dimension: 384},
		{collections: 1, records: 30_000, dimension: 16},
		{collections: 1, records: 120_000, dimension: 16},
		{collections: 1, records: 30_000, dimension: 384, deleted: 20_000},
		{collections: 50, records: 20, dimension: 384},
		{collections: 150, records: 5, dimension: 4},
		{collections: 150, records: 5, dimension: 384},
		{collections: 150, records: 5, dimension: 3072},
	} {
		b.Run(fmt.Sprintf("%dx%dx%d-%d", data.collections, data.records, data.dimension, data.deleted), func(b *testing.B) {
			folder, ids := data.write(b)
			found, err := keeper.Describe(b.Context(), folder)
			if err != nil {
				b.Fatal(err)
			}
			var idle, loaded server.Memory
			for b.Loop() {
				idle, loaded = data.query(b, folder, ids)
			}
			b.ReportMetric(float64(found.IndexMemory)/1e6, "estimate-MB")
			b.ReportMetric(float64(idle.Now)/1e6, "idle-MB")
			b.ReportMetric(float64(loaded.Peak-idle.Now)/1e6, "indexes-MB")
		})
	}
}

// query each collection on a new server, and return its memory before and after.
func (s indexShape) query(b *testing.B, folder string, collections []string) (idle, loaded server.Memory) {
	b.Helper()
	running := server.Start(b, server.Require(b, testVersion), server.Options{Volume: folder})
	defer server.StopClean(b, running)
	idle, err := running.Memory()
	if err != nil {
		b.Fatal(err)
	}
	for _, id := range collections {
		found, err := client.New(running.URL).Query(b.Context(), id, client.Query{Embeddings: [][]float32{make([]float32, s.dimension)}, Results: 1})
		if err != nil || len(found.IDs[0]) != 1 {
			b.Fatal(found, err)
		}
	}
	if loaded, err = running.Memory(); err != nil {
		b.Fatal(err)
	}
	return idle, loaded
}

// write a volume, and return the IDs of its collections. The IDs of the records are as long as UUIDs, which most clients use.
func (s indexShape) write(b *testing.B) (folder string, collections []string) {
	b.Helper()
	check := func(err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	const idFormat = "%036d"
	folder, random := b.TempDir(), rand.New(rand.NewPCG(1, 1))
	next := func() []float32 {
		vector := make([]float32, s.dimension)
		for k := range vector {
			vector[k] = random.Float32()
		}
		return vector
	}
	_, err := prepare.Run(b.Context(), folder, options())
	check(err)
	running := server.Start(b, server.Require(b, testVersion), server.Options{Volume: folder})
	check(keeper.Keep(b.Context(), folder))
	first := client.Records{}
	for i := range min(s.records, 1000) {
		first.IDs, first.Embeddings = append(first.IDs, fmt.Sprintf(idFormat, i)), append(first.Embeddings, next())
	}
	for i := range s.collections {
		// An index with poor links needs the same memory, and is faster to build.
		collection, err := client.New(running.URL).CreateCollection(b.Context(),
			client.Collection{Name: fmt.Sprint("user-", i), Configuration: []byte(`{"hnsw":{"ef_construction":10}}`)})
		check(err)
		check(client.New(running.URL).Add(b.Context(), collection.ID, first))
		collections = append(collections, collection.ID)
	}
	server.StopClean(b, running)
	if s.records == len(first.IDs) {
		return folder, collections
	}

	addToTables(b, folder, len(first.IDs), s.records, next)
	v, err := chromadb.Open(b.Context(), folder, sqlite.OpenStopped)
	check(err)
	check(v.Exec(b.Context(), `UPDATE embeddings_queue SET id = format(?, id)`, idFormat))
	check(v.Exec(b.Context(), `UPDATE embeddings SET embedding_id = format(?, embedding_id)`, idFormat))
	check(v.Close())
	rebooted := options()
	rebooted.Host.Boot = "next" // Otherwise the agent trusts the index.
	if status, err := prepare.Run(b.Context(), folder, rebooted); err != nil || status.State != v1alpha1.VolumeIndexRebuilt {
		b.Fatal(status, err)
	}

	running = server.Start(b, server.Require(b, testVersion), server.Options{Volume: folder})
	defer server.StopClean(b, running)
	const batch = 5000
	for from := 0; from < s.deleted; from += batch {
		deleted := client.Selection{}
		for i := from; i < min(from+batch, s.deleted); i++ {
			deleted.IDs = append(deleted.IDs, fmt.Sprintf(idFormat, i))
		}
		check(client.New(running.URL).Delete(b.Context(), collections[0], deleted))
	}
	return folder, collections
}
