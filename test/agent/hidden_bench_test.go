package agent

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// BenchmarkHiddenRecords gives a sixth of the records of new collections other vectors. It counts the records that a
// search for their own vector misses: before that, afterwards, and after compact.
func BenchmarkHiddenRecords(b *testing.B) {
	for _, size := range []struct{ collections, records int }{{200, 120}, {4, 6000}} {
		for _, threads := range []int{2, 1} {
			b.Run(fmt.Sprintf("%dx%d/threads=%d", size.collections, size.records, threads), func(b *testing.B) {
				for b.Loop() {
					measureHidden(b, size.collections, size.records, threads)
				}
			})
		}
	}
}

func measureHidden(b *testing.B, collections, records, threads int) {
	b.Helper()
	options := server.Options{Volume: b.TempDir(), Environment: []string{fmt.Sprint("RAYON_NUM_THREADS=", threads)}}
	prepare(b, options.Volume, version)
	running := server.Start(b, server.Require(b, version), options)
	chroma, next, random := client.New(running.URL), sample.Embeddings(32), rand.New(rand.NewPCG(1, 1))
	vectors := map[string][][]float32{}
	write := func(collection string, numbers []int) {
		for some := range slices.Chunk(numbers, 1000) {
			var batch client.Records
			for _, number := range some {
				vectors[collection][number] = next()
				batch.IDs = append(batch.IDs, strconv.Itoa(number))
				batch.Embeddings = append(batch.Embeddings, vectors[collection][number])
			}
			must(b, chroma.Upsert(b.Context(), collection, batch))
		}
	}
	for i := range collections {
		created, err := chroma.CreateCollection(b.Context(), client.Collection{Name: fmt.Sprint("collection-", i)})
		must(b, err)
		vectors[created.ID] = make([][]float32, records)
		write(created.ID, random.Perm(records))
	}
	b.ReportMetric(countHidden(b, chroma, vectors), "hidden-before")
	for collection := range vectors {
		write(collection, random.Perm(records)[:records/6])
	}
	b.ReportMetric(countHidden(b, chroma, vectors), "hidden")

	server.StopClean(b, running)
	running = server.Start(b, server.Require(b, version), options)
	b.ReportMetric(countHidden(b, client.New(running.URL), vectors), "hidden-after-restart")

	server.StopClean(b, running)
	prepare(b, options.Volume, version, "--compact=1")
	chroma = client.New(server.Start(b, server.Require(b, version), options).URL)
	b.ReportMetric(countHidden(b, chroma, vectors), "hidden-after-compact")
}

// countHidden records of collections, whose IDs are the positions of their vectors.
func countHidden(b *testing.B, chroma *client.Client, vectors map[string][][]float32) (hidden float64) {
	b.Helper()
	for collection, all := range vectors {
		number := 0
		for some := range slices.Chunk(all, 500) {
			query := client.Query{Embeddings: some, Results: 1, Include: []string{"distances"}}
			found, err := chroma.Query(b.Context(), collection, query)
			must(b, err)
			for _, ids := range found.IDs {
				if !slices.Contains(ids, strconv.Itoa(number)) {
					hidden++
				}
				number++
			}
		}
	}
	return hidden
}
