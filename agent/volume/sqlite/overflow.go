package sqlite

import (
	"context"
	"time"
)

// Overflows says whether the pages in the WAL exceed a size, and the next write would add to them.
// It makes the given checkpoint first. After a passive one, SQLite can reuse a WAL whose readers have ended.
func (r *Running) Overflows(ctx context.Context, first Checkpoint, largest int64) (bool, error) {
	const pageHeader = 24
	if err := r.openLent(ctx); err != nil {
		return false, err
	}
	pages, copied, err := r.checkpoint(ctx, first)
	if err != nil {
		return false, err
	}
	if pages < 0 { // SQLite cannot count them now.
		return StatWAL(r.folder).Size > largest, nil
	}
	pageSize, err := r.lent.Number(ctx, `PRAGMA page_size`)
	if err != nil || int64(pages)*(pageSize+pageHeader) <= largest {
		return false, err
	}
	if err := r.openLocks(); err != nil || copied < pages {
		return err == nil, err
	}
	defer connections.exclude(r.file)()
	return r.withMarks(firstMark+1, lastMark, func() error { return nil }) != nil, nil
}

// EmptyWAL as soon as the running transactions have ended. New requests wait meanwhile. If a transaction takes too long,
// it returns a busy error. Call Overflows first: while requests wait, a new connection cannot read the schema.
func (r *Running) EmptyWAL(ctx context.Context) error {
	return r.emptyWAL(ctx, time.Now().Add(mostPatience))
}
