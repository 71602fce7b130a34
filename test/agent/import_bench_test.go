package agent

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/imports"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// BenchmarkLargeImport sends the last tenth of RECORDS to a server that has all others, and to an empty one, in turn. Chroma would need an
// hour for the others, so they are written with SQL. It then restores a backup with this agent, and with that of the last release.
func BenchmarkLargeImport(b *testing.B) {
	count := benchmarkRecords(b)
	data, err := imports.New(b.Context(), count)
	must(b, err)
	at, earlier := count-count/10, buildReleasedAgent(b)
	empty, large := newFixture(b, version), newFixture(b, version)
	must(b, os.CopyFS(large.folder, os.DirFS(keptFolder(b, fmt.Sprint("imported-", at), func(folder string) {
		loadAlone(b, version, folder, func(*client.Client) {})
		prepare(b, folder, version)
		loadAlone(b, version, folder, func(chroma *client.Client) { must(b, data.Write(b.Context(), chroma, folder, at)) })
		prepare(b, folder, version)
	}))))
	empty, large = empty.serve(), large.serve()
	var targets []imports.Target
	for _, f := range []fixture{empty, large} {
		target, err := data.Open(b.Context(), f.chroma)
		must(b, err)
		_, err = data.Recall(b.Context(), f.chroma) // The server loads its index.
		must(b, err)
		targets = append(targets, target)
	}
	for b.Loop() {
		b.ReportMetric(0, "ns/op")
	}
	report := func(value float64, unit string) { // The results of a long run should not wait for its end.
		fmt.Fprintf(os.Stdout, "%s RESULT %.3f %s\n", time.Now().Format(time.TimeOnly), value, unit)
	}
	for _, part := range []struct{ to, batch int }{{count - 5300, 5000}, {count - 300, 100}, {count, 1}} {
		took, err := data.Import(b.Context(), at, part.to, part.batch, targets...)
		must(b, err)
		for i, name := range []string{"first", "last"} {
			report(took[i].Seconds()*1000/float64(part.to-at), fmt.Sprintf("ms a record in the %s tenth, with batches of %d", name, part.batch))
		}
		at = part.to
	}
	empty.stop()
	recall, err := data.Recall(b.Context(), large.chroma)
	must(b, err)
	report(recall, "recall of the original")
	secret, began := large.store.secret("demo", password), time.Now()
	large.mustBackup(b, secret)
	report(time.Since(began).Seconds(), "s for the full backup with its proof")
	report(bytesIn(b, large.store.folder)/1e6, "MB in the store")
	large.stop()
	must(b, os.RemoveAll(large.folder))

	current, err := buildAgent()
	must(b, err)
	for _, program := range [][2]string{{current, "this agent"}, {earlier, "the agent of " + releases.G}} {
		measureRestore(b, data, program[0], secret, func(value float64, unit string) { report(value, unit+", with "+program[1]) })
	}
}

func buildReleasedAgent(b *testing.B) (program string) {
	b.Helper()
	source, program := b.TempDir(), filepath.Join(b.TempDir(), "agent")
	releases.Require(b, releases.Unpack(b.Context(), releases.G, source))
	if output, err := exec.CommandContext(b.Context(), "go", "-C", source, "build", "-buildvcs=false", "-o", program, "./agent").CombinedOutput(); err != nil {
		b.Fatalf("cannot build the agent of %s: %v:\n%s", releases.G, err, output)
	}
	return program
}

// measureRestore until the first search, with the steps of a Pod.
func measureRestore(b *testing.B, data imports.Data, program string, secret []string, report func(value float64, unit string)) {
	b.Helper()
	folder := b.TempDir()
	defer os.RemoveAll(folder)
	step := func(arguments ...string) (seconds float64) {
		command := exec.CommandContext(b.Context(), program, append(arguments, "--folder="+folder, "--termination-log="+os.DevNull)...)
		command.Env = slices.Concat(os.Environ(), secret, []string{"TMPDIR=" + b.TempDir()})
		began := time.Now()
		if output, err := command.CombinedOutput(); err != nil {
			b.Fatalf("%s: %v:\n%s", arguments[0], err, output)
		}
		return time.Since(began).Seconds()
	}
	download := step("restore", "--of=apps/demo", "--restic="+restic(b))
	report(bytesIn(b, filepath.Join(folder, hnsw.GraphsFolder))/1e6, "MB of graphs")
	report(bytesIn(b, filepath.Join(folder, sqlite.Database))/1e6, "MB of the database")
	check, began := step("prepare", "--pvc=1", "--version=chroma="+version), time.Now()
	running := server.Start(b, server.Require(b, version), server.Options{Volume: folder})
	defer server.StopClean(b, running)
	search, err := data.Chroma(b.Context(), client.New(running.URL))
	must(b, err)
	_, err = search(b.Context(), data.Unfiltered().Search(0))
	must(b, err)
	report(download, "s for the download")
	report(check, "s for the check and the index")
	report(download+check+time.Since(began).Seconds(), "s until the first search")
	recall, err := data.Recall(b.Context(), client.New(running.URL))
	must(b, err)
	report(recall, "recall")
}
