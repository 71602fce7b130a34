package volume_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const (
	collectionsPath = defaultDatabases + "/default_database/collections"
	sparseSchema    = `{"defaults":{},"keys":{"words":{"sparse_vector":{"sparse_vector_index":{"enabled":true,"config":{}}}}}}`
)

// A shared volume is opened by both products in turn, with the agent.
type shared struct {
	t       *testing.T
	folder  string
	running *server.Server
	chroma  *client.Client
	boots   int
}

func newShared(t *testing.T) *shared {
	t.Helper()
	server.Require(t, server.VecturaDB)
	return &shared{t: t, folder: t.TempDir()}
}

func (s *shared) options(version string) prepare.Options {
	product := "chroma="
	if server.IsVecturaDB(version) {
		product = "vecturadb="
	}
	o := optionsFor(s.t, product+version)
	o.Overrides, o.Host.Boot = map[string]string{v1alpha1.AnnotationAllowProductChange: v1alpha1.AnnotationTrue}, strconv.Itoa(s.boots)
	return o
}

func (s *shared) stop() {
	if s.running != nil {
		must(s.t, s.running.Kill())
	}
}

// start a version after the last one, and return the status. The data must be protected.
func (s *shared) start(version string) v1alpha1.VolumeStatus {
	return s.startWith(version, s.options(version))
}

func (s *shared) startWith(version string, o prepare.Options) v1alpha1.VolumeStatus {
	s.t.Helper()
	s.stop()
	status, err := prepare.Run(s.t.Context(), s.folder, o)
	must(s.t, err)
	if !report.Protected(status.State) {
		s.t.Fatalf("before %s: want protected data, got %+v", version, status)
	}
	s.running = server.Start(s.t, server.Require(s.t, version), server.Options{Volume: s.folder})
	s.chroma = patientClient(s.running)
	must(s.t, keeper.Keep(s.t.Context(), s.folder))
	return status
}

func (s *shared) call(method, path string, body, answer any) {
	s.t.Helper()
	must(s.t, s.chroma.Call(s.t.Context(), method, collectionsPath+path, body, answer))
}

func (s *shared) id(name string) string {
	s.t.Helper()
	collection, err := s.chroma.Collection(s.t.Context(), name)
	must(s.t, err)
	return collection.ID
}

func (s *shared) create(name string, withSparseIndex bool) {
	s.t.Helper()
	body := map[string]any{"name": name}
	if withSparseIndex {
		body["schema"] = json.RawMessage(sparseSchema)
	}
	s.call(http.MethodPost, "", body, nil)
}

// write one record. Metadata is JSON.
func (s *shared) write(name, verb, id, metadata string) {
	s.t.Helper()
	s.call(http.MethodPost, "/"+s.id(name)+"/"+verb, map[string]any{
		"ids": []string{id}, "embeddings": [][]float32{{1, float32(len(id))}}, "metadatas": []json.RawMessage{json.RawMessage(metadata)},
	}, nil)
}

// metadata of all records, as JSON with sorted keys.
func (s *shared) metadata(name string) map[string]string {
	s.t.Helper()
	found, err := s.chroma.Get(s.t.Context(), s.id(name), client.Selection{Include: []string{"metadatas", "embeddings"}})
	must(s.t, err)
	all := map[string]string{}
	for i, id := range found.IDs {
		text, err := json.Marshal(found.Metadatas[i])
		must(s.t, err)
		all[id] = string(text)
	}
	return all
}

func (s *shared) want(name string, want map[string]string) {
	s.t.Helper()
	if diff := cmp.Diff(want, s.metadata(name)); diff != "" {
		s.t.Errorf("%s: -want, +got:\n%s", name, diff)
	}
}

// matches of a search for one dimension of the sparse vectors.
func (s *shared) matches(name string, dimension int) []string {
	s.t.Helper()
	var found struct{ IDs [][]string }
	s.call(http.MethodPost, "/"+s.id(name)+"/search", json.RawMessage(fmt.Sprintf(`{"searches":[{"rank":{"$knn":{"key":"words","limit":10,
		"query":{"#type":"sparse_vector","indices":[%d],"values":[1]}}},"limit":{"limit":10}}]}`, dimension)), &found)
	return found.IDs[0]
}

// words is metadata with a sparse vector, as the server returns it.
func words(dimension int, token string) string {
	return fmt.Sprintf(`{"words":{"#type":"sparse_vector","indices":[%d],"tokens":[%q],"values":[0.5]}}`, dimension, token)
}

func (s *shared) restore(at time.Time) *shared {
	s.t.Helper()
	folder, _, err := rewindCopy(s.t, s.folder, at)
	must(s.t, err)
	return &shared{t: s.t, folder: folder}
}

