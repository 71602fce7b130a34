package history

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A mark makes a text unique. Its last three letters are a trigram of no other text.
func (w *writer) mark() string {
	w.marks++
	return fmt.Sprintf(" mark%08d%c%c%c", w.marks, rune(0x4e00+w.marks*7%0x1000), rune(0x6000+w.marks%0x1000), rune(0x8000+w.marks/0x1000))
}

// The length of a mark in bytes, of its trigram, and of the end of the trigram that the full-text index usually stores in one piece.
const markLength, trigramLength, pieceLength = 22, 9, 6

// keyMarked is the key of the metadata whose value is a mark.
const keyMarked = "marked"

// marksOf a record, or of a row of a request.
func marksOf(r record) (all []string) {
	if text := r.Document; text != nil && len(*text) >= markLength && (*text)[len(*text)-markLength:][:5] == " mark" {
		all = append(all, (*text)[len(*text)-markLength:])
	}
	if text, isText := r.Metadata[keyMarked].(string); isText {
		all = append(all, text)
	}
	return all
}

// beginOf a vector, if it is random enough to occur nowhere else.
func beginOf(vector []float32) (_ [4]float32, distinct bool) {
	if len(vector) < 4 || !ordinary(vector) || slices.ContainsFunc(vector[:4], func(x float32) bool { return math.Abs(float64(x)) < 1e-9 }) {
		return [4]float32{}, false
	}
	return [4]float32(vector), true
}

// deleted returns all that clients have sent, and that no record has now.
func (w *writer) deleted() *secrets {
	found, texts, vectors := newSecrets(), map[string]bool{}, map[[4]float32]bool{}
	for _, records := range w.journal.contents() {
		for r := range maps.Values(records) {
			for _, mark := range marksOf(r) {
				texts[mark] = true
			}
			begin, _ := beginOf(r.vector)
			vectors[begin] = true
		}
	}
	for _, r := range w.sent {
		for i, id := range r.ids {
			row, kind := record{}.with(r, i), fmt.Sprintf("%s of %.20q in %s: ", r.verb, id, r.place)
			for _, mark := range slices.DeleteFunc(marksOf(row), func(mark string) bool { return texts[mark] }) {
				found.texts[kind+"text"] = append(found.texts[kind+"text"], []byte(mark[:markLength-trigramLength]))
				found.trigrams[kind+"trigram"] = append(found.trigrams[kind+"trigram"], []byte(mark[markLength-pieceLength:]))
			}
			if begin, distinct := beginOf(row.vector); distinct && !vectors[begin] {
				found.addVector(kind, row.vector)
			}
		}
	}
	return found
}

// wantErased data in no file and in no new backup, if a status says so.
func (h *history) wantErased(status v1alpha1.VolumeStatus, w *writer) {
	h.t.Helper()
	if status.Compact == nil || status.Compact.State != v1alpha1.CompactErased || status.Compact.Request == h.searched {
		return
	}
	if h.searched = status.Compact.Request; len(w.sent) == 0 {
		return
	}
	deleted := w.deleted()
	sparse, kept := w.sparseTraces()
	h.t.Logf("search for %d deleted texts, %d vectors and %d parts of sparse vectors", len(deleted.texts), len(deleted.vectors)/2, len(sparse))
	maps.Copy(deleted.texts, sparse)
	if len(kept) > 0 && len((&secrets{texts: map[string][][]byte{traceTerm: kept}}).search(h.t, h.folder)) == 0 {
		h.t.Fatal("the search proves nothing: it does not find the sparse vectors that exist")
	}
	for where, folder := range map[string]string{"the volume": h.folder, "a new backup": backUp(h.t, h.folder).unpack(h.t)} {
		if found := deleted.search(h.t, folder); len(found) > 0 {
			kind := slices.Min(slices.Collect(maps.Keys(found)))
			h.t.Fatalf("after the erasure, %s has %d deleted values. %s has the %s", where, len(found), found[kind], kind)
		}
	}
}
