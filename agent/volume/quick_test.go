package volume

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
)

func TestWithinBudget(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		dimension int
		vectors   []int64
		// want has an x for each chosen collection.
		want string
	}{
		"None":            {384, nil, ""},
		"AtTheLimit":      {384, []int64{100_000}, "x"},
		"BeyondTheLimit":  {384, []int64{100_001}, "-"},
		"LongVectors":     {1536, []int64{40_000}, "-"},
		"SmallestFirst":   {384, []int64{1_000_000, 70_000, 40_000, 1}, "--xx"},
		"ManyCollections": {384, slices.Repeat([]int64{36}, 1001), strings.Repeat("x", 1000) + "-"},
	} {
		var candidates []candidate
		var want []chromadb.Collection
		for i, vectors := range tc.vectors {
			c := chromadb.Collection{Indexed: int64(i), Dimension: tc.dimension}
			candidates = append(candidates, candidate{Collection: &c, vectors: vectors})
			if tc.want[i] == 'x' {
				want = append(want, c)
			}
		}
		if diff := cmp.Diff(want, withinBudget(candidates)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