func TestNoRecordInheritsAcrossProducts(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for name, tc := range map[string]struct{ deletes, adds string }{
		"VecturaDB":           {server.VecturaDB, server.VecturaDB},
		"Chroma":              {testVersion, testVersion},
		"ChromaThenVecturaDB": {testVersion, server.VecturaDB},
		"VecturaDBThenChroma": {server.VecturaDB, testVersion},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShared(t)
			s.start(server.VecturaDB)
			for _, name := range []string{"new", "record", "collection"} {
				s.create(name, false)
			}
			for _, name := range []string{"record", "collection"} {
				s.write(name, "add", "list", `{"list":["secret"]}`)
				s.write(name, "add", "sparse", words(1, "secret"))
			}
			s.start(tc.deletes)
			s.call(http.MethodDelete, "/collection", nil, nil)
			must(t, s.chroma.Delete(t.Context(), s.id("record"), client.Selection{IDs: []string{"list", "sparse"}}))
			if tc.adds != tc.deletes {
				s.start(tc.adds)
			}
			want := map[string]string{}
			for _, id := range []string{"a", "b", "c", "d", "e"} {
				s.write("new", "add", id, `null`)
				want[id] = `null`
			}
			s.start(server.VecturaDB)
			s.want("new", want)
		})
	}
}

