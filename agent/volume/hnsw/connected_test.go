package hnsw

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestConnected(t *testing.T) {
	t.Parallel()
	// The element 0 is the entry point. Of 100 elements, all but the records are deleted.
	for name, tc := range map[string]struct {
		links           [][]uint32
		records, starts []uint32
		want            bool
	}{
		"OnlyRecord":         {records: []uint32{0}, starts: []uint32{0}, want: true},
		"ThroughDeleted":     {links: [][]uint32{{1}, {0}, {3}, {2, 0}}, records: []uint32{1}, starts: []uint32{2, 0}, want: true},
		"TwoStartsOneWay":    {links: [][]uint32{{1}, {0}, {4}, {4}, {0}}, records: []uint32{1}, starts: []uint32{2, 3, 0}, want: true},
		"CircleOfDeleted":    {links: [][]uint32{{1, 2}, {0}, {3}, {2}}, records: []uint32{1}, starts: []uint32{0, 2}},
		"CircleWithoutStart": {links: [][]uint32{{1, 2}, {0}, {3}, {2}}, records: []uint32{1}, starts: []uint32{0}, want: true},
		"VisitedDeadEnd":     {links: [][]uint32{{2, 1}, {0}, {}}, records: []uint32{1}, starts: []uint32{0, 2}},
		"HiddenAmongDeleted": {links: [][]uint32{{1}, {0}, {0}}, records: []uint32{1, 2}, starts: []uint32{0}},
	} {
		const elements, width = 100, 3
		x := Index{
			header: header{Elements: elements, MaxLinks0: width - 1},
			links:  make([]uint32, elements*width), positions: map[uint32]uint32{}, starts: tc.starts,
		}
		for from, list := range tc.links {
			for _, to := range list {
				add(x.links[from*width:][:width], to)
			}
		}
		for _, position := range tc.records {
			x.positions[position+1] = position
		}
		if diff := cmp.Diff(tc.want, x.Connected(false)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
