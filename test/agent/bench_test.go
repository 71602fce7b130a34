package agent

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// BenchmarkAdd adds 100 records with 384 dimensions to a server with the agent and to one without it, in turn. It reports the throughput with
// the agent in percent of the other, and the memory of watch.
func BenchmarkAdd(b *testing.B) {
	const batch = 100
	type target struct {
		*client.Client

		collection string
		took       []time.Duration
	}
	start := func(folder string) *target {
		chroma := client.New(server.Start(b, server.Require(b, version), server.Options{Volume: folder}).URL)
		collection, err := chroma.CreateCollection(b.Context(), client.Collection{Name: "documents"})
		if err != nil {
			b.Fatal(err)
		}
		return &target{Client: chroma, collection: collection.ID}
	}
	alone, folder := start(b.TempDir()), b.TempDir()
	prepare(b, folder, version)
	watch := agent(b, "watch", "--folder="+folder, "--address=127.0.0.1:0")
	if err := watch.Start(); err != nil {
		b.Fatal(err)
	}
	protected := start(folder)
	targets := []*target{alone, protected}
	for next := 0; b.Loop(); next += batch {
		records := texts(next, batch)
		slices.Reverse(targets)
		for _, server := range targets {
			began := time.Now()
			if err := server.Add(b.Context(), server.collection, records); err != nil {
				b.Fatal(err)
			}
			server.took = append(server.took, time.Since(began))
		}
	}
	median := func(t *target) float64 {
		slices.Sort(t.took)
		return t.took[len(t.took)/2].Seconds()
	}
	b.ReportMetric(100*median(alone)/median(protected), "%-throughput")
	reportMemory(b, watch.Process.Pid)
}

func reportMemory(b *testing.B, process int) {
	b.Helper()
	for unit, size := range memoryOf(b, process) {
		b.ReportMetric(size, unit)
	}
}

// memoryOf a process, and how much of its program file is in memory. The kernel can drop that part.
func memoryOf(b *testing.B, process int) map[string]float64 {
	b.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", process))
	if err != nil {
		return nil // Only Linux tells.
	}
	units, sizes := map[string]string{"RssAnon:": "watch-MB", "RssFile:": "program-MB"}, map[string]float64{}
	for line := range strings.Lines(string(status)) {
		fields := strings.Fields(line)
		if unit, ok := units[fields[0]]; ok {
			kibibytes, err := strconv.ParseFloat(fields[1], 64)
			if err != nil {
				b.Fatal(err)
			}
			sizes[unit] = kibibytes * 1024 / 1e6
		}
	}
	return sizes
}

// texts are records with 384 dimensions, as many embedding models of texts have.
func texts(first, count int) (records client.Records) {
	random := rand.New(rand.NewPCG(uint64(first), 1))
	for i := range count {
		vector := make([]float32, 384)
		for k := range vector {
			vector[k] = random.Float32()
		}
		records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(first+i)), append(records.Embeddings, vector)
	}
	return records
}

// BenchmarkStop measures how long watch needs after SIGTERM. The next Pod waits for it.
func BenchmarkStop(b *testing.B) {
	const limit = 10 * time.Second
	f := start(b, 5000)
	f.stop()
	var longest time.Duration
	for b.Loop() {
		_, stop := watch(b, f.folder)
		began := time.Now()
		stop()
		longest = max(longest, time.Since(began))
	}
	b.ReportMetric(longest.Seconds(), "longest-s")
	if longest > limit {
		b.Errorf("watch ended after %s, want at most %s", longest, limit)
	}
}
