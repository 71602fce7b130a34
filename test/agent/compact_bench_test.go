package agent

import (
	"bytes"
	"cmp"
	"database/sql"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A subject of a benchmark is a server with one collection.
type subject struct {
	*testing.B
	*client.Client

	folder, collection string
	// onlyVectors says that records have no documents and no metadata.
	onlyVectors bool
	// next vector of a record. Nil: uniform noise, the worst case for an index.
	next    func() []float32
	running *server.Server
}

// With poor links, the server writes several times as fast as usual. An index with quickLinks has the usual size.
const quickLinks, fewLinks = `{"hnsw":{"ef_construction":8}}`, `{"hnsw":{"ef_construction":8,"max_neighbors":4}}`

func newSubject(b *testing.B, withAgent bool, configuration string) *subject {
	b.Helper()
	s := &subject{B: b, folder: b.TempDir()}
	if withAgent {
		prepare(b, s.folder, version)
	}
	s.start()
	if withAgent {
		s.must(keeper.Keep(b.Context(), s.folder))
	}
	collection, err := s.CreateCollection(b.Context(), client.Collection{Name: "documents", Configuration: []byte(configuration)})
	s.must(err)
	s.collection = collection.ID
	return s
}

func (s *subject) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *subject) start() {
	s.running = server.Start(s.B, server.Require(s.B, version), server.Options{Volume: s.folder})
	s.Client = client.New(s.running.URL)
}

// upsert records with documents and metadata, and return how long the server took.
func (s *subject) upsert(first, count int) time.Duration {
	records := texts(first, count)
	for i := 0; i < count && s.next != nil; i++ {
		records.Embeddings[i] = s.next()
	}
	for i := first; i < first+count && !s.onlyVectors; i++ {
		records.Documents = append(records.Documents, new(fmt.Sprintf("Record %d has the checksum %x, and is written again each night.", i, i*2654435761)))
		records.Metadatas = append(records.Metadatas, map[string]any{"page": i})
	}
	began := time.Now()
	s.must(s.Upsert(s.Context(), s.collection, records))
	return time.Since(began)
}

func (s *subject) upsertAll(first, end int) {
	for ; first < end; first += 1000 {
		s.upsert(first, min(1000, end-first))
	}
}

// size of the files of the volume.
func (s *subject) size() (size float64) {
	s.must(filepath.WalkDir(s.folder, func(_ string, entry fs.DirEntry, err error) error {
		if info, gone := entry.Info(); err == nil && gone == nil && !entry.IsDir() {
			size += float64(info.Size())
		}
		return err
	}))
	return size
}

func (s *subject) sql(statement string, arguments ...any) (number int) {
	database, err := sql.Open("sqlite", filepath.Join(s.folder, sqlite.Database)+"?_pragma=busy_timeout(10000)")
	s.must(err)
	defer database.Close()
	if strings.HasPrefix(statement, "SELECT") {
		s.must(database.QueryRowContext(s.Context(), statement, arguments...).Scan(&number))
		return number
	}
	_, err = database.ExecContext(s.Context(), statement, arguments...)
	s.must(err)
	return 0
}

// watch the volume without history, in cgroups with the memory of the Pod's container and with this share of a CPU. It returns the process.
func (s *subject) watch(cpu float64) *exec.Cmd {
	command, output := agent(s.B, "watch", "--folder="+s.folder, "--address=127.0.0.1:0", "--backups=127.0.0.1:0", "--history=0s"), &bytes.Buffer{}
	command.Stdout, command.Stderr = output, output
	s.must(command.Start())
	name, quota := fmt.Sprint("function-chroma-bench-", command.Process.Pid), strconv.Itoa(int(cpu*100_000))
	limits := map[string]string{"cpu/" + name + "/cpu.cfs_quota_us": quota, "memory/" + name + "/memory.limit_in_bytes": "64M"}
	if _, err := os.Stat("/sys/fs/cgroup/cgroup.controllers"); err == nil {
		limits = map[string]string{name + "/cpu.max": quota + " 100000", name + "/memory.max": "64M"}
	}
	s.Cleanup(func() {
		_ = command.Process.Kill()
		_ = command.Wait()
		for file := range limits {
			_ = os.Remove(filepath.Dir("/sys/fs/cgroup/" + file))
		}
		if output.Len() > 0 {
			s.Errorf("watch has logged:\n%s", output)
		}
	})
	for file, limit := range limits {
		group := filepath.Dir("/sys/fs/cgroup/" + file)
		if err := os.MkdirAll(group, 0o750); err != nil {
			skip.CannotRunf(s, "needs root for the limits of a container: %v", err)
		}
		s.must(os.WriteFile("/sys/fs/cgroup/"+file, []byte(limit), 0o600))
		s.must(os.WriteFile(group+"/cgroup.procs", []byte(strconv.Itoa(command.Process.Pid)), 0o600))
	}
	return command
}

