package hnsw

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func build(ctx context.Context, folder string, p Parameters, vectors [][]float32) error {
	return Build(ctx, folder, p, recordsOf(vectors), nil)
}

func recordsOf(vectors [][]float32) func(add func(string, []byte) error) error {
	return func(add func(string, []byte) error) error {
		for i, vector := range vectors {
			if err := add(fmt.Sprint("record ", i), Encode(vector)); err != nil {
				return err
			}
		}
		return nil
	}
}

func TestBuild(t *testing.T) {
	skip.Below(t, level.All)
	many := make([][]float32, 3000)
	next := sample.Embeddings(20)
	for i := range many {
		many[i] = next()
	}
	same := make([][]float32, 3000)
	for i := range same {
		same[i] = many[i*i%7*i%len(many)]
	}
	cases := map[string]struct {
		parameters Parameters
		vectors    [][]float32
	}{
		"l2":         {Parameters{Space: "l2", M: 16, EFConstruction: 100}, many},
		"cosine":     {Parameters{Space: "cosine", M: 16, EFConstruction: 100}, many},
		"ip":         {Parameters{Space: "ip", M: 16, EFConstruction: 100}, many},
		"few-links":  {Parameters{Space: "l2", M: 3, EFConstruction: 1}, many},
		"many-links": {Parameters{Space: "l2", M: 100, EFConstruction: 10}, many},
		"duplicates": {Parameters{Space: "l2", M: 16, EFConstruction: 100}, same},
		"zeros":      {Parameters{Space: "cosine", M: 16, EFConstruction: 100}, [][]float32{make([]float32, 20), make([]float32, 20), many[0]}},
		"extremes": {
			Parameters{Space: "l2", M: 16, EFConstruction: 100}, [][]float32{slices.Repeat([]float32{-3e38}, 20), many[0], slices.Repeat([]float32{3e38}, 20)},
		},
		"one": {Parameters{Space: "cosine", M: 16, EFConstruction: 100}, many[:1]},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			folder := filepath.Join(t.TempDir(), "index")
			tc.parameters.Dimension = 20
			if err := build(t.Context(), folder, tc.parameters, tc.vectors); err != nil {
				t.Fatal(err)
			}
			index, err := Open(folder, 20, true)
			if err != nil {
				t.Fatal(err)
			}
			if err := index.Verify(); err != nil {
				t.Errorf("Verify(): %v", err)
			}
			if lost := len(index.unreached()); lost != 0 {
				t.Errorf("searches cannot find %d elements", lost)
			}
			defer index.Close()
			vectors := index.Vectors(tc.parameters.Space == "cosine")
			for i, want := range tc.vectors {
				got := Decode(vectors.Read(vectors.Find(fmt.Sprint("record ", i))))
				if diff := cmp.Diff(want, got, cmpopts.EquateApprox(1e-5, 0)); diff != "" {
					t.Fatalf("record %d: -want, +got:\n%s", i, diff)
				}
			}
		})
	}
}

// TestNearVectorsAreLinked: neither quantization nor concurrent insertion may hide the nearest neighbor.
func TestNearVectorsAreLinked(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	next, topic := sample.Embeddings(20), []float32(nil)
	cases := map[string]func(i int) []float32{
		"line": func(i int) []float32 { return []float32{float32(i), float32(i % 7), 1} },
		"similar-texts": func(i int) []float32 {
			if i%500 == 0 {
				topic = next()
			}
			vector := next()
			for k := range vector {
				vector[k] = topic[k] + vector[k]/1000
			}
			return vector
		},
	}
	for name, vectorOf := range cases {
		t.Run(name, func(t *testing.T) {
			vectors := make([][]float32, 2000)
			for i := range vectors {
				vectors[i] = vectorOf(i)
			}
			b := builder{Space: "l2", Dimension: len(vectors[0]), M: 16, EFConstruction: 100, folder: t.TempDir()}
			if err := errors.Join(b.writeVectors(recordsOf(vectors)), b.link(t.Context(), t.TempDir())); err != nil {
				t.Fatal(err)
			}
			unlinked := 0
			for element := range uint32(len(vectors)) {
				if list := b.graph.list(element, 0); !slices.Contains(list[1:1+list[0]], nearestTo(element, vectors)) {
					unlinked++
				}
			}
			// Two elements that are inserted at the same time cannot link to each other.
			if unlinked > len(vectors)/10 {
				t.Errorf("%d of %d elements have no link to their nearest neighbor", unlinked, len(vectors))
			}
		})
	}
}

