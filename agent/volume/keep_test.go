package volume

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/versions"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func options() Options {
	wanted, err := compatibility.ParseVersion(v1alpha1.ProductChroma, testVersion)
	if err != nil {
		panic(err)
	}
	return Options{Request: versions.Request{Wanted: wanted}, KeepLog: true, Host: state.Host{Boot: "a", PVC: "1"}}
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
	_, err := Prepare(t.Context(), folder, options())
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
			_, err := chroma.CreateCollection(t.Context(), client.Collection{Name: name})
			must(t, err)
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
		{"almost full", occupy, false, false},
		{"with free space again", func() { must(t, os.Remove(filepath.Join(folder, filler))) }, true, false},
		{"after a reset", func() { must(t, chroma.Reset(t.Context())) }, true, true},
	}
	for _, step := range steps {
		step.change()
		must(t, Keep(t.Context(), folder))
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

func TestFullVolumeGetsNoLog(t *testing.T) {
	skip.Slow(t)
	program := server.Require(t, testVersion)
	folder, occupy := smallVolume(t)
	data, want := documents(t, program, false)
	must(t, os.CopyFS(folder, os.DirFS(data)))
	size := func() int64 {
		t.Helper()
		info, err := os.Stat(filepath.Join(folder, sqlite.Database))
		must(t, err)
		return info.Size()
	}
	before := size()
	occupy()
	status, err := Prepare(t.Context(), folder, options())
	if err != nil || status.State != v1alpha1.VolumeLogIncomplete || size() > before+1<<16 {
		t.Errorf("with 10 %% free: want an incomplete log, and no vectors in it, got %+v, %d bytes instead of %d: %v", status, size(), before, err)
	}
	must(t, os.Remove(filepath.Join(folder, filler)))
	status, err = Prepare(t.Context(), folder, options())
	if err != nil || status.State != v1alpha1.VolumeIntact || size() < before+1<<16 {
		t.Errorf("with free space: want all vectors in the log, got %+v, %d bytes instead of %d: %v", status, size(), before, err)
	}
	compareContent(t, program, folder, want)
}

// TestInterruptionDistrustsLog: the server has deleted entries, and the agent is killed right after it has switched that off.
func TestInterruptionDistrustsLog(t *testing.T) {
	data, _ := documents(t, server.Require(t, testVersion), false)
	interrupted := map[string]func(v *sqlite.Stopped, before state.State) error{
		"Watch": func(v *sqlite.Stopped, _ state.State) error { return Keep(t.Context(), v.Folder()) },
		"Prepare": func(v *sqlite.Stopped, before state.State) error {
			_, err := prepare(t.Context(), v, options(), before, before.Record.Starts)
			return err
		},
	}
	for name, interrupt := range interrupted {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			must(t, os.CopyFS(folder, os.DirFS(data)))
			ids, err := filepath.Glob(filepath.Join(folder, "*", "index_metadata.pickle"))
			must(t, err)
			must(t, os.Chtimes(ids[0], time.Time{}, time.Now().Add(time.Minute))) // The server writes this file last.
			v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
			must(t, err)
			defer v.Close()
			starts, err := chromadb.Starts(t.Context(), v)
			must(t, err)
			before := state.State{
				Host: options().Host, KeepLog: true, Log: state.LogVectors, Record: versions.Record{Starts: starts},
				Prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact},
			}
			must(t, state.Write(folder, before))
			run := func(statement string) {
				err := v.Exec(t.Context(), statement)
				must(t, err)
			}
			run(`CREATE TABLE embeddings_queue_topic (a)`) // The SQL index cannot be created.
			if interrupt(v, before) == nil {
				t.Fatal("want an interruption")
			}
			run(`DROP TABLE embeddings_queue_topic`)
			if status, err := Prepare(t.Context(), folder, options()); err != nil || status.State != v1alpha1.VolumeIntact {
				t.Errorf("want intact data, got %+v, %v", status, err)
			}
			found, err := Inspect(t.Context(), v)
			must(t, err)
			if missing := found.Collections[0].MissingInLog; missing != 0 {
				t.Errorf("the log lacks %d records", missing)
			}
		})
	}
}