// shippedCPU is the limit of watch without spec.backup and spec.access.
const shippedCPU = 0.1

func setting(b *testing.B, variable string, usual int) int {
	b.Helper()
	number, err := strconv.Atoi(cmp.Or(os.Getenv(variable), strconv.Itoa(usual)))
	if err != nil {
		b.Fatal(err)
	}
	return number
}

// BenchmarkRounds upserts the same RECORDS for ROUNDS without a pause, and compares the size of the volume with that after the second round.
// With DOCUMENTS=1, the records also have documents.
func BenchmarkRounds(b *testing.B) {
	records, rounds := setting(b, "RECORDS", 20_000), setting(b, "ROUNDS", 100)
	for b.Loop() {
		s, second := newSubject(b, true, fewLinks), 0.0
		s.onlyVectors = os.Getenv("DOCUMENTS") == ""
		s.watch(shippedCPU)
		began := time.Now()
		for round := 1; round <= rounds; round++ {
			if s.upsertAll(0, records); round == 2 {
				second = s.size()
			}
			if testing.Verbose() {
				b.Logf("round %d after %.0f s: %.0f MB", round, time.Since(began).Seconds(), s.size()/1e6)
			}
		}
		b.ReportMetric(float64(records*rounds)/time.Since(began).Seconds(), "records/s")
		b.ReportMetric(second/1e6, "second-round-MB")
		b.ReportMetric(s.size()/second, "x-second-round")
	}
}

// BenchmarkWritesDuringCompaction upserts 100 records to a server whose agent has a backlog, and to Chroma alone, in turns of a second.
// The agent is paused during the turns of Chroma alone.
func BenchmarkWritesDuringCompaction(b *testing.B) {
	const records, batch = 10_000, 100
	alone, compacted := newSubject(b, false, `{}`), newSubject(b, true, `{}`)
	alone.upsertAll(0, records)
	compacted.upsertAll(0, records)
	server.StopClean(b, compacted.running)
	compacted.repeatLog(records, 20)
	compacted.start()
	watch, took := compacted.watch(shippedCPU), map[*subject][]time.Duration{}
	for next := 0; b.Loop(); {
		requests := 0
		for began := time.Now(); time.Since(began) < time.Second; requests++ {
			took[compacted] = append(took[compacted], compacted.upsert((next+requests*batch)%records, batch))
		}
		alone.must(watch.Process.Signal(syscall.SIGSTOP))
		for range requests {
			took[alone], next = append(took[alone], alone.upsert(next%records, batch)), next+batch
		}
		alone.must(watch.Process.Signal(syscall.SIGCONT))
	}
	total := func(s *subject) (sum float64) {
		for _, one := range took[s] {
			sum += one.Seconds()
		}
		return sum
	}
	left := compacted.sql(`SELECT count(*) FROM embeddings_queue`)
	if left < 2*records {
		b.Fatal("the compaction has ended too early: choose a shorter BENCHTIME")
	}
	b.ReportMetric(100*total(alone)/total(compacted), "%-throughput")
	b.ReportMetric(slices.Max(took[compacted]).Seconds(), "slowest-s")
	b.ReportMetric(slices.Max(took[alone]).Seconds(), "slowest-alone-s")
	b.ReportMetric(float64(21*records+batch*len(took[compacted])-left)/total(compacted), "merged/s")
}

