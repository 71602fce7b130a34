package prepare

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
)

func TestWithinBudget(t *testing.T) {
	t.Parallel()
	of := func(records, deleted, entries int64) candidate {
		return candidate{Records: records, Deleted: deleted, entries: entries}
	}
	for name, tc := range map[string]struct {
		dimension int
		all       []candidate
		// want has an x for each chosen collection.
		want string
	}{
		"None":            {384, nil, ""},
		"AtTheLimit":      {384, []candidate{of(2, 1, 100_000)}, "x"},
		"BeyondTheLimit":  {384, []candidate{of(2, 1, 100_001)}, "-"},
		"PurgedLog":       {384, []candidate{of(100_001, 1, 1)}, "-"},
		"ManyDeleted":     {384, []candidate{of(20_000, 2_000_000, 20_000)}, "-"},
		"OnlyRecord":      {384, []candidate{of(1, 0, 200_000)}, "x"},
		"LongVectors":     {1536, []candidate{of(2, 1, 40_000)}, "-"},
		"SmallestFirst":   {384, []candidate{of(2, 1, 70_000), of(2, 1, 40_000), of(2, 1, 4)}, "-xx"},
		"ManyCollections": {384, slices.Repeat([]candidate{of(2, 1, 36)}, 1001), strings.Repeat("x", 1000) + "-"},
	} {
		var want []chromadb.Collection
		for i := range tc.all {
			c := chromadb.Collection{Indexed: int64(i), Dimension: tc.dimension}
			tc.all[i].Collection = &c
			if tc.want[i] == 'x' {
				want = append(want, c)
			}
		}
		if diff := cmp.Diff(want, withinBudget(tc.all)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