func nearestTo(element uint32, vectors [][]float32) (nearest uint32) {
	least := float32(math.MaxFloat32)
	for other, vector := range vectors {
		sum := float32(0)
		for i, value := range vectors[element] {
			sum += (value - vector[i]) * (value - vector[i])
		}
		if uint32(other) != element && sum < least {
			nearest, least = uint32(other), sum
		}
	}
	return nearest
}

func TestGoodLinksAreReused(t *testing.T) {
	folder, p := filepath.Join(t.TempDir(), "index"), Parameters{Space: "cosine", Dimension: 20, M: 16, EFConstruction: 100}
	vectors, next := make([][]float32, 3000), sample.Embeddings(p.Dimension)
	for i := range vectors {
		vectors[i] = next()
	}
	if err := build(t.Context(), folder, p, vectors); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(folder, fileVectors)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	size := len(text) / len(vectors)
	clear(text[1000*size : 1500*size])
	if err := os.WriteFile(file, text[:2900*size], 0o600); err != nil {
		t.Fatal(err)
	}

	b := builder{Parameters: p, folder: t.TempDir()}
	if err := b.writeVectors(recordsOf(vectors)); err != nil {
		t.Fatal(err)
	}
	if err := b.link(t.Context(), folder); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct{ from, to, least, most int }{{0, 1000, 900, 1000}, {1000, 1500, 0, 0}, {1500, 2900, 1300, 1400}, {2900, 3000, 0, 0}} {
		reused := 0
		for _, linked := range b.graph.linked[tc.from:tc.to] {
			if linked {
				reused++
			}
		}
		if reused < tc.least || reused > tc.most {
			t.Errorf("elements %d to %d: want %d to %d with old links, got %d", tc.from, tc.to, tc.least, tc.most, reused)
		}
	}
}

func TestInterruptedBuildKeepsIndex(t *testing.T) {
	folder, p := filepath.Join(t.TempDir(), "index"), Parameters{Space: "l2", Dimension: 1, M: 16, EFConstruction: 100}
	if err := build(t.Context(), folder, p, [][]float32{{1}, {2}}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := build(ctx, folder, p, [][]float32{{3}}); !errors.Is(err, context.Canceled) {
		t.Errorf("Build(...): want a canceled context, got %v", err)
	}
	index, err := Open(folder, 1, true)
	if err != nil {
		t.Fatal(err)
	}
	if len(index.Labels) != 2 {
		t.Errorf("want the two records from before, got %v", index.Labels)
	}
	if left, err := filepath.Glob(folder + "?*"); err != nil || len(left) != 0 {
		t.Errorf("want no other folders, got %v: %v", left, err)
	}
}

func TestProgressCountsEachElement(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	for _, total := range []int{0, 1, 500} {
		t.Run(strconv.Itoa(total), func(t *testing.T) {
			vectors, next, want := make([][]float32, total), sample.Embeddings(4), [][2]int{{0, total}}
			for i := range vectors {
				vectors[i], want = next(), append(want, [2]int{i + 1, total})
			}
			var got [][2]int
			record := func(done, total int) { got = append(got, [2]int{done, total}) }
			p := Parameters{Space: "l2", Dimension: 4, M: 16, EFConstruction: 100}
			if err := Build(t.Context(), filepath.Join(t.TempDir(), "index"), p, recordsOf(vectors), record); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("progress: -want, +got:\n%s", diff)
			}
		})
	}
}
