package chromaapi

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

func TestLostAmong(t *testing.T) {
	type found = []transfer.Neighbour
	for name, tc := range map[string]struct {
		found found
		want  []string
	}{
		"RealZeros":        {found{{ID: "a", Distance: 1}, {ID: "b", Distance: 1}}, nil},
		"OneLost":          {found{{ID: "a", Distance: 1}, {ID: "b", Distance: 0}}, []string{"b"}},
		"MissedBesideReal": {found{{ID: "a", Distance: 1}}, nil},
		"MissedBesideLost": {found{{ID: "a", Distance: 1.5}}, []string{"a", "b"}},
		"FilterIsIgnored":  {found{{ID: "c", Distance: 0.5}}, nil},
	} {
		if diff := cmp.Diff(tc.want, lostAmong([]string{"a", "b"}, tc.found)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
