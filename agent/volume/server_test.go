package volume_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const testVersion = "1.5.9"

// prepareVariable makes the test binary prepare the volume in this folder, so that a test can kill it.
// With killVariable, the binary kills itself in that step.
const prepareVariable, killVariable = "TEST_PREPARE", "TEST_KILL_IN"

func TestMain(m *testing.M) {
	if folder := os.Getenv(prepareVariable); folder != "" {
		killing := options()
		killing.Progress = func(now report.Progress) {
			if string(now.Step) == os.Getenv(killVariable) {
				_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
			}
		}
		_, _ = prepare.Run(context.Background(), folder, killing)
		return
	}
	var err error
	if written.folder, err = os.MkdirTemp("", "volumes"); err != nil {
		panic(err)
	}
	code := m.Run()
	_ = os.RemoveAll(written.folder)
	os.Exit(code)
}

// onlyCurrent leaves other versions of the server to the level all.
func onlyCurrent(t *testing.T, version string) {
	t.Helper()
	if version != testVersion {
		skip.Below(t, level.All)
	}
}

// damages of an index. The folder old has the files of an earlier index write.
func damages() map[string]func(t *testing.T, folder, old string) {
	truncate := func(t *testing.T, share float64, folder string, files ...string) {
		t.Helper()
		for _, file := range files {
			info, err := os.Stat(filepath.Join(folder, file))
			if err != nil {
				t.Fatal(err)
			}
			if err := os.Truncate(filepath.Join(folder, file), int64(share*float64(info.Size()))); err != nil {
				t.Fatal(err)
			}
		}
	}
	restore := func(t *testing.T, folder, old string, files ...string) {
		t.Helper()
		for _, file := range files {
			text, err := os.ReadFile(filepath.Join(old, file))
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(folder, file), text, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	all := []string{"header.bin", "data_level0.bin", "length.bin", "link_lists.bin", "index_metadata.pickle"}
	return map[string]func(t *testing.T, folder, old string){
		"empty-binaries":  func(t *testing.T, folder, _ string) { truncate(t, 0, folder, all[:4]...) },
		"empty-files":     func(t *testing.T, folder, _ string) { truncate(t, 0, folder, all...) },
		"missing-index":   func(t *testing.T, folder, _ string) { must(t, os.RemoveAll(folder)) },
		"missing-ids":     func(t *testing.T, folder, _ string) { must(t, os.Remove(filepath.Join(folder, all[4]))) },
		"half-of-vectors": func(t *testing.T, folder, _ string) { truncate(t, 0.5, folder, "data_level0.bin") },
		"half-of-links":   func(t *testing.T, folder, _ string) { truncate(t, 0.5, folder, "link_lists.bin") },
		"old-vectors":     func(t *testing.T, folder, old string) { restore(t, folder, old, "data_level0.bin") },
		"old-ids":         func(t *testing.T, folder, old string) { restore(t, folder, old, "index_metadata.pickle") },
		"old-files":       func(t *testing.T, folder, old string) { restore(t, folder, old, all...) },
		"lost-pages": func(t *testing.T, folder, _ string) {
			file := filepath.Join(folder, "data_level0.bin")
			text, err := os.ReadFile(file)
			must(t, err)
			for page := 3 * 4096; page < len(text); page += 5 * 4096 {
				clear(text[page:min(page+4096, len(text))])
			}
			must(t, os.WriteFile(file, text, 0o600))
		},
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// content of a collection, as its clients see it.
type content map[string]struct {
	Document string
	Vector   []float32
}

func contentOf(t *testing.T, chroma *client.Client, name string) content {
	t.Helper()
	collection, err := chroma.Collection(t.Context(), name)
	must(t, err)
	found := content{}
	for {
		page, err := chroma.Get(t.Context(), collection.ID, client.Selection{Include: []string{"embeddings", "documents"}, Limit: 500, Offset: len(found)})
		must(t, err)
		if len(page.IDs) == 0 {
			return found
		}
		for i, id := range page.IDs {
			r := found[id]
			r.Document, r.Vector = *page.Documents[i], page.Embeddings[i]
			found[id] = r
		}
	}
}

// fill a collection with additions, changes and deletions.
func fill(t *testing.T, chroma *client.Client, name string, first int) {
	t.Helper()
	collection, err := chroma.Collection(t.Context(), name)
	must(t, err)
	random := rand.New(rand.NewPCG(uint64(first), 1))
	batch := func(from, count int) client.Records {
		records := client.Records{}
		for i := scaled(from); i < scaled(from+count); i++ {
			document, vector := fmt.Sprint("text ", random.IntN(1e9)), make([]float32, 16)
			for k := range vector {
				vector[k] = random.Float32()*2 - 1
			}
			records.IDs, records.Documents, records.Embeddings = append(records.IDs, fmt.Sprint(i)),
				append(records.Documents, &document), append(records.Embeddings, vector)
		}
		return records
	}
	for from := first; from < first+1200; from += 300 {
		must(t, chroma.Add(t.Context(), collection.ID, batch(from, 300)))
		must(t, chroma.Upsert(t.Context(), collection.ID, batch(from, 40)))
		text := batch(from+100, 20)
		text.Embeddings = nil
		must(t, chroma.Update(t.Context(), collection.ID, text))
		must(t, chroma.Delete(t.Context(), collection.ID, client.Selection{IDs: batch(from+200, 20).IDs}))
	}
}

// writeData writes a volume with these collections, whose indexes were written at least twice. It returns the folder, one with the first
// indexes, and the content of the collections.
func writeData(t *testing.T, program server.Program, keepLog bool, names []string) (folder, old string, want map[string]content) {
	t.Helper()
	folder, old, want = t.TempDir(), t.TempDir(), map[string]content{}
	running := server.Start(t, program, server.Options{Volume: folder})
	if keepLog {
		v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
		must(t, err)
		must(t, chromadb.KeepLog(t.Context(), v, true))
		must(t, v.Close())
	}
	for i, name := range names {
		createScaled(t, client.New(running.URL), name, []string{"l2", "cosine", "ip"}[i%3])
		fill(t, client.New(running.URL), name, 0)
	}
	server.StopClean(t, running)
	must(t, os.CopyFS(old, os.DirFS(folder)))
	running = server.Start(t, program, server.Options{Volume: folder})
	for _, name := range names {
		fill(t, client.New(running.URL), name, 1200)
		want[name] = contentOf(t, client.New(running.URL), name)
	}
	server.StopClean(t, running)
	return folder, old, want
}

func check(t *testing.T, v *sqlite.Stopped) map[string]*repair.Check {
	t.Helper()
	collections, err := chromadb.Collections(t.Context(), v)
	must(t, err)
	checks := map[string]*repair.Check{}
	for _, collection := range collections {
		checks[collection.Name], err = repair.CheckCollection(t.Context(), v, collection)
		must(t, err)
	}
	return checks
}

func compareContent(t *testing.T, program server.Program, folder string, want map[string]content) {
	t.Helper()
	running := server.Start(t, program, server.Options{Volume: folder})
	chroma := client.New(running.URL)
	for name, records := range want {
		// Cosine indexes round their vectors.
		if diff := cmp.Diff(records, contentOf(t, chroma, name), cmpopts.EquateApprox(1e-4, 1e-5)); diff != "" {
			t.Errorf("%s: -before, +after:\n%s", name, diff)
		}
		collection, err := chroma.Collection(t.Context(), name)
		must(t, err)
		asked := 0
		for id, record := range records {
			if asked++; asked > scaled(20) {
				break
			}
			found, err := chroma.Query(t.Context(), collection.ID, client.Query{Embeddings: [][]float32{record.Vector}, Results: 5})
			must(t, err)
			if len(found.IDs[0]) < 5 {
				t.Errorf("%s: a search for %s found only %d records", name, id, len(found.IDs[0]))
			}
		}
	}
	server.StopClean(t, running)
}

// TestDamagedIndexIsBuiltAgain kills the repair, and repeats it.
func TestDamagedIndexIsBuiltAgain(t *testing.T) {
	t.Parallel()
	t.Run("EmptyBinaries", func(t *testing.T) {
		t.Parallel()
		damageAndRepair(t, killInEachStep, "empty-binaries")
	})
	t.Run("EachDamage", func(t *testing.T) {
		t.Parallel()
		skip.Below(t, level.All)
		damageAndRepair(t, killAtRandom, append(slices.Sorted(maps.Keys(damages())), "intact")...)
	})
}

func killInEachStep(t *testing.T, folder string) {
	t.Helper()
	for _, step := range []report.Step{report.StepCheckIndexes, report.StepBuildIndex, report.StepCompleteHistory} {
		command := exec.CommandContext(t.Context(), os.Args[0])
		command.Env = append(os.Environ(), prepareVariable+"="+folder, killVariable+"="+string(step))
		if err := command.Run(); fmt.Sprint(err) != "signal: killed" {
			t.Fatalf("want a kill in the step %s, got %v", step, err)
		}
	}
}

func killAtRandom(t *testing.T, folder string) {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 1))
	for range 10 {
		command := exec.CommandContext(t.Context(), os.Args[0])
		command.Env = append(os.Environ(), prepareVariable+"="+folder)
		must(t, command.Start())
		time.Sleep(time.Duration(random.Int64N(int64(time.Second))))
		must(t, command.Process.Kill())
		_ = command.Wait()
	}
}

// damageAndRepair one collection for each name. A name that is not a damage leaves its collection intact.
func damageAndRepair(t *testing.T, interrupt func(t *testing.T, folder string), names ...string) {
	t.Helper()
	program := server.Require(t, testVersion)
	folder, old, want := writeData(t, program, true, names)
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	for name, c := range check(t, v) {
		if c.Index != repair.IndexIntact || c.MissingInLog != 0 || c.Records != len(want[name]) {
			t.Fatalf("%s before the damage: want an intact index, a complete log and %d records, got %s (%s), %d missing, %d records",
				name, len(want[name]), c.Index, c.Damage, c.MissingInLog, c.Records)
		}
		if damage := damages()[name]; damage != nil {
			damage(t, chromadb.IndexFolder(v, &c.Collection), filepath.Join(old, c.VectorSegment))
		}
	}
	for name, c := range check(t, v) {
		t.Log(name, c.Index, c.Damage)
		if damaged := c.Index == repair.IndexDamaged; damaged == (name == "intact") {
			t.Errorf("%s: got %s (%s)", name, c.Index, c.Damage)
		}
	}
	must(t, v.Close())
	interrupt(t, folder)
	status, err := prepare.Run(t.Context(), folder, options())
	if err != nil || status.State != v1alpha1.VolumeIndexRebuilt && status.State != v1alpha1.VolumeIntact {
		t.Errorf("after the interruptions: want no damage, got %+v: %v", status, err)
	}
	compareContent(t, program, folder, want)
}

// TestDamageWithoutLogLosesNoDocuments: the server answers requests to a collection whose vectors are lost, and does not crash.
func TestDamageWithoutLogLosesNoDocuments(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	program := server.Require(t, testVersion)
	folder, _, want := writeData(t, program, false, []string{"damaged", "intact"})
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	index := chromadb.IndexFolder(v, &check(t, v)["damaged"].Collection)
	must(t, os.Truncate(filepath.Join(index, "data_level0.bin"), 100_000))
	must(t, v.Close())
	for i := range 2 {
		status, err := prepare.Run(t.Context(), folder, options())
		if diff := cmp.Diff([]string{"damaged"}, status.Collections); diff != "" || err != nil || status.State != v1alpha1.VolumeIndexDamaged {
			t.Errorf("start %d: want one damaged collection, got %+v: %v", i+1, status, err)
		}
		running := server.Start(t, program, server.Options{Volume: folder})
		chroma := client.New(running.URL)
		collection, err := chroma.Collection(t.Context(), "damaged")
		must(t, err)
		found, err := chroma.Get(t.Context(), collection.ID, client.Selection{Include: []string{"documents"}})
		if err != nil || len(found.IDs) != len(want["damaged"]) {
			t.Errorf("start %d: want %d documents, got %d: %v", i+1, len(want["damaged"]), len(found.IDs), err)
		}
		server.StopClean(t, running)
	}
	if _, err := os.Stat(filepath.Join(index+".damaged", "data_level0.bin")); err != nil {
		t.Errorf("want the damaged index beside the new one: %v", err)
	}
	running := server.Start(t, program, server.Options{Volume: folder})
	chroma := client.New(running.URL)
	collection, err := chroma.Collection(t.Context(), "damaged")
	must(t, err)
	records := client.Records{}
	for id, record := range want["damaged"] {
		records.IDs, records.Documents, records.Embeddings = append(records.IDs, id),
			append(records.Documents, &record.Document), append(records.Embeddings, record.Vector)
	}
	must(t, chroma.Upsert(t.Context(), collection.ID, records))
	server.StopClean(t, running)
	if status, err := prepare.Run(t.Context(), folder, options()); err != nil || status.State != v1alpha1.VolumeIntact {
		t.Errorf("after all vectors were written again: want an intact volume, got %+v: %v", status, err)
	}
	if _, err := os.Stat(index + ".damaged"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after all vectors were written again: want no damaged index, got %v", err)
	}
	compareContent(t, program, folder, want)
}

// TestBlockedIndexAnswersWithErrors: the server must neither build the index nor crash.
func TestBlockedIndexAnswersWithErrors(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for _, version := range []string{testVersion, "1.1.1"} {
		program := server.Require(t, version)
		folder, _ := documents(t, program, true)
		v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
		must(t, err)
		must(t, hnsw.Block(chromadb.IndexFolder(v, &check(t, v)["documents"].Collection)))
		must(t, v.Close())
		running := server.Start(t, program, server.Options{Volume: folder})
		chroma := client.New(running.URL)
		collection, err := chroma.Collection(t.Context(), "documents")
		must(t, err)
		if _, err := chroma.Count(t.Context(), collection.ID); err == nil {
			t.Errorf("%s: want an error", version)
		}
		must(t, chroma.Heartbeat(t.Context()))
		server.StopClean(t, running)
	}
}

func TestIntactIndexCompletesTheLog(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	program := server.Require(t, testVersion)
	folder, _, want := writeData(t, program, false, []string{"plain", "cosine"})
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	for name, c := range check(t, v) {
		if c.Index != repair.IndexIntact || c.MissingInLog == 0 {
			t.Fatalf("%s: want an intact index and a log that Chroma has deleted, got %s (%s), %d missing", name, c.Index, c.Damage, c.MissingInLog)
		}
		if err := repair.DeleteIndex(v, c); err == nil {
			t.Fatalf("%s: the index was deleted without a complete log", name)
		}
		written, err := repair.CompleteLog(t.Context(), v, c)
		must(t, err)
		if written != c.MissingInLog {
			t.Errorf("%s: %d records were missing, %d written", name, c.MissingInLog, written)
		}
	}
	must(t, chromadb.KeepLog(t.Context(), v, true))
	for name, c := range check(t, v) {
		if c.Index != repair.IndexIntact || c.MissingInLog != 0 {
			t.Fatalf("%s: want an intact index and a complete log, got %s (%s), %d missing", name, c.Index, c.Damage, c.MissingInLog)
		}
		must(t, repair.DeleteIndex(v, c))
	}
	must(t, v.Close())
	compareContent(t, program, folder, want)
}

// TestCompletedLogRestoresIndex: the index is damaged, but it has the only copy of some vectors.
func TestCompletedLogRestoresIndex(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	program := server.Require(t, testVersion)
	folder, want := documents(t, program, true)
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	defer v.Close()
	c := check(t, v)["documents"]
	err = v.Exec(t.Context(), `DELETE FROM embeddings_queue WHERE seq_id <= ?`, scaled(100))
	must(t, err)
	changeVectors(t, chromadb.IndexFolder(v, &c.Collection), 1000)
	if c = check(t, v)["documents"]; c.Index != repair.IndexDamaged || c.Unusable() || c.MissingInLog == 0 {
		t.Fatalf("want a damaged index that can be read, and an incomplete log, got %s (%s), %d missing", c.Index, c.Damage, c.MissingInLog)
	}
	report := &repair.Report{Kept: true}
	must(t, repair.Collections(t.Context(), v, []chromadb.Collection{c.Collection}, state.Host{}, report))
	if diff := cmp.Diff(&repair.Report{Kept: true, Rebuilt: []string{"documents"}, SuspectVectors: true}, report); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if c = check(t, v)["documents"]; c.Index != repair.IndexIntact || c.MissingInLog > 0 {
		t.Errorf("want an intact index and a complete log, got %s (%s), %d missing", c.Index, c.Damage, c.MissingInLog)
	}
	must(t, v.Close())
	compareContent(t, program, folder, want)
}

// TestIgnoredAdditionIsNotTrusted: Chroma ignores the addition of an existing record, but the log has its vector.
func TestIgnoredAdditionIsNotTrusted(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	program := server.Require(t, testVersion)
	folder, want := documents(t, program, false)
	running := server.Start(t, program, server.Options{Volume: folder})
	chroma := client.New(running.URL)
	collection, err := chroma.Collection(t.Context(), "documents")
	must(t, err)
	ids, document := []string{"5"}, "changed"
	must(t, chroma.Add(t.Context(), collection.ID, client.Records{IDs: ids, Embeddings: [][]float32{make([]float32, 16)}}))
	must(t, chroma.Update(t.Context(), collection.ID, client.Records{IDs: ids, Documents: []*string{&document}}))
	record := want["documents"]["5"]
	record.Document = document
	want["documents"]["5"] = record
	server.StopClean(t, running)

	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	_, err = repair.CompleteLog(t.Context(), v, check(t, v)["documents"])
	must(t, err)
	must(t, repair.DeleteIndex(v, check(t, v)["documents"]))
	must(t, v.Close())
	compareContent(t, program, folder, want)
}

// changeVectors from an element on. One alone could belong to a deleted record. The file keeps its size and time, as after a power failure.
func changeVectors(t *testing.T, index string, first int) {
	t.Helper()
	path := filepath.Join(index, "data_level0.bin")
	info, err := os.Stat(path)
	must(t, err)
	text, err := os.ReadFile(path)
	must(t, err)
	for element := scaled(first); element < scaled(first+100); element++ {
		text[204*element+183] ^= 0xff // An element with 16 dimensions has 204 bytes.
	}
	must(t, os.WriteFile(path, text, 0o600))
	must(t, os.Chtimes(path, info.ModTime(), info.ModTime()))
}

func TestPrepare(t *testing.T) {
	program := server.Require(t, testVersion)
	folder, _, want := writeData(t, program, false, []string{"first", "second"})
	here, there := state.Host{Boot: "a", PVC: "1"}, state.Host{Boot: "b", PVC: "1"}
	wanted, err := compatibility.ParseVersion(v1alpha1.ProductChroma, testVersion)
	must(t, err)
	prepareWith := func(keepLog bool, host state.Host) v1alpha1.VolumeStatus {
		t.Helper()
		status, err := prepare.Run(t.Context(), folder, prepare.Options{Wanted: wanted, KeepLog: keepLog, Host: host})
		must(t, err)
		return status
	}
	if status := prepareWith(true, here); status.State != v1alpha1.VolumeIntact {
		t.Fatalf("the first time: want a complete log, got %+v", status)
	}
	headers, err := filepath.Glob(filepath.Join(folder, "*", "header.bin"))
	if err != nil || len(headers) != 2 {
		t.Fatalf("want two indexes, got %v: %v", headers, err)
	}
	must(t, os.Truncate(headers[0], 0))
	if status := prepareWith(true, here); status.State != v1alpha1.VolumeIndexRebuilt || len(status.Collections) != 1 {
		t.Errorf("a truncated index on the same host: want one index deleted, got %+v", status)
	}
	compareContent(t, program, folder, want)
	must(t, keeper.Keep(t.Context(), folder))
	changeVectors(t, filepath.Dir(headers[0]), 0)
	if status := prepareWith(true, here); status.State != v1alpha1.VolumeIntact || status.LastVersion != testVersion {
		t.Errorf("on the same host: want no check of the vectors, opened by %s, got %+v", testVersion, status)
	}
	if status := prepareWith(true, there); status.State != v1alpha1.VolumeIndexRebuilt {
		t.Errorf("on another host: want one index built again, got %+v", status)
	}
	if status := prepareWith(true, there); status.State != v1alpha1.VolumeIntact {
		t.Errorf("after the repair: want no damage, got %+v", status)
	}
	if status := prepareWith(false, there); status.State != v1alpha1.VolumeLogIncomplete {
		t.Errorf("without the log: want no protection, got %+v", status)
	}
}