// repeatLog of a stopped server, as if its records had been upserted again several times.
func (s *subject) repeatLog(records, times int) {
	for range times {
		s.sql(`INSERT INTO embeddings_queue (operation, topic, id, vector, encoding, metadata)
			SELECT 2, topic, id, vector, encoding, metadata FROM embeddings_queue WHERE seq_id <= ? ORDER BY seq_id`, records)
	}
	s.sql(`UPDATE embeddings SET seq_id = seq_id + ?`, records*times)
	s.sql(`UPDATE max_seq_id SET seq_id = ?`, records*(times+1))
}

// BenchmarkCompactionMemory lets watch merge two entries of each of RECORDS within its memory limit. It gets a whole CPU, and the vectors are
// short, because a compaction does not read them.
func BenchmarkCompactionMemory(b *testing.B) {
	records := setting(b, "RECORDS", 1_000_000)
	for b.Loop() {
		s := newSubject(b, true, `{}`)
		s.must(s.Add(b.Context(), s.collection, client.Records{IDs: []string{"first"}, Embeddings: [][]float32{{1, 2}}}))
		server.StopClean(b, s.running)
		s.sql(`WITH RECURSIVE n (i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
			INSERT INTO embeddings_queue (operation, topic, id, vector, encoding, metadata)
			SELECT 0, topic, hex(randomblob(18)), vector, encoding, '{"chroma:document":"text ' || i || '"}' FROM n, embeddings_queue WHERE seq_id = 1`, records)
		s.sql(`INSERT INTO embeddings (segment_id, embedding_id, seq_id)
			SELECT s.id, q.id, seq_id FROM embeddings_queue q, segments s WHERE scope = 'METADATA' AND seq_id > 1`)
		s.sql(`INSERT OR IGNORE INTO max_seq_id (segment_id) SELECT id FROM segments`)
		s.repeatLog(records, 1)
		watch, began, most := s.watch(1), time.Now(), 0.0
		for s.sql(`SELECT min(seq_id) FROM embeddings_queue`) < records {
			time.Sleep(time.Second)
			used := memoryOf(b, watch.Process.Pid)["watch-MB"]
			if most = max(most, used); used == 0 {
				b.Fatal("watch has ended")
			}
		}
		b.ReportMetric(most, "watch-MB")
		b.ReportMetric(float64(records)/time.Since(began).Seconds(), "merged/s")
	}
}

// BenchmarkCompact deletes every other thousand of RECORDS, and measures from the end of the server until the next one answers a query. It
// compares the files with those of a server that got only the remaining records. The vectors are like those of texts, or with NOISE=1 uniform.
func BenchmarkCompact(b *testing.B) {
	records := setting(b, "RECORDS", 100_000)
	for b.Loop() {
		s, fresh := newSubject(b, true, `{}`), newSubject(b, true, quickLinks)
		if os.Getenv("NOISE") == "" {
			s.next = sample.Embeddings(384)
		}
		s.upsertAll(0, records)
		for first := 0; first < records; first += 2000 {
			s.must(s.Delete(b.Context(), s.collection, client.Selection{IDs: texts(first, 1000).IDs}))
			fresh.upsert(first+1000, 1000)
		}
		server.StopClean(b, fresh.running)
		s.must(keeper.Keep(b.Context(), s.folder))
		estimate, err := keeper.Describe(b.Context(), s.folder)
		s.must(err)
		began := time.Now()
		server.StopClean(b, s.running)
		status, _ := prepare(b, s.folder, version, "--compact=1")
		size := s.size()
		s.start()
		_, err = s.Query(b.Context(), s.collection, client.Query{Embeddings: texts(0, 1).Embeddings, Results: 1})
		if s.must(err); status.Compact == nil || status.Compact.State != v1alpha1.CompactErased {
			b.Fatalf("got %+v", status.Compact)
		}
		b.ReportMetric(time.Since(began).Seconds(), "down-s")
		b.ReportMetric(size/fresh.size(), "x-fresh-load")
		b.ReportMetric(float64(status.Compact.Freed)/1e6, "freed-MB")
		b.ReportMetric(float64(estimate.Compact.Frees)/1e6, "estimated-MB")
	}
}
