package brake

import "testing"

func TestWALOfDrop(t *testing.T) {
	for name, tc := range map[string]struct {
		tables Tables
		weight Weight
		want   float64
	}{
		"OnlyCollection":    {Tables{Size: 1000}, Weight{Dropped: 2000, All: 2000}, 1000},
		"Quarter":           {Tables{Size: 1000}, Weight{Dropped: 500, All: 2000}, 400},
		"SmallAmongRemains": {Tables{Size: 1000}, Weight{Dropped: 10, All: 10}, 16},
		"Lists":             {Tables{Size: 1000, Lists: Lists{Size: 900}}, Weight{Dropped: 500, All: 500}, 100},
		"NoRecords":         {Tables{Size: 1000}, Weight{}, 0},
	} {
		if got := tc.tables.WALOfDrop(tc.weight); got != tc.want {
			t.Errorf("%s: want %v bytes, got %v", name, tc.want, got)
		}
	}
}
