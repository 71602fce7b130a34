package chromaapi

import (
	"context"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/internal/intake"
	"github.com/function-chroma/function-chroma/internal/transfer/paging"
	"github.com/function-chroma/function-chroma/internal/words"
)

// Each read of distributed Chroma reads all writes that are not indexed. So a writer checks this backlog after some
// records, and waits while it is long. A compaction takes 10,000 writes, so the compactor always has work.
const (
	recordsBetweenChecks, longestBacklog = 5000, 15_000
	// longestPause ends the waiting for a compactor that stands still. The writer then goes on at full speed.
	longestPause = 10 * time.Minute
)

// A pace is what a writer remembers of one collection.
type pace struct {
	sinceCheck int
	hasGivenUp bool
}

// frontendCache is longer than the two seconds for which each frontend keeps what is indexed.
const frontendCache = 2500 * time.Millisecond

// log of a collection of distributed Chroma. It is zero and not known if the server refuses the route.
func (r records) log(ctx context.Context) (log paging.Log, known bool, err error) {
	var progress intake.Progress
	err = r.ask(ctx, get(r.path+"/indexing_status"), &progress)
	if statusOf(err) != 0 && !isTransient(err) {
		return log, false, nil
	}
	return paging.Log{Written: progress.Total, Indexed: progress.Indexed}, err == nil, err
}

// Backlog counts the writes that are not indexed. A single node has none.
func (r records) Backlog(ctx context.Context) (writes int, known bool) {
	if !r.can.distributed() {
		return 0, false
	}
	log, known, _ := r.log(ctx)
	return max(0, log.Written-log.Indexed), known
}

// pace waits before a write of some records. The caller has locked admitting.
func (r records) pace(ctx context.Context, records int) error {
	one := r.server.paces[r.path]
	if one.sinceCheck >= recordsBetweenChecks && !one.hasGivenUp {
		err := r.server.retry(ctx, longestPause, func() (transient bool, err error) {
			if backlog, _ := r.Backlog(ctx); backlog > longestBacklog {
				return true, fmt.Errorf("it has yet to index %s, for which this waits up to ten minutes", words.Count(backlog, "write"))
			}
			return false, nil
		})
		one = pace{hasGivenUp: err != nil}
	}
	one.sinceCheck += records
	r.server.paces[r.path] = one
	return ctx.Err()
}
