package volume_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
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

// configure a new collection with one record.
func (s *shared) configure(name, setting string, value float64) {
	s.t.Helper()
	s.call(http.MethodPost, "", map[string]any{"name": name, "configuration": map[string]any{"hnsw": map[string]any{setting: value}}}, nil)
	s.write(name, "add", "a", `{"n":1}`)
}

func (s *shared) outside() []compatibility.Setting {
	s.t.Helper()
	found, err := keeper.Describe(s.t.Context(), s.folder)
	must(s.t, err)
	return found.Settings.Outside
}

// sums of the database and the agent's file.
func (s *shared) sums() (all [][sha256.Size]byte) {
	s.t.Helper()
	for _, name := range []string{sqlite.Database, state.File} {
		content, err := os.ReadFile(filepath.Join(s.folder, name))
		must(s.t, err)
		all = append(all, sha256.Sum256(content))
	}
	return all
}

// TestLimitsAreThoseOfTheServer tries each border from both sides, where Chroma stores it with and without a schema.
func TestLimitsAreThoseOfTheServer(t *testing.T) {
	skip.Below(t, level.All)
	values := map[string][]float64{
		"batch_size": {1, 2, 1e6}, "ef_construction": {0, 1, 4096, 4097}, "ef_search": {0, 1, 4096, 4097},
		"max_neighbors": {1, 2, 128, 129}, "resize_factor": {0.5, 1, 10, 10.5}, "sync_threshold": {1, 2, 4096, 4097},
	}
	for _, version := range []string{"1.1.1", "1.5.9"} {
		t.Run(version, func(t *testing.T) {
			s := newShared(t)
			s.start(version)
			ids := map[string]string{}
			create := func(name, field string, value any) {
				var created client.Collection
				s.call(http.MethodPost, "", map[string]any{"name": name, field: value}, &created)
				ids[name] = created.ID
			}
			for setting, all := range values {
				for _, value := range all {
					create(fmt.Sprintf("%s-%.1f", setting, value), "configuration", map[string]any{"hnsw": map[string]any{setting: value}})
				}
			}
			create("metadata", "metadata", map[string]any{"hnsw:search_ef": 5000})
			create("segment", "metadata", nil)
			create("later-metadata", "metadata", nil)
			s.call(http.MethodPut, "/"+ids["later-metadata"], json.RawMessage(`{"new_metadata":{"hnsw:search_ef":5000}}`), nil)
			s.stop()
			execute(t, s.folder, `INSERT INTO segment_metadata (segment_id, key, int_value)
				SELECT id, 'hnsw:M', 200 FROM segments WHERE scope = 'VECTOR' AND collection = '`+ids["segment"]+`'`)
			var refused, failing []string
			for _, setting := range s.outside() {
				refused = append(refused, setting.Collection)
			}
			s.running = server.Start(t, server.Require(t, server.VecturaDB), server.Options{Volume: s.folder})
			for name, id := range ids {
				query := json.RawMessage(`{"query_embeddings":[[1,2]],"n_results":1}`)
				vectura := client.New(s.running.URL)
				added := vectura.Call(t.Context(), http.MethodPost, collectionsPath+"/"+id+"/add", json.RawMessage(`{"ids":["a"],"embeddings":[[1,2]]}`), nil)
				if added != nil || vectura.Call(t.Context(), http.MethodPost, collectionsPath+"/"+id+"/query", query, nil) != nil {
					failing = append(failing, name)
				}
			}
			if diff := cmp.Diff(slices.Sorted(slices.Values(failing)), refused); diff != "" || len(failing) < 12 {
				t.Errorf("of %d collections, -fail with the server, +are refused:\n%s", len(failing), diff)
			}
		})
	}
}

