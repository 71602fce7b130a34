package volume_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func options() prepare.Options {
	wanted, err := compatibility.ParseVersion(v1alpha1.ProductChroma, testVersion)
	if err != nil {
		panic(err)
	}
	return prepare.Options{Wanted: wanted, KeepLog: true, Host: state.Host{Boot: "a", PVC: "1"}}
}

// smallVolume has 32 MB. The returned function fills most of it.
func smallVolume(t *testing.T) (folder string, occupy func()) {
	t.Helper()
	folder = t.TempDir()
	mountSmall(t, folder)
	return folder, func() {
		t.Helper()
		disk, err := filesystem.Read(folder)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free-disk.Size/10)), 0o600))
	}
}

const filler = "filler"

// TestKeep changes the volume of a running server as users and time do.
func TestKeep(t *testing.T) {
	folder, occupy := smallVolume(t)
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	running := server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder, Overlay: "allow_reset: true\n"})
	chroma := client.New(running.URL)
	purge := func(on bool) func() {
		return func() {
			v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
			must(t, err)
			must(t, chromadb.SetPurge(t.Context(), v, on))
			must(t, v.Close())
		}
	}
	write := func(name string) func() {
		return func() {
			createScaled(t, chroma, name, "l2")
			fill(t, chroma, name, 0)
		}
	}
	steps := []struct {
		name           string
		change         func()
		kept, complete bool
	}{
		{"a new volume", func() {}, true, true},
		{"after chroma vacuum, before the first index write", purge(true), true, true},
		{"after index writes", write("first"), true, true},
		{"after chroma vacuum", purge(true), true, false},
		{"almost full", occupy, true, false},
		{"almost full, after an earlier agent has given up the log", purge(true), false, false},
		{"with free space again", func() { must(t, os.Remove(filepath.Join(folder, filler))) }, true, false},
		{"after a reset", func() { must(t, chroma.Reset(t.Context())) }, true, true},
	}
	for _, step := range steps {
		step.change()
		must(t, keeper.Keep(t.Context(), folder))
		v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
		must(t, err)
		kept, err := chromadb.KeepsLog(t.Context(), v)
		must(t, err)
		if guarded, err := chromadb.HasSchema(t.Context(), v, chromadb.ReuseSchema); err != nil || !guarded {
			t.Errorf("%s: want the triggers against the reuse of rows: %v", step.name, err)
		}
		must(t, v.Close())
		s, err := state.Read(folder)
		must(t, err)
		if kept != step.kept || s.Log.HasVectors() != step.complete {
			t.Errorf("%s: want kept %t, complete %t, got %t, %t", step.name, step.kept, step.complete, kept, s.Log.HasVectors())
		}
		if !step.complete && s.Prepared.State != v1alpha1.VolumeLogIncomplete {
			t.Errorf("%s: want an incomplete log reported, got %+v", step.name, s.Prepared)
		}
	}
	server.StopClean(t, running)
}

// test/agent fills a volume with a fast import.
func TestFullVolumeRefusesOnlyAdditions(t *testing.T) {
	t.Parallel()
	folder, _ := smallVolume(t)
	n := startNightly(t, folder, 2)
	n.write(1)
	disk, err := filesystem.Read(folder)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free-disk.Size/12)), 0o600))
	add := func() error {
		n.keep(time.Hour)
		n.look()
		return n.chroma.Add(t.Context(), n.collection, client.Records{IDs: []string{"new"}, Embeddings: [][]float32{{1, 2}}})
	}
	if err := add(); err == nil || !strings.Contains(err.Error(), "The volume apps/demo-1 has no room") {
		t.Errorf("want a refusal that names the volume, got %v", err)
	}
	must(t, n.chroma.Delete(t.Context(), n.collection, client.Selection{IDs: []string{"0"}}))
	if found, err := keeper.Describe(t.Context(), folder); err != nil || !found.LogKept || found.Records != nightlyRecords-1 {
		t.Errorf("want the log, and only the deletion, got %+v: %v", found, err)
	}
	must(t, os.Remove(filepath.Join(folder, filler)))
	must(t, add())
}

func TestFullVolumeGetsNoLog(t *testing.T) {
	skip.Below(t, level.All)
	program := server.Require(t, testVersion)
	folder, occupy := smallVolume(t)
	data, want := documents(t, program, false)
	copyVolume(t, data, folder)
	size := func() int64 {
		t.Helper()
		info, err := os.Stat(filepath.Join(folder, sqlite.Database))
		must(t, err)
		return info.Size()
	}
	before := size()
	occupy()
	status, err := prepare.Run(t.Context(), folder, options())
	if err != nil || status.State != v1alpha1.VolumeLogIncomplete || size() > before+1<<16 {
		t.Errorf("with 10 %% free: want an incomplete log, and no vectors in it, got %+v, %d bytes instead of %d: %v", status, size(), before, err)
	}
	must(t, os.Remove(filepath.Join(folder, filler)))
	status, err = prepare.Run(t.Context(), folder, options())
	if err != nil || status.State != v1alpha1.VolumeIntact || size() < before+1<<16 {
		t.Errorf("with free space: want all vectors in the log, got %+v, %d bytes instead of %d: %v", status, size(), before, err)
	}
	compareContent(t, program, folder, want)
}
