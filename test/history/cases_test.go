package history

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const docs = place("default_tenant/default_database/docs")

// send records with new vectors to the collection docs.
func (h *history) send(s *served, verb string, first, count int) {
	_, collection, err := docs.open(h.t, s.client())
	must(h.t, err)
	random, records := rand.New(rand.NewPCG(uint64(first), 1)), client.Records{}
	for i := first; i < first+count; i++ {
		id, vector := fmt.Sprint("r", i), make([]float32, 8)
		for k := range vector {
			vector[k] = random.Float32()
		}
		records.IDs, records.Embeddings = append(records.IDs, id), append(records.Embeddings, vector)
		if _, exists := h.model[docs][id]; verb != "add" || !exists {
			h.model[docs][id] = vector
		}
		if verb == "delete" {
			records.Embeddings = nil
			delete(h.model[docs], id)
		}
	}
	must(h.t, s.client().Call(h.t.Context(), http.MethodPost, docs.path(collection.ID)+"/"+verb, records, nil))
}

// TestDataOfChroma0IsProtected before any release of 1.x has opened it: after its first server, a power failure loses nothing.
func TestDataOfChroma0IsProtected(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	files, err := filepath.Glob("testdata/*.tar.gz")
	must(t, err)
	archives := map[string]string{}
	for _, file := range files {
		archives[filepath.Base(file)] = file
	}
	for name, archive := range archives {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := adopt(t, archive)
			for range 2 { // The second start finds the agent's tables beside those of Chroma 0.x.
				if status := h.prepare(h.folder); !promises(status) {
					t.Fatalf("want protected data, got %+v", status)
				}
			}
			s := h.serveWithAgent(h.folder)
			(&writer{Rand: rand.New(rand.NewPCG(1, 1)), t: t, model: h.model, chroma: s.client()}).write()
			s.stop()
			for _, segment := range h.segments() {
				must(t, os.RemoveAll(filepath.Join(h.folder, segment)))
			}
			h.protected, h.damaged = true, true
			h.judge()
		})
	}
}

func TestIndexOfChroma0Stays(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		archive string
		added   int
	}{
		"PickleOfPython":    {"0.6.3-added", 1},
		"GapsWrittenByRust": {"0.6.3-readd", 1100},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := adopt(t, "testdata/"+tc.archive+".tar.gz")
			s := h.serve(h.folder)
			h.send(s, "add", 5000, tc.added)
			s.stop()
			if status := h.prepare(h.copyOf(h.folder)); status.State != v1alpha1.VolumeIntact {
				t.Errorf("want intact data, got %+v", status)
			}
			h.judge()
		})
	}
}

// TestIndexThatWasSetAsideComesBack: the agent of 8ec12a0e took the index of Chroma 0.6 for damaged, and clients went on writing.
func TestIndexThatWasSetAsideComesBack(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		archive string
		keepLog bool
	}{
		"PickleOfPython": {"0.6.3-added", true},
		"Gaps":           {"0.6.3-readd", true},
		// The updates are lost with the log, so the old vectors of these records must not come back.
		"LogDeleted": {"0.6.3-added", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := adopt(t, "testdata/"+tc.archive+".tar.gz")
			s := h.serve(h.folder)
			s.client()
			s.stop()
			index := filepath.Join(h.folder, h.segments()[docs])
			v, err := chromadb.Open(t.Context(), h.folder, sqlite.OpenStopped)
			must(t, err)
			must(t, errors.Join(chromadb.KeepLog(t.Context(), v, tc.keepLog), v.Close(), hnsw.SetAside(index)))
			h.send(s, "update", 0, 20)
			h.send(s, "upsert", 100, 20)
			h.send(s, "delete", 200, 20)
			if tc.keepLog {
				h.send(s, "add", 210, 20)
			}
			h.send(s, "add", 5000, 1100)
			s.stop()

			status := h.prepare(h.folder)
			s = h.serveWithAgent(h.folder)
			got, lost := s.view(docs, h.model[docs]), 0
			for id, want := range h.model[docs] {
				if got.vectors[id] == nil {
					lost++
				} else if !same(want, got.vectors[id]) {
					t.Fatalf("%s: want %v, got %v", id, want, got.vectors[id])
				}
			}
			if want := map[bool]int{true: 0, false: 20}[tc.keepLog]; lost != want || promises(status) != tc.keepLog {
				t.Errorf("want %d lost vectors, got %d, and the status %+v", want, lost, status)
			}
			if tc.keepLog && got.recall < 0.98 {
				t.Errorf("the recall is only %.2f", got.recall)
			}
		})
	}
}

