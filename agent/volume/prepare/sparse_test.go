package prepare

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestMessageOfFinishedWritesIsShort(t *testing.T) {
	const start, end = "The agent finished the last writes to ", ", because this server cannot write their sparse vectors."
	long := strings.Repeat("a", 512)
	for name, tc := range map[string]struct {
		names []string
		want  string
	}{
		"None": {},
		"One":  {[]string{"docs"}, start + `"docs"` + end},
		"Many": {slices.Repeat([]string{long}, 100), start + `"` + long[:64] + `…" and 99 more` + end},
	} {
		if diff := cmp.Diff(tc.want, finishedWrites(tc.names)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
