package needs

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestTrend(t *testing.T) {
	const limit = 200
	for name, tc := range map[string]struct {
		// used and estimate are those after some seconds.
		used, estimate func(second int64) int64
		// want is the first second with a need. 0: there is none.
		want int64
	}{
		"FourCollectionsASecond": {func(s int64) int64 { return 30 + 12*s }, func(s int64) int64 { return 100 + 12*s }, 4},
		"SlowGrowth":             {func(s int64) int64 { return 70 + 3*s }, func(s int64) int64 { return 100 + 3*s }, 0},
		"IndexLoads":             {func(s int64) int64 { return 30 + 12*s }, func(int64) int64 { return 180 }, 0},
		"OneLargeBatch":          {func(s int64) int64 { return 70 + 5*s }, func(s int64) int64 { return 100 + 60*(s/6) }, 0},
	} {
		trend, got := Trend{}, int64(0)
		for second := int64(1); second <= 10 && got == 0; second++ {
			now, used := time.Unix(1_800_000_000+second, 0), tc.used(second)
			if trend.IsDue(used, limit, now) {
				trend = trend.With(used, tc.estimate(second), now)
			}
			if trend.Reaches(used, limit, now) {
				got = second
			}
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
