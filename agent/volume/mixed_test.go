package volume_test

import (
	"bytes"
	"database/sql"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const fileHeader, fileIDs = "header.bin", "index_metadata.pickle"

// A mixUp changes some files of an index.
type mixUp struct {
	files []string
	// from is the collection whose files take their place, or fromPast. Empty: the function changes each file.
	from   string
	change func([]byte) []byte
	// unwritten indexes have fewer writes than their threshold.
	unwritten bool
}

// The sources of files. All have the same IDs.
const fromPast, fromEarlier, fromLater, fromWider = "past", "earlier", "later", "wider"

func mixUps() map[string]mixUp {
	field := func(offset int, value uint64) mixUp {
		return mixUp{files: []string{fileHeader}, change: func(text []byte) []byte {
			binary.LittleEndian.PutUint64(text[offset:], value)
			return text
		}}
	}
	all := map[string]mixUp{
		"capacity": field(12, 2048), "neighbors": field(76, 3), "level-factor": field(84, 0), "ef-construction": field(92, 0),
		"unpaired": {files: []string{fileIDs}, change: func(text []byte) []byte {
			text[bytes.LastIndex(text, []byte("id-"))] = 'x'
			return text
		}},
	}
	files := []string{fileHeader, "data_level0.bin", "length.bin", "link_lists.bin", fileIDs}
	for _, from := range []string{fromPast, fromEarlier, fromLater, fromWider} {
		all[from+"-all"] = mixUp{files: files, from: from}
		for _, file := range files {
			all[from+"-"+file] = mixUp{files: []string{file}, from: from}
		}
	}
	for _, file := range files {
		all["longer-"+file] = mixUp{files: []string{file}, change: func(text []byte) []byte { return append(text, "more"...) }}
		all["unwritten-foreign-"+file] = mixUp{files: []string{file}, from: fromLater, unwritten: true}
	}
	all["unwritten-empty"] = mixUp{files: files[:4], change: func([]byte) []byte { return nil }, unwritten: true}
	return all
}

// TestVecturaDBServesMixedUpIndexes: between the two writes of each index, only the vectors change, so all counts and sizes still fit.
func TestVecturaDBServesMixedUpIndexes(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for _, writer := range []string{server.VecturaDB, testVersion} {
		t.Run(writer, func(t *testing.T) {
			t.Parallel()
			s := newShared(t)
			want := s.mixUp(writer, mixUps())
			s.boots++
			s.start(server.VecturaDB)
			s.wantVectors(want)
			s.boots++
			if diff := cmp.Diff(v1alpha1.VolumeIntact, s.start(server.VecturaDB).State); diff != "" {
				t.Errorf("at the next start: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestQuickCheckFindsMixedUpIndexes has a volume for each case, because one finding causes the full check of all collections.
func TestQuickCheckFindsMixedUpIndexes(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for _, name := range []string{"past-" + fileIDs, "later-" + fileIDs, "unwritten-empty"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShared(t)
			want := s.mixUp(server.VecturaDB, map[string]mixUp{name: mixUps()[name]})
			s.start(server.VecturaDB)
			s.wantVectors(want)
		})
	}
}

// TestForeignIndexFeedsNoLog: the files of another collection have the same IDs, and the log cannot show that their vectors are wrong.
func TestForeignIndexFeedsNoLog(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	s := newShared(t)
	s.mixUp(server.VecturaDB, map[string]mixUp{"mixed": mixUps()["earlier-all"]})
	const entries = ` FROM embeddings_queue WHERE id = 'id-5' AND substr(topic, -36) = (SELECT id FROM collections WHERE name = 'mixed')`
	db, err := sql.Open("sqlite", filepath.Join(s.folder, "chroma.sqlite3"))
	must(t, err)
	_, err = db.ExecContext(t.Context(), `DELETE`+entries)
	must(t, errors.Join(err, db.Close()))
	for range 2 {
		status, err := prepare.Run(t.Context(), s.folder, s.options(server.VecturaDB))
		must(t, err)
		if logged := texts(t, s.folder, `SELECT id`+entries); status.State != v1alpha1.VolumeIndexDamaged || len(logged) > 0 {
			t.Fatalf("want a damaged index and no new entry, got %+v and %v", status, logged)
		}
	}
	if kept, _ := filepath.Glob(filepath.Join(s.folder, "*.foreign-*", fileIDs)); len(kept) != 1 {
		t.Errorf("want the files of the foreign index, got %v", kept)
	}
	s.running = server.Start(t, server.Require(t, server.VecturaDB), server.Options{Volume: s.folder})
	s.chroma = patientClient(s.running)
	found, err := s.chroma.Get(t.Context(), s.id("mixed"), client.Selection{Include: []string{"documents"}})
	must(t, err)
	if len(found.IDs) != 10 {
		t.Errorf("want all 10 records, got %v", found.IDs)
	}
}

type vectorsByID map[string][]float32

// mixUp writes a collection for each case, stops the server, changes the files, and returns the vectors of each collection.
func (s *shared) mixUp(writer string, cases map[string]mixUp) map[string]vectorsByID {
	s.start(writer)
	names, want := []string{fromEarlier, fromWider, fromLater}, map[string]vectorsByID{}
	for name := range cases {
		names = slices.Insert(names, 1, name)
	}
	for i, name := range names {
		threshold := 5
		if cases[name].unwritten {
			threshold = 1000
		}
		body := fmt.Sprintf(`{"name":%q,"configuration":{"hnsw":{"space":"cosine","sync_threshold":%d}}}`, name, threshold)
		s.call(http.MethodPost, "", json.RawMessage(body), nil)
		want[name] = vectorsByID{}
		s.upsertInto(want[name], name, 10, -i)
	}
	s.stop()
	past := copyOf(s.t, s.folder)
	s.start(writer)
	for i, name := range names {
		s.upsertInto(want[name], name, 10, i+1)
		s.upsertInto(want[name], name, 1, i+100) // Only the log has this write.
	}
	s.stop()
	index := func(folder, name string) string {
		return filepath.Join(folder, texts(s.t, s.folder, `SELECT s.id FROM segments s JOIN collections c ON c.id = s.collection
			WHERE scope = 'VECTOR' AND name = '`+name+`'`)[0])
	}
	for name, tc := range cases {
		target := index(s.folder, name)
		source := target
		if tc.from == fromPast {
			source = index(past, name)
		} else if tc.from != "" {
			source = index(s.folder, tc.from)
		}
		for _, file := range tc.files {
			text, err := os.ReadFile(filepath.Join(source, file))
			if must(s.t, err); tc.change != nil {
				text = tc.change(text)
			}
			must(s.t, os.WriteFile(filepath.Join(target, file), text, 0o600))
		}
	}
	return want
}

// upsertInto a collection, and into its wanted vectors.
func (s *shared) upsertInto(want vectorsByID, name string, count, revision int) {
	records := client.Records{}
	for i := range count {
		id, vector := fmt.Sprint("id-", i), []float32{float32(i + 1), float32(revision)}
		if name == fromWider {
			vector = append(vector, 1)
		}
		records.IDs, records.Embeddings, want[id] = append(records.IDs, id), append(records.Embeddings, vector), vector
	}
	must(s.t, s.chroma.Upsert(s.t.Context(), s.id(name), records))
}

func (s *shared) wantVectors(want map[string]vectorsByID) {
	s.t.Helper()
	for name, vectors := range want {
		found, err := s.chroma.Get(s.t.Context(), s.id(name), client.Selection{Include: []string{"embeddings"}})
		got := vectorsByID{}
		for i, id := range found.IDs {
			got[id] = found.Embeddings[i]
		}
		if diff := cmp.Diff(vectors, got, cmpopts.EquateApprox(1e-5, 0)); diff != "" {
			s.t.Errorf("%s (error: %v): -want, +got:\n%s", name, err, diff)
		}
	}
}
