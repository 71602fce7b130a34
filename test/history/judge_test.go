package history

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// recallMargin is how far the recall of an index that the agent has built may be below that of Chroma alone.
const recallMargin = 0.02

// judge the folder. Both the agent and the server insert records in several threads, so the recall of a small collection varies by chance.
// If it is too low, the mean of five trials decides.
func (h *history) judge() {
	const trials = 5
	falls := h.trial()
	if !slices.ContainsFunc(slices.Collect(maps.Values(falls)), func(fall float64) bool { return fall > recallMargin }) {
		return
	}
	for range trials - 1 {
		for what, fall := range h.trial() {
			falls[what] += fall
		}
	}
	for what, sum := range falls {
		if sum/trials > recallMargin {
			h.t.Errorf("%s: the recall falls by %.3f", what, sum/trials)
		}
	}
}

// A reference is the view that a later server must reach. With an excuse, its recall counts as 0, or its vectors as missing.
type reference struct {
	view

	recallExcuse, vectorsExcuse excuse
}

// trial compares what the server returns after the agent, and after a backup and a restore, with what it returns alone. It returns by how much
// the recall of each collection falls.
func (h history) trial() map[string]float64 {
	t := h.t
	h.folder, h.falls = h.copyOf(h.folder), map[string]float64{}
	s := h.serve(h.copyOf(h.folder))
	alone := map[place]reference{}
	for _, p := range slices.Sorted(maps.Keys(h.model)) {
		v := s.view(p, h.model[p])
		if h.damaged { // A damaged index can end the server after its last answer, when the next collection is read.
			s.stop()
		}
		want := reference{view: v}
		if v.guesses(h.model[p]) {
			want.recallExcuse = excuseGuessedNeighbours
		}
		alone[p] = want
	}
	s.stop()

	before := h.graphs(h.folder)
	status := h.prepare(h.folder)
	if h.protected && !promises(status) {
		t.Errorf("the agent has promised to lose nothing, got %+v", status)
	}
	if again := h.prepare(h.folder); again.State == v1alpha1.VolumeIndexRebuilt || promises(status) != promises(again) && status.Message == "" {
		t.Errorf("want nothing new at the next start, got %+v after %+v", again, status)
	}
	built := h.graphs(h.folder)
	s = h.serveWithAgent(h.folder)
	after := s.views(h.model)
	s.wantSparse("after the agent", h.written)
	copied := &bytes.Buffer{}
	must(t, snapshot.Export(t.Context(), h.folder, copied))
	s.stop()
	h.compare("after the agent", alone, after, status, func(p place) bool { return built[p] != before[p] })
	if s.crashes > 0 {
		t.Errorf("after the agent, the server crashed %d times", s.crashes)
	}

	restored := t.TempDir()
	must(t, snapshot.Import(restored, copied))
	contents, err := snapshot.Verify(t.Context(), restored)
	incomplete := contents.Incomplete // Without the log, each collection can be.
	if h.keepLog && status.State == v1alpha1.VolumeIndexDamaged {
		incomplete = status.Collections
	} else if h.keepLog {
		incomplete = nil
	}
	if (err != nil) != (len(incomplete) > 0) || !slices.Equal(contents.Incomplete, incomplete) {
		t.Errorf("want a backup of all but the damaged collections in %+v, got %+v: %v", status, contents, err)
	}
	keptLog := h.keepLog
	h.keepLog = true
	status = h.prepare(restored)
	built = h.graphs(restored)
	s = h.serveWithAgent(restored)
	for p, v := range after {
		want := reference{view: v, recallExcuse: alone[p].recallExcuse}
		want.recall = alone[p].recall
		if _, _, name := p.parts(); slices.Contains(contents.Incomplete, name) { // An incomplete backup has only the vectors of the log.
			want.recallExcuse = excuseIncompleteBackup
			if !keptLog {
				want.vectorsExcuse = excuseBackupWithoutLog
			}
		}
		alone[p] = want
	}
	h.compare("after a restore", alone, s.views(h.model), status, func(p place) bool { return built[p] != "" })
	s.wantSparse("after a restore", h.written)
	s.stop()
	return h.falls
}

