package node

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestKills(t *testing.T) {
	type look struct {
		second, count int64
		processes     []int
	}
	first, second := []int{7}, []int{9}
	for name, tc := range map[string]struct {
		looks []look
		want  int64
	}{
		"Killed":          {[]look{{100, 3, first}, {101, 4, nil}}, 101},
		"EndsSlowly":      {[]look{{100, 3, first}, {101, 4, first}, {103, 4, second}}, 101},
		"Crash":           {[]look{{100, 3, first}, {101, 3, nil}}, 0},
		"OtherPod":        {[]look{{100, 3, first}, {101, 4, first}, {200, 4, nil}}, 0},
		"BeforeFirstLook": {[]look{{100, 3, nil}, {101, 3, first}, {102, 3, nil}}, 0},
	} {
		kills := Kills{}
		for _, one := range tc.looks {
			kills = kills.After(one.processes, one.count, time.Unix(one.second, 0))
		}
		if diff := cmp.Diff(tc.want, kills.Last); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
