//go:build e2e && linux

package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// The sizes in the manifest of a growing Chroma.
const firstDisk, firstMemory = 240 << 20, 300 << 20

// An importPlan says what a client writes, twice a second.
type importPlan struct {
	records, dimension int
	// hasOwnCollections says that each batch is that of a new customer.
	hasOwnCollections bool
}

var (
	ofVectors     = importPlan{records: 125, dimension: 3072}
	ofCollections = importPlan{records: 20, dimension: 3072, hasOwnCollections: true}
)

func (p importPlan) collection(batch int) string {
	if p.hasOwnCollections {
		return fmt.Sprint("customer-", batch)
	}
	return "imported"
}

// batch of a number. The test cannot keep all of them in memory.
func (p importPlan) batch(number int) (records client.Records) {
	random := rand.New(rand.NewPCG(uint64(number), 0))
	for i := range p.records {
		vector := make([]float32, p.dimension)
		for j := range vector {
			vector[j] = float32(random.IntN(1000))
		}
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(number, "-", i)), append(records.Embeddings, vector)
	}
	return records
}

// A grower is a small Chroma with a gateway and continuous backups, on a disk that really fills.
type grower struct {
	*chromaVictim
	importPlan

	// batches that the server has acknowledged.
	batches atomic.Int64
}

func newGrower(t *testing.T, port string, plan importPlan, ceilings bool) *grower {
	t.Helper()
	g := &grower{importPlan: plan, chromaVictim: newSingleNodeVictim(t, port, 0, map[string]any{"gateway": map[string]any{"replicas": 1}})}
	g.setInFile("spec.backup.schedule", dailyLater)
	g.setInFile("spec.storage.size", "240Mi")
	g.setInFile("spec.resources.limits.memory", "300Mi")
	if ceilings {
		g.setInFile("spec.storage.maxSize", "20Gi")
		g.setInFile("spec.maxMemory", "8Gi")
	}
	g.provideDisks()
	g.backUpContinuously()
	g.waitReason("Ready", "Available")
	g.waitGateway("demo")
	return g
}

// writeBatch and search in it. Few links keep the import quick on two cores.
func (g *grower) writeBatch() error {
	number, server := int(g.batches.Load()), g.admin()
	collection, err := server.Collection(g.Context(), g.collection(number))
	if statusOfAnswer(err) == 404 {
		collection, err = server.CreateCollection(g.Context(), client.Collection{
			Name: g.collection(number), Configuration: json.RawMessage(`{"hnsw": {"max_neighbors": 4, "ef_construction": 8}}`),
		})
	}
	records := g.batch(number)
	if err == nil {
		err = server.Add(g.Context(), collection.ID, records)
	}
	if err != nil {
		return err
	}
	g.batches.Add(1)
	_, err = server.Query(g.Context(), collection.ID, client.Query{Embeddings: records.Embeddings[:1], Results: 1})
	return err
}

// importUntil the first error, or until isDone.
func (g *grower) importUntil(isDone func() bool) error {
	var longest time.Duration
	defer func() {
		g.logf("%s: %d batches, the longest took %.1f s", g.Name(), g.batches.Load(), longest.Seconds())
	}()
	for pace := time.Tick(time.Second / 2); !isDone(); <-pace {
		began := time.Now()
		if err := g.writeBatch(); err != nil {
			return err
		}
		longest = max(longest, time.Since(began))
	}
	return nil
}

// hasImport counts the records of each collection, and compares one vector of each batch.
func (g *grower) hasImport() {
	g.Helper()
	server, want := g.admin(), map[string]int{}
	for number := range int(g.batches.Load()) {
		want[g.collection(number)] += g.records
		collection, err := server.Collection(g.Context(), g.collection(number))
		g.must(err)
		records, at := g.batch(number), number%g.records
		got, err := server.Get(g.Context(), collection.ID, client.Selection{IDs: records.IDs[at : at+1], Include: []string{"embeddings"}})
		if err != nil || len(got.Embeddings) != 1 || !slices.Equal(got.Embeddings[0], records.Embeddings[at]) {
			g.Fatalf("the record %s is missing or wrong: %v", records.IDs[at], err)
		}
	}
	for name, records := range want {
		collection, err := server.Collection(g.Context(), name)
		g.must(err)
		if got, err := server.Count(g.Context(), collection.ID); err != nil || got != records {
			g.Errorf("%s: want %d records, got %d: %v", name, records, got, err)
		}
	}
}

// sizes of the PVC and of the server's memory. 0: there is no such object now.
func (g *grower) sizes() (disk, memory int64) {
	if pvc := g.pvc("demo"); pvc != nil {
		disk = pvc.Status.Capacity.Storage().Value()
	}
	if pod := g.pod("demo"); pod != nil {
		memory = pod.Spec.Containers[0].Resources.Limits.Memory().Value()
	}
	return disk, memory
}

// watchForProblems logs each change of the sizes, and fails at a problem that is not allowed.
func (g *grower) watchForProblems(allowed ...finding.Reason) (stop func()) {
	last := ""
	return g.meanwhile(func() error {
		conditions := g.state().Conditions
		disk, memory := g.sizes()
		seen := fmt.Sprintf("disk %d Mi, memory %d Mi", disk>>20, memory>>20)
		if capacity := meta.FindStatusCondition(conditions, string(finding.CapacityAvailable)); capacity != nil {
			seen += ", " + capacity.Reason
		}
		if seen != last {
			last = seen
			g.logf("%s: %d batches: %s", g.Name(), g.batches.Load(), seen)
		}
		for _, condition := range conditions {
			why := finding.Reason(condition.Reason)
			if entry := finding.Lookup(why); len(entry.Conditions) > 0 && entry.Level == finding.Problem && !slices.Contains(allowed, why) {
				return fmt.Errorf("%s: %s", why, condition.Message)
			}
		}
		time.Sleep(time.Second / 2)
		return nil
	})
}

