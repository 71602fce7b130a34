//go:build e2e && linux

package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestDistributedServersUnderLoad writes through two frontends as fast as they admit it. The steps share one Chroma.
func TestDistributedServersUnderLoad(t *testing.T) {
	in, manifest := newSmallInstallation(t)
	in.apply(manifest.With("spec.distributed.frontend.replicas", 2))
	in.waitSettled(5 * time.Minute)
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"LargeBatches", in.writeLargeBatches}, {"NoCompactor", in.loseCompactor}, {"OrdinaryRecords", in.loadOrdinaryRecords},
	} {
		t.Run(step.name, func(t *testing.T) {
			in.scene = &scene{environment: world, T: t, namespace: in.namespace, unique: in.unique}
			step.run()
			if ends := in.kubectl("get", "pods", "-o", "jsonpath={..lastState}"); strings.Contains(ends, "OOMKilled") {
				t.Errorf("a component ran out of memory: %s", ends)
			}
		})
	}
}

// chunks have words of a vocabulary as their documents.
func chunks(first, count, textSize int, nextVector func() []float32) (records client.Records) {
	random := rand.New(rand.NewPCG(uint64(first), 1))
	frequency := rand.NewZipf(random, 1.1, 2, 19_999)
	for number := first; number < first+count; number++ {
		vector, text := nextVector(), &strings.Builder{}
		for text.Len() < textSize {
			text.WriteString(strconv.FormatUint(frequency.Uint64()*2654435761%(1<<30), 36) + " ")
		}
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint("chunk-", number)), append(records.Embeddings, vector)
		records.Documents = append(records.Documents, new(text.String()))
		records.Metadatas = append(records.Metadatas, map[string]any{"source": fmt.Sprint("file-", number/20), "page": number % 20})
	}
	return records
}

// addPatiently repeats a write after 429, as a client with a rate limit does. Each connection can reach another frontend.
func (in *installation) addPatiently(collection string, records client.Records) error {
	for {
		err := in.admin().Add(in.Context(), collection, records)
		if statusOfAnswer(err) != http.StatusTooManyRequests {
			return err
		}
		time.Sleep(time.Second)
	}
}

// waitAllIndexed fails only if the backlog stands still for ten minutes.
func (in *installation) waitAllIndexed(collection string, want int) {
	in.Helper()
	admin := in.admin()
	for indexed := 0; indexed < want; {
		in.wait(fmt.Sprint("more than ", indexed, " indexed records"), 10*time.Minute, eachSecond(func() (string, bool) {
			var progress struct {
				Indexed int `json:"num_indexed_ops"`
			}
			err := admin.Call(in.Context(), http.MethodGet, recordsPath(collection, "indexing_status"), nil, &progress)
			moved := progress.Indexed > indexed
			indexed = max(indexed, progress.Indexed)
			return fmt.Sprint(err), moved
		}))
	}
	if count, err := admin.Count(in.Context(), collection); count != want {
		in.Errorf("want %d records, got %d and the error %v", want, count, err)
	}
}

// writeLargeBatches sends nine records of 3 MiB in a request, and then as many as the refusal names.
func (in *installation) writeLargeBatches() {
	const size, total, fitting = 3 << 20, 16, 5
	collection, vectors := in.collection("large"), sample.Embeddings(8)
	in.must(in.addPatiently(collection, chunks(0, 1, 100, vectors)))
	in.waitAllIndexed(collection, 1) // The proxy relies on a compaction for any number of writes.

	err := in.admin().Add(in.Context(), collection, chunks(1, 9, size, vectors))
	if statusOfAnswer(err) != http.StatusRequestEntityTooLarge || !strings.Contains(err.Error(), fmt.Sprint("at most ", fitting, " ")) {
		in.Fatalf("want 413 with the size of a batch, got %v", err)
	}
	for first := 1; first < total; first += fitting {
		in.must(in.addPatiently(collection, chunks(first, fitting, size, vectors)))
	}
	in.waitAllIndexed(collection, total)
}

// loseCompactor leaves no trace in the count of failures.
func (in *installation) loseCompactor() {
	collection := in.collection("waiting")
	placeCompactor := func(selector string) {
		in.kubectl("patch", "chroma/demo", "--type=merge", "-p", `{"spec": {"distributed": {"compactionService": {"nodeSelector": `+selector+`}}}}`)
	}
	placeCompactor(`{"node": "none"}`)
	in.kubectl("wait", "pod/compaction-service-0", "--for=jsonpath={.status.phase}=Pending", "--timeout=3m")
	in.must(in.addPatiently(collection, chunks(0, 20, 100, sample.Embeddings(8))))
	in.kubectl("wait", "chroma/demo", "--for=condition=Indexing=False", "--timeout=13m")
	in.says(in.waitCondition("demo", "Indexing", "False", "IndexingStalled"), "collections: waiting ("+collection+").")

	placeCompactor("null")
	in.waitCondition("demo", "ServerReady", "False", "RolloutStuck") // A StatefulSet replaces no pending Pod.
	in.kubectl("delete", "pod", "compaction-service-0")
	in.waitAllIndexed(collection, 20)
	in.kubectl("wait", "chroma/demo", "--for=condition=Indexing", "--timeout=3m")
}

// sizeCompactor like the example. The guide says that the chart's limits are too low for 100,000 records.
func (in *installation) sizeCompactor() {
	limits, err := json.Marshal(in.readValues("examples/distributed.yaml").At("spec.distributed.compactionService.resources.limits"))
	in.must(err)
	in.kubectl("patch", "chroma/demo", "--type=merge", "-p",
		fmt.Sprintf(`{"spec": {"distributed": {"compactionService": {"resources": {"limits": %s}}}}}`, limits))
	in.waitSettled(5 * time.Minute)
}

// loadOrdinaryRecords has four clients. RECORDS names another number than 100,000.
func (in *installation) loadOrdinaryRecords() {
	const batch = 500
	total, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	in.must(err)
	in.sizeCompactor()
	collection, began := in.collection("ordinary"), time.Now()
	batches, vectors := make(chan client.Records), sample.Embeddings(384)
	var clients sync.WaitGroup
	for range 4 {
		clients.Go(func() {
			for records := range batches {
				if err := in.addPatiently(collection, records); err != nil {
					in.Errorf("the records from %s on: %v", records.IDs[0], err)
				}
			}
		})
	}
	for first := 0; first < total && !in.Failed(); first += batch {
		batches <- chunks(first, min(batch, total-first), 500, vectors)
	}
	close(batches)
	clients.Wait()
	in.Logf("%d records are written after %s", total, time.Since(began).Round(time.Second))
	in.waitAllIndexed(collection, total)
	in.Logf("they are indexed after %s", time.Since(began).Round(time.Second))
}