func TestChromaIsProtectedAfterVecturaDB(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(testVersion)
	s.start(server.VecturaDB)
	s.start(testVersion)
	s.create("documents", false)
	fill(t, s.chroma, "documents", 0)
	want := contentOf(t, s.chroma, "documents")
	s.stop()
	damages()["empty-files"](t, indexOf(t, s.folder), "")
	s.boots++
	erasing := s.options(testVersion)
	erasing.Erase.Request = "1"
	status := s.startWith(testVersion, erasing)
	copied := s.restore(endSecond())
	copied.start(testVersion)
	if diff := cmp.Diff([]any{v1alpha1.VolumeIndexRebuilt, v1alpha1.CompactErased, want, want},
		[]any{status.State, status.Compact.State, contentOf(t, s.chroma, "documents"), contentOf(t, copied.chroma, "documents")}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestVecturaDBGetsAllVectors(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	program := server.Require(t, server.VecturaDB)
	changes := damages()
	changes["backup"] = func(t *testing.T, index, _ string) {
		folder, archive := filepath.Dir(index), &bytes.Buffer{}
		must(t, snapshot.Export(t.Context(), folder, archive))
		must(t, errors.Join(os.RemoveAll(folder), os.Mkdir(folder, 0o700), snapshot.Import(folder, archive)))
	}
	changes["half-of-lengths"] = func(t *testing.T, index, _ string) {
		changeFile(t, filepath.Join(index, "length.bin"), func(text []byte) []byte { return text[:len(text)/2] })
	}
	for _, writer := range []string{testVersion, server.VecturaDB} {
		data, old, want := writeData(t, server.Require(t, writer), true, []string{"documents"})
		_, err := prepare.Run(t.Context(), data, (&shared{t: t}).options(writer))
		must(t, err)
		running := server.Start(t, server.Require(t, writer), server.Options{Volume: data})
		must(t, keeper.Keep(t.Context(), data)) // VecturaDB follows only a Chroma that has answered.
		server.StopClean(t, running)
		for name, change := range changes {
			t.Run(writer+"/"+name, func(t *testing.T) {
				t.Parallel()
				s := &shared{t: t, folder: copyOf(t, data), boots: 1}
				change(t, indexOf(t, s.folder), indexOf(t, old))
				status, err := prepare.Run(t.Context(), s.folder, s.options(server.VecturaDB))
				if err != nil || !report.Protected(status.State) {
					t.Fatalf("want protected data, got %+v: %v", status, err)
				}
				compareContent(t, program, s.folder, want)
			})
		}
	}
}

// TestVecturaDBLoadsCollectionWithoutIndex: the index of a backup is not built if it would have no records.
func TestVecturaDBLoadsCollectionWithoutIndex(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(server.VecturaDB)
	s.create("documents", false)
	fill(t, s.chroma, "documents", 0)
	must(t, s.chroma.Delete(t.Context(), s.id("documents"), client.Selection{IDs: slices.Collect(maps.Keys(contentOf(t, s.chroma, "documents")))}))
	copied := s.restore(endSecond())
	copied.start(server.VecturaDB)
	copied.want("documents", map[string]string{})
	fill(t, copied.chroma, "documents", 0)
}

func TestChromaStartsAfterUnappliedSparseWrites(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(server.VecturaDB)
	s.create("docs", true)
	s.create("other", false)
	s.write("docs", "add", "changed", `{"kept":1,"removed":2}`)
	s.write("docs", "add", "deleted", words(1, "old"))
	topic := (&chromadb.Collection{ID: s.id("docs")}).Topic()
	s.stop()
	// A server that is killed between its two transactions leaves these entries.
	execute(t, s.folder, fmt.Sprintf(`INSERT INTO embeddings_queue (topic, id, operation, vector, encoding, metadata) VALUES
		('%[1]s', 'added', 0, x'0000803f0000803f', 'FLOAT32', '%[2]s'), ('%[1]s', 'added', 0, x'0000803f0000803f', 'FLOAT32', '{"ignored":1}'),
		('%[1]s', 'changed', 1, NULL, 'FLOAT32', '{"removed":null}'), ('%[1]s', 'deleted', 3, NULL, 'FLOAT32', '{}'),
		('%[1]s', 'missing', 1, NULL, 'FLOAT32', '%[2]s')`,
		topic, words(7, "new")))
	if status := s.start(testVersion); !strings.Contains(status.Message, `finished the last writes to "docs"`) {
		t.Errorf("want a message about the writes, got %+v", status)
	}
	s.want("docs", map[string]string{"added": `null`, "changed": `{"kept":1}`})
	s.write("other", "add", "a", `null`)
	s.start(server.VecturaDB)
	s.want("docs", map[string]string{"added": words(7, "new"), "changed": `{"kept":1}`})
	if diff := cmp.Diff([]string{"added"}, s.matches("docs", 7)); diff != "" {
		t.Errorf("the search: -want, +got:\n%s", diff)
	}
}

func TestSparseVectorsThatChromaOverwritesStayGone(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(server.VecturaDB)
	s.create("docs", false)
	for _, id := range []string{"text", "list", "removed", "untouched", "other key"} {
		s.write("docs", "add", id, words(1, id))
	}
	s.start(testVersion)
	for id, metadata := range map[string]string{"text": `{"words":"a"}`, "list": `{"words":["a"]}`, "removed": `{"words":null}`, "other key": `{"a":1}`} {
		s.write("docs", "update", id, metadata)
	}
	s.start(server.VecturaDB)
	s.want("docs", map[string]string{
		"text": `{"words":"a"}`, "list": `{"words":["a"]}`, "removed": `null`, "untouched": words(1, "untouched"),
		"other key": `{"a":1,` + words(1, "other key")[1:],
	})
}

func TestLogOfVecturaDBIsBounded(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(testVersion)
	s.create("docs", false)
	s.start(server.VecturaDB)
	records := client.Records{}
	for i := range 500 {
		records.IDs, records.Embeddings = append(records.IDs, strconv.Itoa(i)), append(records.Embeddings, []float32{float32(i), 1})
	}
	for range 8 {
		must(t, s.chroma.Upsert(t.Context(), s.id("docs"), records))
	}
	k := keeper.Keeper{Folder: s.folder}
	for wait := time.Duration(0); wait == 0; {
		var err error
		wait, err = k.Keep(t.Context())
		must(t, err)
	}
	must(t, k.Close())
	found, err := keeper.Describe(t.Context(), s.folder)
	must(t, err)
	// The newest entry of a collection is never merged.
	if diff := cmp.Diff([]any{[]string{"501"}, int64(500), true, ""},
		[]any{texts(t, s.folder, `SELECT count(*) FROM embeddings_queue`), found.Records, found.LogKept, found.NotCompacted}); diff != "" {
		t.Errorf("entries, records, kept, not compacted: -want, +got:\n%s", diff)
	}
}

func TestRestoreHasSparseVectorsAndForks(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(server.VecturaDB)
	s.create("docs", true)
	fork := func(name string) {
		s.call(http.MethodPost, "/"+s.id("docs")+"/fork", map[string]string{"new_name": name}, nil)
	}
	want := map[string]string{"changed": words(1, "a"), "deleted": words(2, "b"), "float": `{"f":0.9762551055929201}`}
	for id, metadata := range want {
		s.write("docs", "add", id, metadata)
	}
	fork("deleted-later")
	at := endSecond()
	s.write("docs", "update", "changed", words(3, "c"))
	s.write("docs", "add", "added", words(1, "d"))
	must(t, s.chroma.Delete(t.Context(), s.id("docs"), client.Selection{IDs: []string{"deleted", "float"}}))
	fork("later")
	fork("passing")
	s.call(http.MethodDelete, "/passing", nil, nil)
	s.call(http.MethodDelete, "/deleted-later", nil, nil)
	endSecond()
	copied := s.restore(at)
	copied.start(server.VecturaDB)
	copied.want("docs", want)
	copied.want("deleted-later", want)
	var forks struct{ Count int }
	copied.call(http.MethodGet, "/"+copied.id("docs")+"/fork_count", nil, &forks)
	if diff := cmp.Diff([]any{1, "changed", "deleted"}, []any{forks.Count, copied.matches("docs", 1)[0], copied.matches("deleted-later", 2)[0]}); diff != "" {
		t.Errorf("forks, and best matches: -want, +got:\n%s", diff)
	}
}

// TestPurgedLogGetsSparseVectors: the agent adopts a volume whose log VecturaDB has deleted.
func TestPurgedLogGetsSparseVectors(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.running = server.Start(t, server.Require(t, server.VecturaDB), server.Options{Volume: s.folder})
	s.chroma = patientClient(s.running)
	s.create("docs", true)
	s.call(http.MethodPost, "/"+s.id("docs")+"/add", map[string]any{
		"ids": []string{"first"}, "embeddings": [][]float32{make([]float32, 16)}, "metadatas": []json.RawMessage{json.RawMessage(words(1, "a"))},
	}, nil)
	fill(t, s.chroma, "docs", 0)
	want := s.metadata("docs")
	s.start(server.VecturaDB)
	endSecond()
	at := endSecond()
	s.call(http.MethodDelete, "/docs", nil, nil)
	endSecond()
	copied := s.restore(at)
	copied.start(server.VecturaDB)
	copied.want("docs", want)
}

func TestErasureRemovesSparseVectors(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for _, version := range []string{server.VecturaDB, testVersion} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			s := newShared(t)
			s.start(server.VecturaDB)
			s.create("docs", false)
			for _, id := range []string{"deleted", "overwritten", "removed"} {
				s.write("docs", "add", id, words(4242, "top-secret"))
			}
			s.call(http.MethodPost, "/"+s.id("docs")+"/fork", map[string]string{"new_name": "fork"}, nil)
			s.write("docs", "add", "kept", words(1, "public"))
			s.start(version)
			s.call(http.MethodDelete, "/fork", nil, nil)
			s.write("docs", "update", "overwritten", `{"words":1}`)
			s.write("docs", "update", "removed", `{"words":null}`)
			must(t, s.chroma.Delete(t.Context(), s.id("docs"), client.Selection{IDs: []string{"deleted"}}))
			erasing := s.options(version)
			erasing.Erase.Request = "1"
			status := s.startWith(version, erasing)
			file, err := os.ReadFile(filepath.Join(s.folder, "chroma.sqlite3"))
			must(t, err)
			if diff := cmp.Diff([]any{v1alpha1.CompactErased, false, []string{"1"}},
				[]any{status.Compact.State, bytes.Contains(file, []byte("top-secret")), texts(t, s.folder, `SELECT dim FROM embedding_metadata_sparse_term`)}); diff != "" {
				t.Errorf("result, secret in the file, dimensions: -want, +got:\n%s", diff)
			}
			s.start(server.VecturaDB)
			s.want("docs", map[string]string{"kept": words(1, "public"), "overwritten": `{"words":1}`, "removed": `null`})
		})
	}
}

