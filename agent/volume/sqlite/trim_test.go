package sqlite

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestPatienceAfter(t *testing.T) {
	const ms = time.Millisecond
	now := time.Now()
	before := func(ago, took time.Duration, left int) attempt {
		return attempt{ended: now.Add(-ago), took: took, left: left}
	}
	for name, test := range map[string]struct {
		last  attempt
		pages int
		want  time.Duration
	}{
		"First":                   {pages: 100_000, want: 250 * ms},
		"ServerReusesWAL":         {pages: 10, want: 25 * ms},
		"ReusedAfterShortFailure": {before(time.Second, 25*ms, 10), 10, 50 * ms},
		"DuringPause":             {before(time.Second, 300*ms, 2000), 3000, 0},
		"GrowsAfterFailure":       {before(2*time.Second, 300*ms, 2000), 3000, 600 * ms},
		"GrowsBesideSlowReads":    {before(time.Minute, 3*time.Second, 2000), 3000, 4 * time.Second},
		"SlowReadsAfterSuccess":   {before(time.Minute, time.Second, 0), 2100, 2 * time.Second},
		"LongWritesReuseWAL":      {before(time.Minute, time.Second, 8000), 7000, 250 * ms},
		"LongReaderWithoutWrites": {before(10*time.Second, 250*ms, 15_000), 15_000, 0},
		"SameReaderMuchLater":     {before(time.Minute, 250*ms, 15_000), 15_000, 250 * ms},
	} {
		if diff := cmp.Diff(test.want, patienceAfter(test.last, test.pages, now)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
