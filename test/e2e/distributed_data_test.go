//go:build e2e && linux

package e2e

import (
	"crypto/sha256"
	"math"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/intake"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi/block"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestDistributedServersWithData gives the real servers unusual records, with the default limits of memory.
//
//nolint:tparallel // The steps share one Chroma.
func TestDistributedServersWithData(t *testing.T) {
	requireChromaImages(t)
	overlap(t, &nodePorts)
	s := newScene(t, 0)
	in := &installation{scene: s, owner: s, stopPostgres: s.startPostgres(), stopStore: s.startStore()}
	manifest := in.prepare(map[string]any{
		"access":  map[string]any{"tokensSecret": map[string]any{"name": "tokens"}},
		"gateway": map[string]any{"replicas": 1, "holdTimeout": "10s"},
	})
	in.apply(manifest)
	in.waitSettled(8 * time.Minute)
	in.waitCondition("demo", "GatewayReady", "True", "GatewayAvailable")
	waitCollected := in.deleteCollections() // The other steps pass the grace period.
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"Records", in.writeGeneratedRecords}, {"Keys", in.writeLongKeys},
		{"Garbage", waitCollected},
	} {
		t.Run(step.name, func(t *testing.T) {
			in.scene = &scene{environment: world, T: t, namespace: s.namespace, unique: s.unique}
			step.run()
		})
	}
}

func (in *installation) postTo(via *client.Client, collection, verb string, body, answer any) error {
	return via.Call(in.Context(), http.MethodPost, recordsPath(collection, verb), body, answer)
}

// A generatedRecord has one text, in one of these fields.
type generatedRecord struct {
	IDs        []string            `json:"ids"`
	Embeddings [][]float32         `json:"embeddings,omitempty"`
	Documents  []string            `json:"documents,omitempty"`
	URIs       []string            `json:"uris,omitempty"`
	Metadatas  []map[string]string `json:"metadatas,omitempty"`
}

// generateRecord returns its text too. The first records are the extremes.
func generateRecord(random *rand.Rand, index int) (generatedRecord, string) {
	const largest = intake.LargestRecord - 20
	size, letters := int(math.Pow(largest, random.Float64())), 2+random.IntN(25)
	switch {
	case index < 3:
		size = 1
	case index == 6:
		size, letters = block.MostRepeats+2, 1
	case index < 6, index%3 > 0 && random.IntN(3) == 0:
		size = largest
	}
	characters := make([]byte, size)
	for i := range characters {
		characters[i] = "abcdefghijklmnopqrstuvwxyz"[random.IntN(letters)]
	}
	text := string(characters)
	record := generatedRecord{IDs: []string{strconv.Itoa(index)}, Embeddings: [][]float32{embedding(index)}}
	switch index % 3 {
	case 0:
		record.Documents = []string{text}
	case 1:
		record.URIs = []string{text}
	default:
		record.Metadatas = []map[string]string{{"v": text}}
	}
	return record, text
}

