package terminal

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFoldedTable(t *testing.T) {
	x := func(count int) string { return strings.Repeat("x", count) }
	for name, tc := range map[string]struct {
		row  []string
		want []string
	}{
		"Fits":        {[]string{"a", "b", x(112)}, []string{"A   B   C", "a   b   " + x(112)}},
		"OneFolds":    {[]string{"a", "b", x(113)}, []string{"A   B", "a   b", "  C: " + x(113)}},
		"ShareALine":  {[]string{x(117), "b", "c"}, []string{"A", x(117), "  B: b   C: c"}},
		"EmptyCell":   {[]string{x(117), "-", "c"}, []string{"A", x(117), "  C: c"}},
		"LongCell":    {[]string{"a", "b", x(100) + " " + x(100)}, []string{"A   B", "a   b", "  C: " + x(100), "  " + x(100)}},
		"NothingFits": {[]string{x(130), "-", "-"}, []string{"A", x(130)}},
	} {
		var got strings.Builder
		if err := FoldedTable(&got, [][]string{{"A", "B", "C"}, tc.row}, "C", "B"); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(strings.Join(tc.want, "\n")+"\n", got.String()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
