//go:build e2e && linux && bench

package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/agent/volume/state"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const sizedDimension, sizedDocumentBytes = 384, 100

// TestMeasureSizes prints what a Chroma with the sizes of create needs, for each number in RECORDS. Chroma loads slowly,
// so the folder LOADED keeps each loaded volume for later runs.
func TestMeasureSizes(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "make bench BENCH=sizes runs this measurement on its own node")
	}
	for number := range strings.FieldsSeq(cmp.Or(os.Getenv("RECORDS"), "100000 1000000")) {
		t.Run(number, func(t *testing.T) {
			s := &sizedScene{scene: newScene(t, 0), next: sample.Embeddings(sizedDimension)}
			var err error
			s.records, err = strconv.Atoi(number)
			s.must(err)
			kills := func() int { return numberIn("/proc/vmstat", `oom_kill (\d+)`) }
			before := kills()
			s.fill()
			s.measureStart("a drain", func(noted *state.State) {
				if noted.Synced == "" {
					t.Error("the agent has not synced the indexes")
				}
			})
			s.measureStart("a lost Node", func(noted *state.State) { noted.Synced = "" })
			s.measureSearches()
			s.measureBackupAndRestore()
			s.measureCopies()
			s.measureCompact()
			if after := kills(); after != before {
				t.Errorf("the kernel has killed %d processes for memory", after-before)
			}
		})
	}
}

// A sizedScene has the Chroma demo with one collection.
type sizedScene struct {
	*scene

	records    int
	collection string
	next       func() []float32
}

func (s *sizedScene) resultf(format string, arguments ...any) {
	s.logf("RESULT %d: %s", s.records, fmt.Sprintf(format, arguments...))
}

func (s *sizedScene) measure(what string, work func()) {
	s.inside("", "sync") // The disk must not write for the step before.
	began := time.Now()
	work()
	s.resultf("%s: %.1f s", what, time.Since(began).Seconds())
}

// direct returns a client whose requests do not pass the API server.
func (s *sizedScene) direct(name string) *client.Client {
	address := read[corev1.Service](s.scene, kindService, chroma.ServiceName(name)).Spec.ClusterIP
	through := &http.Client{Transport: s.node.Transport(), Timeout: 10 * time.Minute}
	return client.NewVia("http://"+net.JoinHostPort(address, "8000"), through)
}

func sizedID(record int) string {
	return fmt.Sprintf("%016x-%019d", rand.NewPCG(uint64(record), 4).Uint64(), record)
}

// write records in batches of about the largest size that Chroma takes.
func (s *sizedScene) write(verb func(*client.Client, context.Context, string, client.Records) error, from, to int) {
	server, began := s.direct("demo"), time.Now()
	for record := from; record < to; {
		var batch client.Records
		for ; record < to && len(batch.IDs) < 5000; record++ {
			batch.IDs, batch.Embeddings = append(batch.IDs, sizedID(record)), append(batch.Embeddings, s.next())
			batch.Documents = append(batch.Documents, new(bulk.Document(record)[:sizedDocumentBytes]))
			batch.Metadatas = append(batch.Metadatas, map[string]any{"page": record})
		}
		if s.must(verb(server, s.Context(), s.collection, batch)); record%50_000 == 0 {
			s.logf("%d records after %.0f s", record, time.Since(began).Seconds())
		}
	}
}

// fill a new Chroma, from LOADED if that has its volume.
func (s *sizedScene) fill() {
	var manifest values.Values
	s.must(yaml.Unmarshal([]byte(s.chromaCommand(fine, "create", "demo", "--vectors", strconv.Itoa(s.records),
		"--dimension", strconv.Itoa(sizedDimension), "--document-bytes", strconv.Itoa(sizedDocumentBytes))), &manifest))
	s.resultf("create gives %v", manifest["spec"])
	manifest = manifest.With("spec.access", map[string]any{"allowAnonymous": true})
	s.makeVolumesOf("local", "100Gi", 1)
	folder, loaded := s.folderOf(""), filepath.Join(os.Getenv("LOADED"), strconv.Itoa(s.records))
	s.Cleanup(func() { s.must(os.RemoveAll(folder)) })
	_, missing := os.Stat(loaded)
	if missing == nil {
		s.inside("", "cp", "--archive", loaded+"/.", folder)
	}
	s.startStore()
	s.createBackupSecret()
	s.apply(manifest.With("spec.backup", yearlyBackup()))
	s.wait("demo", 20*time.Minute, eachSecond(func() (string, bool) { return s.settled("demo", image("1.5.9")) }))
	s.wait("the Service", patience, func() (string, bool) {
		_, err := s.server("demo").Collections(s.Context())
		return fmt.Sprint(err), err == nil
	})
	if missing == nil {
		found, err := s.direct("demo").Collection(s.Context(), "documents")
		s.collection = found.ID
		s.must(err)
		return
	}
	created, err := s.direct("demo").CreateCollection(s.Context(), client.Collection{Name: "documents"})
	s.must(err)
	s.collection = created.ID
	stop := s.sampleServer("during the load")
	s.measure("the load", func() { s.write((*client.Client).Add, 0, s.records) })
	stop()
	if os.Getenv("LOADED") != "" {
		s.stopServer()
		s.inside("", "cp", "--archive", folder, loaded+".part")
		s.must(os.Rename(loaded+".part", loaded))
		s.kubectl("uncordon", cluster.NodeName)
		s.waitSearch("demo")
	}
}