func (in *installation) writeGeneratedRecords() {
	seed := in.firstSeed()
	in.Logf("E2E_SEED=%d", seed)
	random, collection, admin := rand.New(rand.NewPCG(seed, 0)), in.collection("generated"), in.admin()
	want, total := map[string][sha256.Size]byte{}, 0
	writeUpTo := func(via *client.Client, bytes int) error {
		for total < bytes {
			record, text := generateRecord(random, len(want))
			if err := in.postTo(via, collection, "add", record, nil); err != nil {
				return err
			}
			want[record.IDs[0]], total = sha256.Sum256([]byte(text)), total+len(text)
		}
		return nil
	}
	compare := func(when string) {
		got := map[string][sha256.Size]byte{}
		for offset := 0; offset <= len(want); offset += 9 { // So many fit into an answer.
			var page generatedRecord
			ask := map[string]any{"offset": offset, "limit": 9, "include": []string{"documents", "uris", "metadatas"}}
			in.must(in.postTo(admin, collection, "get", ask, &page))
			for i, id := range page.IDs {
				got[id] = sha256.Sum256([]byte(page.Documents[i] + page.URIs[i] + page.Metadatas[i]["v"]))
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			in.Errorf("%s: -want, +got:\n%s", when, diff)
		}
		in.Logf("%s: compared %d records with %d bytes", when, len(want), total)
	}

	in.kubectl("annotate", "chroma", "demo", "crossplane.io/paused=true")
	in.kubectl("wait", "chroma/demo", "--for=condition=Synced=False")
	in.kubectl("scale", "statefulset/compaction-service", "--replicas=0")
	in.kubectl("wait", "pods", "-l", "app=compaction-service", "--for=delete", "--timeout=2m")
	if err := writeUpTo(admin, 32<<20); statusOfAnswer(err) != http.StatusTooManyRequests || total < 12<<20 {
		in.Errorf("want 429 at 16 MiB, got %v after %d bytes", err, total)
	}
	in.must(writeUpTo(in.pastProxy(), 44<<20)) // Other frontends would pass these.
	compare("without a compactor")
	in.resume("demo")
	in.kubectl("wait", "statefulset/compaction-service", "--for=jsonpath={.status.readyReplicas}", "--timeout=2m")
	in.waitIndexed(collection)
	time.Sleep(3 * time.Second)
	in.must(writeUpTo(admin, total+8<<20))
	compare("during the compaction")
	in.waitIndexed(collection)
	compare("after the compaction")
	in.says(in.chromaCommand(fine, "copy", "demo", "demo", "--collection=generated", "--to-collection=copied"),
		intake.ErrBacklog.Error())
	if states := in.kubectl("get", "pods", "-o", "jsonpath={..lastState}"); strings.Contains(states, "OOMKilled") {
		in.Errorf("a component ran out of memory: %s", states)
	}
}

// writeLongKeys sends the first past the proxy, which must find it in the collection's schema.
func (in *installation) writeLongKeys() {
	collection := in.collection("keys")
	add := func(via *client.Client, letter string) error {
		body := batch("")
		body["metadatas"].([]map[string]any)[0][strings.Repeat(letter, 2<<20)] = 1
		return in.postTo(via, collection, "add", body, nil)
	}
	in.must(add(in.pastProxy(), "a"))
	in.waitIndexed(collection)
	if err := add(in.admin(), "b"); statusOfAnswer(err) != http.StatusBadRequest {
		in.Errorf("keys of 4 MiB: want 400 from the proxy, got %v", err)
	}
	in.must(add(in.admin(), "a"))
}

// deleteCollections deletes a collection and forks, as backups do. The result waits until they have left.
func (in *installation) deleteCollections() (waitCollected func()) {
	const secret = "only-in-the-deleted-collection"
	admin, kept, deleted := in.admin(), in.collection("kept"), in.collection("deleted")
	in.must(in.add(admin, kept, "kept"))
	in.must(in.add(admin, deleted, secret))
	for _, collection := range []string{kept, deleted} {
		in.waitIndexed(collection)
		unindexed := generatedRecord{IDs: []string{"unindexed"}, Embeddings: [][]float32{embedding(0)}}
		in.must(in.postTo(admin, collection, "add", unindexed, nil)) // The fork shares its file.
		in.must(in.postTo(admin, collection, "fork", map[string]any{"new_name": "fork"}, nil))
		in.must(admin.DeleteCollection(in.Context(), "fork"))
	}
	in.must(admin.DeleteCollection(in.Context(), "deleted"))
	if in.filesWith(secret) == "" {
		in.Error("the bucket never had the value")
	}
	return func() {
		in.wait("deleted collections gone", 10*time.Minute, func() (string, bool) {
			time.Sleep(5 * time.Second)
			left := in.inside("", "psql", "-Atc", "SELECT name FROM collections WHERE is_deleted",
				"postgres://postgres:"+postgresPassword+"@"+postgresHost+"/sysdb") + in.filesWith(secret)
			return left, strings.TrimSpace(left) == ""
		})
		in.must(in.add(admin, kept, ""))
		in.waitIndexed(kept)
		if found, err := admin.Get(in.Context(), kept, client.Selection{}); len(found.IDs) != 21 {
			in.Errorf("want 21 records in the source of a removed fork, got %d: %v", len(found.IDs), err)
		}
	}
}
