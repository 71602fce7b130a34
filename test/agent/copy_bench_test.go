package agent

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// pythonLoop is what users write without a copier. It verifies nothing.
const pythonLoop = `
import sys, chromadb
source = chromadb.HttpClient(host="127.0.0.1", port=int(sys.argv[1])).get_collection("documents")
target = chromadb.HttpClient(host="127.0.0.1", port=int(sys.argv[2])).create_collection("documents")
for offset in range(0, source.count(), 1000):
    page = source.get(limit=1000, offset=offset, include=["embeddings", "documents", "metadatas"])
    target.add(ids=page["ids"], embeddings=page["embeddings"], documents=page["documents"], metadatas=page["metadatas"])
assert target.count() == source.count()
`

func emptyServer(b *testing.B) *server.Server {
	b.Helper()
	return server.Start(b, server.Require(b, version), server.Options{Volume: b.TempDir()})
}

// filledServer has records with IDs of 36 characters, a sentence and three values of metadata.
func filledServer(b *testing.B, count int) *server.Server {
	b.Helper()
	running, random := emptyServer(b), rand.New(rand.NewPCG(1, 2))
	chroma := client.New(running.URL)
	_, err := chroma.CreateCollection(b.Context(), client.Collection{Name: "documents"})
	must(b, err)
	for first := 0; first < count; first += 1000 {
		records := map[string]dataset.Record{}
		for i := first; i < min(count, first+1000); i++ {
			vector := make([]float32, 384)
			for j := range vector {
				vector[j] = float32(random.NormFloat64())
			}
			records[fmt.Sprintf("%016x-%019d", random.Uint64(), i)] = dataset.Record{
				Vector: vector, Document: new(fmt.Sprintf("Document %d tells of topic %d in a short sentence.", i, random.IntN(1000))),
				Metadata: map[string]any{"page": int64(i), "source": fmt.Sprint("file-", i/100), "score": dataset.Float(random.Float64())},
			}
		}
		must(b, dataset.Write(b.Context(), chroma, dataset.Default("documents"), "add", records))
	}
	return running
}

// measure a command: its seconds, and its largest resident memory in MiB.
func measure(b *testing.B, command *exec.Cmd) (seconds, memory float64) {
	b.Helper()
	command.Stderr = b.Output()
	began, ended := time.Now(), make(chan error)
	must(b, command.Start())
	go func() { ended <- command.Wait() }()
	for {
		select {
		case err := <-ended:
			must(b, err)
			return time.Since(began).Seconds(), memory
		case <-time.After(50 * time.Millisecond):
			// The usage that Wait returns would include this process, from which the command was forked.
			if process, err := procfs.NewProc(command.Process.Pid); err == nil {
				status, _ := process.NewStatus()
				memory = max(memory, float64(status.VmHWM)/(1<<20))
			}
		}
	}
}

func measureCopy(b *testing.B, from, to *server.Server) (seconds, memory float64) {
	b.Helper()
	command := agent(b, "copy", "--source-server="+from.URL, "--target-server="+to.URL, "--termination-log="+filepath.Join(b.TempDir(), "log"))
	command.Env = append(command.Env, "GOGC=100")
	return measure(b, command)
}

// BenchmarkCopy copies RECORDS with 384 dimensions twice. The loop of Chroma's Python client copies them before and after.
func BenchmarkCopy(b *testing.B) {
	python := os.Getenv("PYTHON")
	if python == "" {
		skip.CannotRunf(b, "PYTHON names no Python with Chroma's client: run make bench BENCH=copy")
	}
	count, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	must(b, err)
	from := filledServer(b, count)
	loop := func() float64 {
		to := emptyServer(b)
		defer to.Kill()
		port := func(of *server.Server) string { address, _ := url.Parse(of.URL); return address.Port() }
		command := exec.CommandContext(b.Context(), python, "-c", pythonLoop, port(from), port(to))
		command.Env = append(os.Environ(), "ANONYMIZED_TELEMETRY=False")
		seconds, _ := measure(b, command)
		return seconds
	}
	for b.Loop() {
		before, to := loop(), emptyServer(b)
		first, firstMemory := measureCopy(b, from, to)
		second, secondMemory := measureCopy(b, from, to)
		must(b, to.Kill())
		peer := (before + loop()) / 2
		b.ReportMetric(peer, "loop-s")
		b.ReportMetric(first/peer, "first/loop")
		b.ReportMetric(second/peer, "second/loop")
		b.ReportMetric(max(firstMemory, secondMemory), "MiB")
	}
}

// BenchmarkCopyGrowth reads RECORDS and ten times as many from a real server. Chroma would need an hour to write them. So the
// first copy goes into a backup, which has no index, and the second compares the server with itself.
func BenchmarkCopyGrowth(b *testing.B) {
	count, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "100000"))
	must(b, err)
	for b.Loop() {
		var first, second [2]float64
		for i, count := range []int{count, 10 * count} {
			f := start(b, 0)
			_, err := bulk.SmallRecords(b.Context(), f.chroma, f.folder, "bulk", count)
			must(b, err)
			f.stop()
			prepare(b, f.folder, version) // It builds the index.
			running := server.Start(b, server.Require(b, version), server.Options{Volume: f.folder})
			f.chroma = client.New(running.URL)
			f = f.withLaterMigration(running)
			log := filepath.Join(b.TempDir(), "log")
			backup := agent(b, append(f.arguments(b), "--restic="+restic(b), "--termination-log="+log)...)
			backup.Env = slices.Concat(backup.Env, f.store.secret("demo", password), []string{"GOGC=100"})
			var firstMemory, secondMemory float64
			first[i], firstMemory = measure(b, backup)
			if result, _ := os.ReadFile(log); !strings.Contains(string(result), fmt.Sprintf(`"records":%d,"method":"API"`, count)) {
				b.Fatalf("want %d records through the API, got %s", count, result)
			}
			second[i], secondMemory = measureCopy(b, running, running)
			f.stop()
			must(b, running.Kill())
			b.Logf("%d records: %.1f s and %.0f MiB, then %.1f s and %.0f MiB", count, first[i], firstMemory, second[i], secondMemory)
		}
		b.ReportMetric(first[1]/first[0], "first-growth")
		b.ReportMetric(second[1]/second[0], "second-growth")
	}
}

// BenchmarkReadRecords measures our own CPU time for a backup through the API, without restic.
func BenchmarkReadRecords(b *testing.B) {
	from := chromaapi.New(chromaapi.Config{URL: filledServer(b, 5000).URL})
	var before, after syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &before))
	for b.Loop() {
		saved, err := archive.Save(b.Context(), from, b.TempDir(), nil)
		must(b, err, saved.Report.Err())
	}
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &after))
	used := after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()
	b.ReportMetric(time.Duration(used).Seconds()/float64(b.N), "CPU-s/op")
}