func (s *sizedScene) sampleServer(when string) (stop func()) {
	statuses := s.pod("demo").Status.ContainerStatuses
	end := s.sampleMemory(statuses[slices.IndexFunc(statuses, func(c corev1.ContainerStatus) bool {
		return c.Name == s.pod("demo").Spec.Containers[0].Name
	})].ContainerID)
	return func() {
		sampled, _ := end()
		s.resultf("the server's memory %s: %d MiB", when, sampled)
	}
}

// stopServer as a drain does. The next Pod waits until the Node is uncordoned.
func (s *sizedScene) stopServer() {
	old := s.pod("demo")
	s.kubectl("cordon", cluster.NodeName)
	s.evict(old.Name)
	s.wait("the next Pod", 5*time.Minute, func() (string, bool) {
		pod := s.pod("demo")
		return "none", pod != nil && pod.UID != old.UID
	})
}

func (s *sizedScene) search(name string) error {
	found, err := s.direct(name).Query(s.Context(), s.collection, client.Query{Embeddings: [][]float32{s.next()}, Results: 10})
	if err == nil && (len(found.IDs) != 1 || len(found.IDs[0]) != 10) {
		return fmt.Errorf("want ten records, got %v", found.IDs)
	}
	return err
}

// waitSearch until a server has loaded its index.
func (s *sizedScene) waitSearch(name string) {
	s.wait("a ready Pod", time.Hour, func() (string, bool) {
		time.Sleep(time.Second / 4) // The start needs the CPUs.
		pod := s.pod(name)
		return "none", pod != nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
		})
	})
	s.wait("a search", 5*time.Minute, func() (string, bool) {
		err := s.search(name)
		return fmt.Sprint(err), err == nil
	})
	for _, container := range s.pod(name).Status.InitContainerStatuses {
		if ended := container.State.Terminated; ended != nil {
			s.logf("the container %s took %s", container.Name, ended.FinishedAt.Sub(ended.StartedAt.Time))
		}
	}
}

// measureStart on another Node. All Nodes of a test share a kernel, so it changes the boot ID that the agent has noted,
// and empties the volume's page cache.
func (s *sizedScene) measureStart(after string, change func(*state.State)) {
	s.measure("2,000 upserts and the stop", func() { // The agent must have something to sync.
		s.write((*client.Client).Upsert, s.records/2, s.records/2+2000)
		s.stopServer()
	})
	folder, size := s.folderOf("demo"), int64(0)
	s.must(state.Update(folder, func(noted *state.State) {
		noted.Host.Boot = "other"
		change(noted)
	}))
	s.must(filepath.Walk(folder, func(path string, info fs.FileInfo, err error) error {
		if err != nil || !info.Mode().IsRegular() {
			return err
		}
		size += info.Size()
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		return errors.Join(file.Sync(), unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED), file.Close())
	}))
	s.resultf("the volume has %d MB", size/1e6)
	s.measure("the start on another Node after "+after+", until the first search", func() {
		s.kubectl("uncordon", cluster.NodeName)
		s.waitSearch("demo")
	})
}

func (s *sizedScene) measureSearches() {
	defer s.sampleServer("during searches")()
	s.measure("1,000 searches, one at a time", func() {
		for range 1000 {
			s.must(s.search("demo"))
		}
	})
}

func (s *sizedScene) measureBackupAndRestore() {
	s.waitReady("demo", "1.5.9")
	s.measure("the full backup", func() { s.chromaCommand(fine, "backup", "create", "demo", "--wait", "--timeout=1h") })
	s.waitCondition("demo", "BackupReady", "True", "BackupSucceeded")
	if saved := s.chroma("demo").Status.Backup; saved.Records != int64(s.records) {
		s.Fatalf("want %d records, got %+v", s.records, saved)
	}
	s.makeVolumesOf("local", "100Gi", 1, cluster.NodeName)
	folder := s.folderOf("")
	s.Cleanup(func() { s.must(os.RemoveAll(folder)) })
	s.measure("the restore, until the first search", func() {
		s.chromaCommand(fine, "restore", "latest", "--of=demo", "--name=copy")
		s.waitSearch("copy")
	})
	s.waitReady("copy", "1.5.9")
}

// measureCopies into the restored Chroma, which has what a first copy would have written.
func (s *sizedScene) measureCopies() {
	defer s.sampleServer("during the copies")()
	s.measure("a second copy without changes, in a Job", func() { s.chromaCommand(fine, "copy", "demo", "copy", "--job") })
	s.write((*client.Client).Add, s.records, s.records+1000)
	s.measure("the pause of a live move, with 1,000 new records", func() {
		s.chromaCommand(fine, "copy", "demo", "copy", "--all-tenants", "--delete", "--yes")
	})
	if count, err := s.direct("copy").Count(s.Context(), s.collection); err != nil || count != s.records+1000 {
		s.Errorf("want %d records in the copy, got %d: %v", s.records+1000, count, err)
	}
}

func (s *sizedScene) measureCompact() {
	var ids []string
	for record := 0; record < s.records; record += 100 {
		ids = append(ids, sizedID(record))
	}
	for some := range slices.Chunk(ids, 5000) {
		s.must(s.direct("demo").Delete(s.Context(), s.collection, client.Selection{IDs: some}))
	}
	s.measure("compact after 1 % was deleted, until the first search", func() {
		s.logf("%s", s.chromaCommand(fine, "compact", "demo", "--yes", "--timeout=1h"))
		s.waitSearch("demo")
	})
	if result := s.chroma("demo").Status.Compact; result == nil || result.State != chroma.CompactErased {
		s.Errorf("want an erasure, got %+v", result)
	}
}
