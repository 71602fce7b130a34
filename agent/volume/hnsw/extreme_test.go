package hnsw

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/sample"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestAnyValuesAreReachable builds each index twice: the second build reuses the links of the first.
func TestAnyValuesAreReachable(t *testing.T) {
	nan, infinity := float32(math.NaN()), float32(math.Inf(1))
	cases := map[string][]float32{
		"nan":      {nan},
		"infinity": {infinity, -infinity},
		"zero":     {0, float32(math.Copysign(0, -1))},
		"huge":     {math.MaxFloat32, -math.MaxFloat32, 1e19, 1},
		"tiny":     {math.SmallestNonzeroFloat32, -1e-38, 1e-22, 0},
		"mixed":    {nan, infinity, -infinity, 3e38, 1e-40, 0, 0, 1, 1, -1, 2, 3, 4, 5},
	}
	for name, values := range cases {
		for _, space := range []string{"l2", "cosine", "ip"} {
			for _, tc := range []struct{ records, dimension, m int }{{1, 1, 16}, {2, 2, 2}, {200, 4, 2}, {200, 5, 16}} {
				t.Run(fmt.Sprint(name, "-", space, "-", tc), func(t *testing.T) {
					if name != "mixed" {
						skip.Below(t, level.Merge)
					}
					random, vectors := rand.New(rand.NewPCG(7, 8)), make([][]float32, tc.records)
					for i := range vectors {
						for range tc.dimension {
							vectors[i] = append(vectors[i], values[random.IntN(len(values))])
						}
					}
					b := builder{Space: space, Dimension: tc.dimension, M: tc.m, EFConstruction: 100, folder: t.TempDir()}
					for range 2 {
						old := b.folder
						b = builder{Parameters: b.Parameters, folder: t.TempDir()}
						linkAll(t, &b, vectors, old)
						if got := reach(b.graph.links, 1+2*tc.m, b.graph.entry, make([]bool, tc.records)); got != tc.records {
							t.Errorf("searches find %d of %d elements", got, tc.records)
						}
						if diff := cmp.Diff([]uint32(nil), badLists(b.graph)); diff != "" {
							t.Errorf("elements that link to themselves, or to another twice: -want, +got:\n%s", diff)
						}
					}
				})
			}
		}
	}
}

func linkAll(t *testing.T, b *builder, vectors [][]float32, old string) {
	t.Helper()
	for _, step := range []func() error{
		func() error { return b.writeVectors(recordsOf(vectors)) },
		func() error { return b.link(t.Context(), old) },
		b.writeLinks,
	} {
		if err := step(); err != nil {
			t.Fatal(err)
		}
	}
}

func badLists(g *graph) (elements []uint32) {
	for element := range g.count() {
		links := append(slices.Clone(linksIn(g.list(element, 0))), element)
		if slices.Sort(links); len(slices.Compact(links)) != len(links) {
			elements = append(elements, element)
		}
	}
	return elements
}

// TestBadLinksAreNotReused: an index can be complete, and still link to far elements.
func TestBadLinksAreNotReused(t *testing.T) {
	p, random := Parameters{Space: "l2", Dimension: 20, M: 16, EFConstruction: 100}, rand.New(rand.NewPCG(9, 10))
	vectors, next := make([][]float32, 1000), sample.Embeddings(p.Dimension)
	for i := range vectors {
		vectors[i] = next()
	}
	old, b := builder{Parameters: p, folder: t.TempDir()}, builder{Parameters: p, folder: t.TempDir()}
	linkAll(t, &old, vectors, t.TempDir())
	for element := range old.graph.count() {
		for i := range linksIn(old.graph.list(element, 0)) {
			old.graph.list(element, 0)[1+i] = random.Uint32N(old.graph.count())
		}
	}
	if err := old.writeLinks(); err != nil {
		t.Fatal(err)
	}
	linkAll(t, &b, vectors, old.folder)
	if slices.Contains(b.graph.linked, true) {
		t.Error("the build has reused random links")
	}
}

// TestServerUsesEmptyIndex: all records of a collection can have been deleted.
func TestServerUsesEmptyIndex(t *testing.T) {
	chroma, p := newJudge(t, "1.5.9"), Parameters{Space: "l2", Dimension: 2, M: 16, EFConstruction: 100}
	collection := chroma.create(t, "empty", p, [][]float32{{1, 2}, {3, 4}})
	chroma.post(t, "/"+collection.id+"/delete", map[string]any{"ids": []string{"record 0", "record 1"}}, &struct{}{})
	chroma.whileStopped(t, func() {
		if err := build(t.Context(), collection.folder, p, nil); err != nil {
			t.Fatal(err)
		}
	})
	chroma.add(t, collection.id, [][]float32{{5, 6}, {0, 1}})
	chroma.whileStopped(t, func() {})
	if diff := cmp.Diff([][]int{{1, 0}}, chroma.query(t, collection, [][]float32{{0, 0}})); diff != "" {
		t.Errorf("query: -want, +got:\n%s", diff)
	}
}
