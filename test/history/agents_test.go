package history

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/graphs"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// scratch is a folder for all tests.
var scratch string

func TestMain(m *testing.M) {
	var err error
	if folder := os.Getenv(variableErase); folder != "" {
		err = eraseAsChild(folder)
	} else if scratch, err = os.MkdirTemp("", "history-"); err == nil {
		m.Run()
		reportExcuses(os.Stdout)
		err = os.RemoveAll(scratch)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// compact the log of a running server until nothing more is old enough.
func compact(ctx context.Context, folder string, history time.Duration) error {
	logKeeper := &keeper.Keeper{Folder: folder, History: history}
	for {
		if wait, err := logKeeper.Keep(ctx); err != nil || wait > 0 {
			return errors.Join(err, logKeeper.Close())
		}
	}
}

// keepCompacting in the background, without the pauses of the agent. The result stops it.
func keepCompacting(t *testing.T, folder string, history time.Duration) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	logKeeper, running := &keeper.Keeper{Folder: folder, History: history}, sync.WaitGroup{}
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(40 * time.Millisecond) {
			if _, err := logKeeper.Keep(ctx); err != nil {
				t.Errorf("the compaction beside the server failed: %v", err)
				break
			}
		}
		if err := logKeeper.Close(); err != nil {
			t.Error(err)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// A backup of a volume. Unlike a real one, it also has the graphs of small indexes.
type backup struct {
	database []byte
	graphs   map[string][]byte
}

func backUp(t *testing.T, folder string) backup {
	t.Helper()
	copied := &bytes.Buffer{}
	must(t, snapshot.Export(t.Context(), folder, copied))
	return backup{database: copied.Bytes(), graphs: graphs.Read(t.Context(), folder)}
}

// unpack a backup into a new folder.
func (b backup) unpack(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	must(t, snapshot.Import(folder, bytes.NewReader(b.database)))
	must(t, graphs.Write(folder, b.graphs))
	return folder
}

// firstRelease with an agent. It keeps the log, but has no history, and writes only vectors back into the log.
const firstRelease = releases.B

// earlierAgents by release: one for each recording with data. Each is built from git when a test first needs it.
var earlierAgents = sync.OnceValue(func() map[string]func() (string, error) {
	all := map[string]func() (string, error){}
	recordings, _ := filepath.Glob("../releases/testdata/*/data.tar.gz")
	for _, recording := range recordings {
		release := filepath.Base(filepath.Dir(recording))
		all[release] = sync.OnceValues(func() (string, error) { return buildAgent(release) })
	}
	return all
})

func buildAgent(release string) (string, error) {
	source := filepath.Join(scratch, release)
	if err := releases.Unpack(context.Background(), release, source); err != nil {
		return "", err
	}
	return compileAgent(source, release)
}

func compileAgent(source, name string) (string, error) {
	program := filepath.Join(scratch, name+"-agent")
	command := exec.CommandContext(context.Background(), "go", "build", "-C", source, "-buildvcs=false", "-ldflags=-s -w", "-o", program, "./agent")
	if output, err := command.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w: %s", err, output)
	}
	return program, nil
}

// releasesWithAgent are sorted, so that a seed always picks the same one.
func releasesWithAgent(t *testing.T) []string {
	t.Helper()
	all := slices.Sorted(maps.Keys(earlierAgents()))
	if !slices.Contains(all, releases.B) || !slices.Contains(all, releases.C) || !slices.Contains(all, releases.D) {
		t.Fatalf("want the recordings of the releases B, C and D, got %v", all)
	}
	return all
}

// prepareWithAgentOf a release, on a PVC with this UID. On a new PVC, it checks every vector.
func (h *history) prepareWithAgentOf(release, folder, pvc string) (status v1alpha1.VolumeStatus) {
	h.t.Helper()
	program, err := earlierAgents()[release]()
	releases.Require(h.t, err)
	log := filepath.Join(h.t.TempDir(), "termination-log")
	command := exec.CommandContext(h.t.Context(), program, "prepare", "--folder="+folder, "--pvc="+pvc, "--version=chroma="+h.version, "--termination-log="+log)
	if output, err := command.CombinedOutput(); err != nil {
		h.t.Fatalf("%v: %s", err, output)
	}
	message, err := os.ReadFile(log)
	must(h.t, errors.Join(err, json.Unmarshal(message, &status)))
	h.t.Logf("prepare with %s: %s", release, message)
	return status
}

// wantIntactForEarlierAgents, which run again after a rollback.
func (h *history) wantIntactForEarlierAgents(folder string) {
	h.t.Helper()
	for _, release := range releasesWithAgent(h.t) {
		h.t.Run(release, func(t *testing.T) {
			skip.Below(t, level.All) // It compiles the release.
			back := history{t: t, version: h.version}
			back.wantIntactForAgentOf(release, folder)
		})
	}
}

func (h *history) wantIntactForAgentOf(release, folder string) {
	h.t.Helper()
	status := h.prepareWithAgentOf(release, h.copyOf(folder), "other")
	if release == firstRelease && status.State == v1alpha1.VolumeIndexRebuilt && h.firstAgentMisjudges(h.copyOf(folder), status.Collections) {
		status.State = v1alpha1.VolumeIntact
	}
	if status.State != v1alpha1.VolumeIntact || status.Message != "" {
		h.t.Errorf("want an intact volume, got %+v", status)
	}
}

// firstAgentMisjudges says whether the first agent takes all these collections for damaged, whichever agent ran before it. It expects
// normalized vectors after Chroma has forgotten the space cosine of 0.x. It also checks an index without records, which Chroma does not load.
func (h *history) firstAgentMisjudges(folder string, names []string) bool {
	db, err := chromadb.Open(h.t.Context(), folder, sqlite.OpenStopped)
	must(h.t, err)
	defer db.Close()
	inspection, err := volume.Inspect(h.t.Context(), db)
	must(h.t, err)
	misjudged := map[string]excuse{}
	for _, c := range inspection.Collections {
		// With "written", only a file of IDs that names no record gives ErrNone.
		_, err := hnsw.Open(chromadb.IndexFolder(db, &c.Collection), c.Dimension, true)
		switch {
		case c.WasCosine && !c.Cosine():
			misjudged[c.Name] = excuseFirstAgentCosine
		case errors.Is(err, hnsw.ErrNone):
			misjudged[c.Name] = excuseFirstAgentEmpty
		}
	}
	if len(names) == 0 || slices.ContainsFunc(names, func(name string) bool { return misjudged[name] == noExcuse }) {
		return false
	}
	for _, name := range names {
		misjudged[name].use(h.t)
	}
	return true
}

// asOfFirstAgent makes an unpacked backup what the first agent exported: the same pages, and of the state only the version record.
func asOfFirstAgent(t *testing.T, folder string) {
	t.Helper()
	file, state := filepath.Join(folder, snapshot.Files()[0]), struct {
		Record json.RawMessage `json:"record"`
	}{}
	text, err := os.ReadFile(file)
	must(t, errors.Join(err, json.Unmarshal(text, &state)))
	text, err = json.Marshal(state)
	must(t, errors.Join(err, os.WriteFile(file, text, 0o600)))
}