// guesses says that a server has no right vector, and finds no more neighbours than any ten IDs would have. With a torn header, Chroma reads
// links as vectors.
func (v view) guesses(written map[string][]float32) bool {
	for id, vector := range v.vectors {
		if same(written[id], vector) {
			return false
		}
	}
	return v.recall <= neighbours/float64(max(len(written), 10*neighbours))+recallMargin
}

// graphs returns the vectors and links of each index in a folder.
func (h *history) graphs(folder string) map[place]string {
	all := map[place]string{}
	for p, segment := range h.segments() {
		text, err := os.ReadFile(filepath.Join(folder, segment, "data_level0.bin"))
		if !errors.Is(err, fs.ErrNotExist) {
			must(h.t, err)
		}
		all[p] = string(text)
	}
	return all
}

// compare what two servers return. The second one may differ only by returning what the clients wrote. The recall counts where the agent
// has changed the index: with the same files, it differs by chance, because the server replays its log in several threads.
func (h *history) compare(when string, before map[place]reference, after map[place]view, status v1alpha1.VolumeStatus, changed func(place) bool) {
	for p, written := range h.model {
		want, got := before[p], after[p]
		fail := func(format string, arguments ...any) {
			h.t.Errorf("%s, %s (%s): %s", when, p, got.space, fmt.Sprintf(format, arguments...))
		}
		if len(got.records) != len(written) {
			fail("want %d records, got %d", len(written), len(got.records))
		}
		if diff := cmp.Diff(want.records, got.records) + cmp.Diff(want.matches, got.matches); diff != "" && want.records != nil {
			fail("records and full-text search: -want, +got:\n%s", diff)
		}
		if changed(p) {
			h.falls[when+", "+string(p)] = h.fallOfRecall(want, got)
		}
		for id, vector := range written {
			if problem := h.judgeVector(p, id, want, got, status); problem != "" {
				fail("the vector of %q %s: written %.8v, before %.8v, now %.8v", id, problem, head(vector), head(want.vectors[id]), head(got.vectors[id]))
				break
			}
		}
	}
}

func (h *history) fallOfRecall(want reference, got view) float64 {
	fall := want.recall - got.recall
	if want.recallExcuse == noExcuse {
		return fall
	}
	if fall > recallMargin {
		want.recallExcuse.use(h.t)
	}
	return -got.recall
}

func head(vector []float32) []float32 { return vector[:min(4, len(vector))] }

const brokenPromise = "is wrong, although the agent has promised to lose nothing"

// judgeVector returns the problem of a vector, unless it has an excuse.
func (h *history) judgeVector(p place, id string, want reference, got view, status v1alpha1.VolumeStatus) string {
	written, now := h.model[p][id], got.vectors[id]
	problem := h.vectorProblem(written, want.vectors[id], now, status)
	if want.vectorsExcuse != noExcuse {
		remaining := h.vectorProblem(written, nil, now, status)
		if problem != "" && remaining != problem {
			want.vectorsExcuse.use(h.t)
		}
		problem = remaining
	}
	switch {
	case problem != "" && got.space == "cosine" && !ordinary(written) && now != nil:
		excuseExtremeLength.use(h.t)
	case problem == brokenPromise && h.lostWithoutAgent(p, id, now):
		excuseLostWithoutAgent.use(h.t)
	default:
		return problem
	}
	return ""
}

// vectorProblem is empty if the agent has done no harm, and has kept the promise of its status.
func (h *history) vectorProblem(written, before, now []float32, status v1alpha1.VolumeStatus) string {
	switch {
	case same(written, now):
		return ""
	case same(written, before):
		return "was right without the agent"
	case now == nil && promises(status):
		return "is missing, although the status promises all records"
	case now == nil && before != nil && !h.damaged:
		return "is missing, although the index was not damaged"
	case now == nil:
		return ""
	case h.protected && h.damaged:
		return brokenPromise
	case !same(before, now) && promises(status):
		return "is another wrong one, and the status does not say so"
	}
	return ""
}
