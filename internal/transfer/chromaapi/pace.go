package chromaapi

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/internal/intake"
	"github.com/function-chroma/function-chroma/internal/transfer/paging"
	"github.com/function-chroma/function-chroma/internal/words"
)

// Each read of distributed Chroma reads all writes that are not indexed. So a writer looks at this backlog after some
// records, and waits while it is long. A compaction takes 10,000 writes, so the compactor always has work.
const (
	recordsBetweenLooks, longestBacklog = 5000, 15_000
	// longestPause ends the waiting for a compactor that stands still. The writer then goes on at full speed.
	longestPause = 10 * time.Minute
)

// A pace is what a writer remembers of one collection.
type pace struct {
	sinceLook  int
	hasGivenUp bool
}

// log of a collection of distributed Chroma.
func (r records) log(ctx context.Context) (paging.Log, error) {
	var progress intake.Progress
	err := r.ask(ctx, get(r.path+"/indexing_status"), &progress)
	if statusOf(err) != 0 && !isTransient(err) {
		err = fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	}
	return paging.Log{Written: progress.Total, Indexed: progress.Indexed}, err
}

// Backlog counts the writes that are not indexed. A single node has none.
func (r records) Backlog(ctx context.Context) (writes int, known bool) {
	if !r.can.distributed() {
		return 0, false
	}
	log, err := r.log(ctx)
	return max(0, log.Written-log.Indexed), err == nil
}

// pace waits before a write of some records. The caller has locked admitting.
func (r records) pace(ctx context.Context, records int) error {
	one := r.server.paces[r.path]
	if one.sinceLook >= recordsBetweenLooks && !one.hasGivenUp {
		err := r.server.retry(ctx, longestPause, func() (transient bool, err error) {
			if backlog, _ := r.Backlog(ctx); backlog > longestBacklog {
				return true, fmt.Errorf("%s not indexed yet", words.Count(backlog, "write"))
			}
			return false, nil
		})
		one = pace{hasGivenUp: err != nil}
	}
	one.sinceLook += records
	r.server.paces[r.path] = one
	return ctx.Err()
}