// TestForgottenSpaceIsNoDamage: after a change of its settings, Chroma takes a cosine collection of 0.x for one with l2.
func TestForgottenSpaceIsNoDamage(t *testing.T) {
	t.Parallel()
	const cosine = place("default_tenant/default_database/col_cosine")
	h := adopt(t, "testdata/0.6.3-mixed.tar.gz")
	h.prepare(h.folder)
	s := h.serveWithAgent(h.folder)
	_, collection, err := cosine.open(t, s.client())
	must(t, err)
	must(t, s.client().Call(t.Context(), http.MethodPut, cosine.path(collection.ID), json.RawMessage(`{"new_configuration":{"hnsw":{"ef_search":200}}}`), nil))
	s.stop()
	if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIntact {
		t.Errorf("want intact data, got %+v", status)
	}
}

// addOnAxis creates a collection, and adds vectors with these first values in one request.
func (s *served) addOnAxis(name, space string, values ...float64) {
	collection, err := s.client().CreateCollection(s.t.Context(), client.Collection{
		Name: name, Configuration: fmt.Appendf(nil, `{"hnsw":{"space":%q,"sync_threshold":2}}`, space),
	})
	must(s.t, err)
	var ids, vectors []string
	for i, value := range values {
		ids = append(ids, fmt.Sprint(i))
		vectors = append(vectors, base64.StdEncoding.EncodeToString(hnsw.Encode([]float32{float32(value), 0})))
	}
	must(s.t, s.client().Call(s.t.Context(), http.MethodPost, docs.path(collection.ID)+"/add", map[string]any{"ids": ids, "embeddings": vectors}, nil))
}

func TestOddVectorsAreNoDamage(t *testing.T) {
	t.Parallel()
	h := &history{t: t, folder: t.TempDir(), version: "1.5.8", keepLog: true}
	h.prepare(h.folder)
	s := h.serveWithAgent(h.folder)
	for _, space := range []string{"l2", "cosine", "ip"} {
		s.addOnAxis("in-"+space, space, 1e-30, 1, math.NaN(), math.Inf(1), math.Inf(-1), 3e38, 1e-25, 1e-44, 0)
	}
	s.stop()
	if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIntact {
		t.Errorf("want intact data, got %+v", status)
	}
}

// TestZeroLengthIsDamageOnlyIfWrong: the server stores the length 0 for very short vectors, and the unused rest of the file can be zeros too.
func TestZeroLengthIsDamageOnlyIfWrong(t *testing.T) {
	t.Parallel()
	h := &history{t: t, folder: t.TempDir(), version: "1.5.9", keepLog: true}
	h.prepare(h.folder)
	s := h.serveWithAgent(h.folder)
	s.addOnAxis("short", "cosine", 1e-30, -1e-30)
	s.addOnAxis("lost", "cosine", 1, -1)
	s.stop()
	for _, segment := range h.segments() {
		must(t, os.WriteFile(filepath.Join(h.folder, segment, "length.bin"), make([]byte, 400), 0o600))
	}
	if status := h.prepare(h.folder); status.State != v1alpha1.VolumeIndexRebuilt || !slices.Equal(status.Collections, []string{"lost"}) {
		t.Errorf("want a new index only for the lost lengths, got %+v", status)
	}
}

// TestStrayLengthsKeepDirections: the server alone still finds the records of a cosine index whose length.bin has other bytes.
func TestStrayLengthsKeepDirections(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, stray := range map[string]float32{"Negative": -3, "Zero": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := &history{t: t, folder: t.TempDir(), version: "1.5.9", keepLog: true, damaged: true, model: model{docs: {}}}
			s := h.serve(h.folder)
			_, err := s.client().CreateCollection(t.Context(), client.Collection{
				Name: "docs", Configuration: []byte(`{"hnsw":{"space":"cosine","sync_threshold":40}}`),
			})
			must(t, err)
			h.send(s, "add", 0, 40)
			s.stop()
			lengths := hnsw.Encode(slices.Repeat([]float32{stray, 7}, 20))
			must(t, os.WriteFile(filepath.Join(h.folder, h.segments()[docs], "length.bin"), lengths, 0o600))
			h.judge()
		})
	}
}

// TestFirstAgentAcceptsEmptyRestoredCollection: it would miss the index if the restore had kept its position.
func TestFirstAgentAcceptsEmptyRestoredCollection(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	l, s := begin(t, "1.5.9", agentNow)
	send, records := l.create(docs, "l2", 2), l.upsertFirst(2)
	send(records)
	send(request{place: docs, verb: "delete", ids: records.ids})
	restored := backUp(t, l.folder).unpack(t)
	s.stop()
	l.prepare(restored)
	l.wantIntactForAgentOf(firstRelease, restored)
}
