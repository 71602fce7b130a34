package log

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestOvertaken(t *testing.T) {
	for name, tc := range map[string]struct {
		added []addition
		rows  []recordRow
		want  []int64
	}{
		"InOrder":          {added: []addition{{2, 2}, {1, 3}}, rows: []recordRow{{1, 3}, {2, 2}}},
		"FirstIsBack":      {added: []addition{{3, 3}, {1, 1}, {2, 4}}, rows: []recordRow{{2, 4}, {3, 3}, {4, 1}}, want: []int64{2, 3}},
		"SecondIsBack":     {added: []addition{{1, 1}, {2, 2}, {3, 3}}, rows: []recordRow{{1, 1}, {3, 3}, {4, 2}}, want: []int64{3}},
		"BackWithAnUpdate": {added: []addition{{1, 3}, {2, 2}}, rows: []recordRow{{2, 2}, {3, 3}}},
		"CreatedByUpsert":  {added: []addition{{3, 3}}, rows: []recordRow{{2, 2}, {3, 3}, {4, 1}}, want: []int64{3}},
	} {
		if diff := cmp.Diff(tc.want, overtaken(tc.added, tc.rows)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
