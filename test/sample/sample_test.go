package sample

import (
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTenthDependsOnNamesOnly(t *testing.T) {
	for size, want := range map[int]int{0: 0, 1: 1, 10: 1, 11: 2, 95: 10} {
		var names []string
		for i := range size {
			names = append(names, "Case"+strconv.Itoa(i))
		}
		first := tenth(names)
		if len(first) != want {
			t.Errorf("tenth of %d names: want %d, got %q", size, want, first)
		}
		slices.Reverse(names)
		if diff := cmp.Diff(first, tenth(names)); diff != "" {
			t.Errorf("tenth of %d names in another order: -want, +got:\n%s", size, diff)
		}
	}
}
