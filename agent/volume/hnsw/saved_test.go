package hnsw

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/sample"
)

// graphOf some vectors, after a change of the largest file of their index.
func graphOf(tb testing.TB, p Parameters, vectors [][]float32, change func(elements []byte)) []byte {
	tb.Helper()
	folder, saved := filepath.Join(tb.TempDir(), "index"), &bytes.Buffer{}
	err := build(tb.Context(), folder, p, vectors)
	elements, readErr := os.ReadFile(filepath.Join(folder, fileVectors))
	change(elements)
	if err := errors.Join(err, readErr, os.WriteFile(filepath.Join(folder, fileVectors), elements, 0o600), SaveGraph(saved, folder, p.Dimension)); err != nil {
		tb.Fatal(err)
	}
	return saved.Bytes()
}

// linkWith a saved graph.
func linkWith(t *testing.T, p Parameters, vectors [][]float32, saved []byte) *graph {
	t.Helper()
	b, index := builder{Parameters: p, folder: t.TempDir()}, filepath.Join(t.TempDir(), "index")
	if err := errors.Join(os.Mkdir(filepath.Dir(SavedGraph(index)), 0o700), os.WriteFile(SavedGraph(index), saved, 0o600),
		b.writeVectors(recordsOf(vectors)), b.link(t.Context(), index)); err != nil {
		t.Fatal(err)
	}
	return b.graph
}

func embeddings(count int) (vectors [][]float32) {
	for next := sample.Embeddings(20); len(vectors) < count; {
		vectors = append(vectors, next())
	}
	return vectors
}

func TestSavedGraphIsOnlyAShortcut(t *testing.T) {
	p, all := Parameters{Space: "cosine", Dimension: 20, M: 16, EFConstruction: 100}, embeddings(2000)
	vectors, random := all[:1000], rand.New(rand.NewPCG(1, 2))
	whole, size := graphOf(t, p, vectors, func([]byte) {}), p.ElementSize()
	noise, shuffled := make([]byte, len(whole)), slices.Clone(vectors)
	for i := range noise {
		noise[i] = byte(random.Uint32())
	}
	random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	for name, tc := range map[string]struct {
		vectors [][]float32
		saved   []byte
		want    bool
	}{
		"Whole":        {vectors, whole, true},
		"OtherOrder":   {shuffled, whole, true},
		"LaterRecords": {all[:1100], whole, true},
		"EarlierTime":  {all[:900], whole, true},
		"OtherRecords": {all[1000:], whole, false},
		"Half":         {vectors, whole[:len(whole)/2], false},
		"Empty":        {vectors, nil, false},
		"Noise":        {vectors, noise, false},
		"WrongLinks": {vectors, graphOf(t, p, vectors, func(elements []byte) {
			for at := 0; at+size < len(elements); at += size {
				copy(elements[at:][:4*(1+2*p.M)], elements[at+size:])
			}
		}), false},
	} {
		t.Run(name, func(t *testing.T) {
			g, reused, nearest := linkWith(t, p, tc.vectors, tc.saved), 0, 0
			for element := range g.count() {
				reused += oneIf(g.linked[element])
				best := element ^ 1
				for other := range g.count() {
					if other != element && g.distance(element, other) < g.distance(element, best) {
						best = other
					}
				}
				nearest += oneIf(slices.Contains(linksIn(g.list(element, 0)), best))
			}
			if count := len(tc.vectors); tc.want != (reused > count*8/10) || !tc.want && reused > 0 || nearest < count*95/100 {
				t.Errorf("want a shortcut: %t. Of %d elements, %d have their saved links, and %d link to the nearest one", tc.want, count, reused, nearest)
			}
		})
	}
}

func TestSavedGraphHasNothingOfDeletedElements(t *testing.T) {
	p := Parameters{Space: "l2", Dimension: 20, M: 16, EFConstruction: 100}
	var got []bool
	for old := range savedElements(bytes.NewReader(graphOf(t, p, embeddings(3), func(elements []byte) { elements[p.ElementSize()+2] = 1 }))) {
		got = append(got, old.key != 0 || len(old.links) > 0)
	}
	if diff := cmp.Diff([]bool{true, false, true}, got); diff != "" {
		t.Errorf("elements with contents: -want, +got:\n%s", diff)
	}
}

func FuzzSavedGraph(f *testing.F) {
	p, vectors := Parameters{Space: "l2", Dimension: 20, M: 4, EFConstruction: 10}, embeddings(30)
	f.Add(graphOf(f, p, vectors, func([]byte) {}))
	f.Fuzz(func(t *testing.T, saved []byte) {
		g := linkWith(t, p, vectors, saved)
		if reached := reach(g.links, 1+2*p.M, g.entry, make([]bool, len(vectors))); reached != len(vectors) {
			t.Errorf("searches reach %d of %d elements", reached, len(vectors))
		}
	})
}
