package history

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/report"
)

// TestReadableRowsKeepAllWrites joins random writes of a week.
func TestReadableRowsKeepAllWrites(t *testing.T) {
	totals := func(rows []report.Activity) map[string][3]int64 {
		out := map[string][3]int64{}
		for _, row := range rows {
			sum := out[row.Tenant]
			out[row.Tenant] = [3]int64{sum[0] + row.Added, sum[1] + row.Changed, sum[2] + row.Deleted}
		}
		return out
	}
	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 1))
		rows := make([]report.Activity, random.IntN(300))
		for i := range rows {
			at := time.Unix(1_800_000_000+random.Int64N(1<<(seed%20+1)), 0).UTC()
			rows[i] = report.Activity{
				Tenant: "abc"[random.IntN(3):], Collection: "books", Begin: at, First: at, Last: at, Added: random.Int64N(9), Changed: 1, Deleted: random.Int64N(2),
			}
		}
		got, interval := readable(joined(inOrder(rows), time.Second), time.Second)
		if diff := cmp.Diff(totals(rows), totals(got)); diff != "" || len(got) > mostRows {
			t.Errorf("seed %d: %d rows, -want, +got:\n%s", seed, len(got), diff)
		}
		for _, row := range got {
			if row.Begin.Unix()%int64(interval/time.Second) != 0 || row.First.Before(row.Begin) || row.Last.Before(row.First) || row.Last.Sub(row.Begin) >= interval {
				t.Errorf("seed %d: the row is not within an interval of %s: %+v", seed, interval, row)
			}
		}
	}
}