// backsUpAll proves that a backup has each record.
func (g *grower) backsUpAll() {
	g.Helper()
	if got, want := g.backUp("BackupSucceeded"), g.batches.Load()*int64(g.records); got.Records != want || got.Incomplete != nil {
		g.Errorf("want a complete backup of %d records, got %+v", want, got)
	}
}

// TestGrowth imports until the volume and the memory have E2E_GROWTH (10) times their size. No request may fail, and
// nobody types a command. The same manifest then restores the lost namespace.
func TestGrowth(t *testing.T) {
	for name, tc := range map[string]struct {
		port string
		plan importPlan
	}{"Vectors": {"7093", ofVectors}, "Collections": {"7094", ofCollections}} {
		t.Run(name, func(t *testing.T) {
			factor, err := strconv.ParseInt(cmp.Or(os.Getenv("E2E_GROWTH"), "10"), 10, 64)
			g := newGrower(t, tc.port, tc.plan, true)
			g.must(err)
			spec := func() string {
				return g.kubectl("get", "chroma/demo", "-o", "jsonpath={.spec.storage}{.spec.resources}")
			}
			before, stop := spec(), g.watchForProblems()
			g.must(g.importUntil(func() bool {
				disk, memory := g.sizes()
				return disk >= factor*firstDisk && memory >= factor*firstMemory
			}))
			g.waitSaved("demo")
			g.backsUpAll()
			stop()
			if after := spec(); after != before {
				t.Errorf("the spec has changed from %s to %s", before, after)
			}
			g.shown(fine, "status", "demo", "--verbose")

			g.loseNamespace()
			stop = g.watchForProblems()
			g.applyFiles()
			g.waitRestored("Restored")
			g.hasImport()
			stop()
		})
	}
}

// TestFullVolume has no ceilings. The import stops with our message, and the first printed command ends the problem.
func TestFullVolume(t *testing.T) {
	overlap(t)
	g := newGrower(t, "7095", ofVectors, false)
	stop := g.watchForProblems(finding.VolumeFull)
	fill := func() {
		err := g.importUntil(func() bool { return g.batches.Load() > 500 })
		g.says(fmt.Sprint(err), "The volume "+g.namespace+"/demo-1 has no room")
		g.waitReason(string(finding.CapacityAvailable), string(finding.VolumeFull))
	}
	fill()
	g.hasImport()
	g.waitSaved("demo")
	g.backsUpAll()
	g.shown(fine, "restart", "demo", "--yes", "--wait")
	g.hasImport()
	fill() // An emptied WAL can leave room for a few more batches.
	status := g.showStatus(fine)
	if headline, _, _ := strings.Cut(status, "\n\n"); !strings.Contains(headline, "is full") {
		t.Errorf("the headline lacks the full volume: %s", headline)
	}
	g.must(g.shell(firstCommand(status)))
	g.waitReason(string(finding.CapacityAvailable), string(finding.EnoughCapacity))
	g.must(g.writeBatch())
	g.hasImport()
	stop()
}

// TestGrowthWithinLimitRange creates four collections a second on a small server, whose namespace allows less than its ceiling.
// A stricter LimitRange then must not keep the next Pod from starting.
func TestGrowthWithinLimitRange(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	limitTo := func(most string) {
		s.must(s.applyText(t.Context(), fmt.Appendf(nil, `apiVersion: v1
kind: LimitRange
metadata: {name: memory, namespace: %s}
spec: {limits: [{type: Container, max: {memory: %s}, default: {memory: 100Mi}}]}`, s.namespace, most)))
	}
	waitLimit := func(want string) {
		s.waitState("a ready server with "+want, 3*time.Minute, func() (string, bool) {
			pod := s.pod("demo")
			return "another limit", pod != nil && pod.Spec.Containers[0].Resources.Limits.Memory().String() == want
		})
		s.waitReady("demo", "1.5.9")
	}
	limitTo("380Mi")
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["resources"], spec["maxMemory"] = map[string]any{"limits": map[string]any{"memory": "200Mi"}}, "1600Mi"
	}))
	waitLimit("200Mi")
	server, plan, created := s.server("demo"), importPlan{records: 20, dimension: 384, hasOwnCollections: true}, 0
	for pace := time.Tick(time.Second / 4); created < 200; created++ {
		<-pace
		collection, err := server.CreateCollection(t.Context(), client.Collection{Name: plan.collection(created)})
		if err != nil || server.Add(t.Context(), collection.ID, plan.batch(created)) != nil {
			break // Without a gateway, the restart fails a request.
		}
	}
	s.logf("the server has stopped after %d collections", created)
	if kill := s.chroma("demo").Status.LastKill; kill != nil || s.serversStarted("demo") > 1 && s.chroma("demo").Status.Sizes == nil {
		t.Errorf("the server was killed before it could grow: %+v", kill)
	}
	waitLimit("380Mi")
	limitTo("300Mi")
	s.kubectl("delete", "pod", "demo-1")
	waitLimit("300Mi")
}