func TestVecturaDBRecoversFromBadEntry(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	s := newShared(t)
	s.start(server.VecturaDB)
	s.create("docs", false)
	s.write("docs", "add", "a", `{"a":1}`)
	bad := client.Records{IDs: []string{"a"}, Metadatas: []map[string]any{{chromadb.KeyDocument: 7}}}
	if s.chroma.Update(t.Context(), s.id("docs"), bad) == nil {
		t.Fatal("want the server to fail the write")
	}
	if lags, err := keeper.Lagging(t.Context(), s.folder); err != nil || len(lags) != 1 {
		t.Fatalf("want one collection that lags, got %v: %v", lags, err)
	}
	s.start(server.VecturaDB)
	s.write("docs", "add", "b", `null`)
	s.want("docs", map[string]string{"a": `{"a":1}`, "b": `null`})
}

func TestUnknownFormatReleasesLog(t *testing.T) {
	t.Parallel()
	n, _ := afterNights(t, 1)
	s := &shared{t: t, folder: n.folder}
	_, err := prepare.Run(t.Context(), s.folder, s.options("1.0.0-preview.9"))
	must(t, err)
	migrate(t, s.folder, "metadb", `ALTER TABLE embeddings ADD COLUMN other BLOB`)
	kept := func(answers bool) []any {
		keepWhile(t, s.folder, answers)
		found, err := state.Read(s.folder)
		must(t, err)
		return []any{chromadb.NeverPurges(texts(t, s.folder, `SELECT config_json_str FROM embeddings_queue_config`)[0]), found.Log.HasVectors()}
	}
	if diff := cmp.Diff([][]any{{true, true}, {false, false}}, [][]any{kept(false), kept(true)}); diff != "" {
		t.Errorf("kept and vouched for, during the migration and after it: -want, +got:\n%s", diff)
	}
}
