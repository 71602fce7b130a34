package hnsw

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestHasFewRecords(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		records, elements uint64
		want              bool
	}{
		"OnlyRecord":       {1, 1, true},
		"TwoRecords":       {2, 2, false},
		"FewerDeleted":     {2, 3, false},
		"AsManyDeleted":    {2, 4, true},
		"GrownAgain":       {22, 320, true},
		"AtTheLimit":       {1000, 1_000_000, true},
		"LargeAfterReload": {1001, 1_000_000, false},
	} {
		if diff := cmp.Diff(tc.want, hasFewRecords(tc.records, tc.elements)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
