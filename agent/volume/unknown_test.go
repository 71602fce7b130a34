package volume_test

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func TestUnknownDataIsLeftAlone(t *testing.T) {
	cases := map[string]struct {
		last   map[string]int
		wanted string
	}{
		"FormatOfVecturaDB":  {map[string]int{"sysdb": 20, "metadb": 9, "embeddings_queue": 2}, "vecturadb=1.0.0-preview.9"},
		"FutureFormat":       {map[string]int{"sysdb": 11, "metadb": 6, "embeddings_queue": 2}, "chroma=1.5.9"},
		"FutureFolder":       {map[string]int{"sysdb": 10, "metadb": 6, "embeddings_queue": 2, "vectordb": 1}, "chroma=1.9.0"},
		"NumbersOfVecturaDB": {map[string]int{"sysdb": 12, "metadb": 8, "embeddings_queue": 2}, "chroma=1.9.0"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			folder := makeVolume(t, tc.last, `CREATE TABLE acquire_write (id INTEGER PRIMARY KEY)`, `INSERT INTO acquire_write VALUES (1)`,
				`CREATE TABLE collections (id TEXT PRIMARY KEY)`)
			before := listing(t, folder)
			status, err := prepare.Run(t.Context(), folder, optionsFor(t, tc.wanted))
			if err != nil || status.State != v1alpha1.VolumeNotChecked || status.Message == "" {
				t.Errorf("want a message, got %+v: %v", status, err)
			}
			keepWhile(t, folder, false)
			after := listing(t, folder)
			delete(after, state.File)
			if diff := cmp.Diff(before, after); diff != "" {
				t.Errorf("the volume has changed: -before, +after:\n%s", diff)
			}
		})
	}
}

func optionsFor(t *testing.T, wanted string) prepare.Options {
	t.Helper()
	options := options()
	options.Wanted = compatibility.Version{}
	must(t, options.Wanted.UnmarshalText([]byte(wanted)))
	return options
}

// indexOf the only collection of a volume.
func indexOf(t *testing.T, folder string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(folder, repair.UUID))
	if err != nil || len(found) != 1 {
		t.Fatalf("want one index, got %v: %v", found, err)
	}
	return found[0]
}

func execute(t *testing.T, folder, statement string) {
	t.Helper()
	v, err := chromadb.OpenAny(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	err = v.Exec(t.Context(), statement)
	must(t, err)
	must(t, v.Close())
}

func changeFile(t *testing.T, path string, change func([]byte) []byte) {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, change(text), 0o600))
}

func laterHeader(t *testing.T, index string) {
	t.Helper()
	changeFile(t, filepath.Join(index, "header.bin"), func(text []byte) []byte { return append([]byte{2}, text[1:]...) })
}

func TestUnknownIndexIsLeftAlone(t *testing.T) {
	program := server.Require(t, testVersion)
	cases := map[string]func(t *testing.T, index string){
		"LaterHeader": laterHeader,
		"OtherPickle": func(t *testing.T, index string) {
			must(t, os.WriteFile(filepath.Join(index, "index_metadata.pickle"), []byte("\x80\x03]K\x01a."), 0o600))
		},
		"OtherFiles": func(t *testing.T, index string) {
			must(t, os.Rename(filepath.Join(index, "index_metadata.pickle"), filepath.Join(index, "ids.bin")))
		},
	}
	for name, change := range cases {
		t.Run(name, func(t *testing.T) {
			folder, _ := documents(t, program, true)
			index := indexOf(t, folder)
			change(t, index)
			before := listing(t, index)
			status, err := prepare.Run(t.Context(), folder, options())
			if err != nil || status.State != v1alpha1.VolumeNotChecked || !cmp.Equal([]string{"documents"}, status.Collections) {
				t.Errorf("want one collection that is not checked, got %+v: %v", status, err)
			}
			if !cmp.Equal(before, listing(t, index)) {
				t.Error("the index has changed")
			}
		})
	}
}

// TestFilesDecideProtection runs a known server as the next patch release, and then changes its files as a later release could.
func TestFilesDecideProtection(t *testing.T) {
	t.Parallel()
	folder, occupy := smallVolume(t)
	options, program := optionsFor(t, "chroma=1.5.10"), server.Require(t, testVersion)
	want := func(when string, state v1alpha1.VolumeState, changed, kept bool) {
		t.Helper()
		keepWhile(t, folder, false)
		message, gotChanged := keeper.Changed(folder)
		status := v1alpha1.VolumeStatus{}
		must(t, json.Unmarshal(message, &status))
		v, err := chromadb.OpenAny(t.Context(), folder, sqlite.OpenStopped)
		must(t, err)
		defer v.Close()
		gotKept, err := chromadb.KeepsLog(t.Context(), v)
		if err != nil || status.State != state || gotChanged != changed || gotKept != kept {
			t.Fatalf("%s: want %s, changed %t, log kept %t, got %s, %t, %t: %v", when, state, changed, kept, message, gotChanged, gotKept, err)
		}
	}
	_, err := prepare.Run(t.Context(), folder, options)
	must(t, err)
	running := server.Start(t, program, server.Options{Volume: folder})
	want("after the first start", v1alpha1.VolumeEmpty, true, true)
	chroma := client.New(running.URL)
	createScaled(t, chroma, "documents", "l2")
	fill(t, chroma, "documents", 0)
	content := map[string]content{"documents": contentOf(t, chroma, "documents")}
	must(t, snapshot.Export(t.Context(), folder, io.Discard))
	server.StopClean(t, running)

	index := indexOf(t, folder)
	must(t, os.Truncate(filepath.Join(index, "header.bin"), 0))
	_, err = prepare.Run(t.Context(), folder, options)
	must(t, err)
	want("after a power failure", v1alpha1.VolumeIndexRebuilt, false, true)

	_, err = prepare.Run(t.Context(), folder, optionsFor(t, "chroma=1.5.11"))
	must(t, err)
	want("before another release starts", v1alpha1.VolumeNotChecked, false, true)
	compareContent(t, program, folder, content)
	want("while it migrates", v1alpha1.VolumeNotChecked, false, true)
	keepWhile(t, folder, true)
	want("after it has started", v1alpha1.VolumeIntact, true, true)
	changeFile(t, filepath.Join(index, "index_metadata.pickle"), bytes.ToUpper)
	want("with another format of the IDs", v1alpha1.VolumeNotChecked, true, true)
	must(t, os.Remove(filepath.Join(index, "index_metadata.pickle")))
	laterHeader(t, index)
	want("with another format of the index", v1alpha1.VolumeNotChecked, true, true)
	execute(t, folder, `INSERT INTO migrations VALUES ('sysdb', 11, '', '', '')`)
	occupy()
	want("with another migration, and almost full", v1alpha1.VolumeNotChecked, true, false)
}