func TestSettingsOutsideLimitsAreRefusedUntilFixed(t *testing.T) {
	skip.Below(t, level.All)
	s := newShared(t)
	s.start("1.5.9")
	s.configure("large", "sync_threshold", 10000)
	s.configure("dense", "max_neighbors", 200)
	s.configure("careful", "ef_construction", 5000)
	s.start("1.5.9")
	server.StopClean(t, s.running)
	execute(t, s.folder, `PRAGMA wal_checkpoint(TRUNCATE)`) // Any connection moves the journal into the database.
	before := s.sums()
	got, err := prepare.Run(t.Context(), s.folder, s.options(server.VecturaDB))
	must(t, err)
	want := v1alpha1.VolumeStatus{
		State: v1alpha1.VolumeRefused, Collections: []string{"careful", "dense", "large"},
		Versions: map[v1alpha1.Product]string{v1alpha1.ProductChroma: "1.5.9"}, LastProduct: v1alpha1.ProductChroma, LastVersion: "1.5.9",
		Message: "Collection careful has ef_construction 5000: copy its records into a new collection with a value from 1 to 4096, and delete the old one. " +
			"Collection dense has max_neighbors 200: set it to a value from 2 to 128 in the collection's configuration. " +
			"Collection large has sync_threshold 10000: set it to a value from 2 to 4096 in the collection's configuration.",
	}
	if diff := cmp.Diff(want, got) + cmp.Diff(before, s.sums()); diff != "" {
		t.Errorf("the status and the files: -want, +got:\n%s", diff)
	}

	s.start("1.5.9")
	s.call(http.MethodPut, "/"+s.id("large"), json.RawMessage(`{"new_configuration":{"hnsw":{"sync_threshold":1000}}}`), nil)
	s.call(http.MethodPut, "/"+s.id("dense"), json.RawMessage(`{"new_configuration":{"hnsw":{"max_neighbors":128}}}`), nil)
	s.configure("copy", "ef_construction", 4096)
	s.call(http.MethodDelete, "/careful", nil, nil)
	s.start(server.VecturaDB)
	for _, name := range []string{"large", "dense", "copy"} {
		s.want(name, map[string]string{"a": `{"n":1}`})
	}
}

func TestUnreadableSettingsAreRefused(t *testing.T) {
	skip.Below(t, level.All)
	s := newShared(t)
	s.start(testVersion)
	s.configure("large", "sync_threshold", 10000)
	s.stop()
	execute(t, s.folder, `ALTER TABLE segment_metadata RENAME TO moved`)
	got, err := prepare.Run(t.Context(), s.folder, s.options(server.VecturaDB))
	must(t, err)
	if diff := cmp.Diff([]any{v1alpha1.VolumeRefused, []string{"…"}, true},
		[]any{got.State, got.Collections, strings.Contains(got.Message, "segment_metadata")}); diff != "" {
		t.Errorf("state, collections and cause in %q: -want, +got:\n%s", got.Message, diff)
	}
}

// TestLimitsDoNotStopServerThatRan without the agent, or with an older one.
func TestLimitsDoNotStopServerThatRan(t *testing.T) {
	skip.Below(t, level.All)
	s := newShared(t)
	s.start("1.5.9")
	s.configure("large", "sync_threshold", 10000)
	s.start("1.5.9")
	s.stop()
	s.running = server.Start(t, server.Require(t, server.VecturaDB), server.Options{Volume: s.folder})
	o := s.options(server.VecturaDB)
	o.Last, o.Known = o.Wanted, []compatibility.Version{o.Wanted}
	s.startWith(server.VecturaDB, o)
	s.start(server.VecturaDB)
}

func TestTotalsHideNamesOfSettings(t *testing.T) {
	all := report.Volume{Settings: &report.Settings{Outside: []compatibility.Setting{{Collection: "secret", Name: "ef_search"}}}}
	got := []compatibility.Setting{all.Totals().Settings.Outside[0], all.Settings.Outside[0]}
	if diff := cmp.Diff([]compatibility.Setting{{Name: "ef_search"}, {Collection: "secret", Name: "ef_search"}}, got); diff != "" {
		t.Errorf("the totals and the original: -want, +got:\n%s", diff)
	}
}

func TestUnknownFormatHasNoFigures(t *testing.T) {
	found, err := keeper.Describe(t.Context(), makeVolume(t, map[string]int{"sysdb": 20, "metadb": 9, "embeddings_queue": 2}, `CREATE TABLE collections (id)`))
	must(t, err)
	text, err := json.Marshal(found)
	must(t, err)
	for field, want := range map[string]bool{
		"size": true, "free": true, "contentUnknown": true, "collections": false, "records": false, "vectorSize": false, "logSize": false, "logKept": false,
	} {
		if strings.Contains(string(text), `"`+field+`":`) != want {
			t.Errorf("want %s: %t, got %s", field, want, text)
		}
	}
}
