package snapshot

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A Moment to go back to.
type Moment struct {
	// At the end of this second.
	At time.Time
	// Copied is a time before which the copy certainly has all writes. It counts only for a copy that does
	// not store this time. Zero: the copy ends with its last write.
	Copied time.Time
	// Progress can be nil.
	Progress func(report.Progress)
}

// Rewind a copy of the database to an earlier time. It changes only the records that were written later, and
// prepare.Run builds the indexes. After an error, discard the copy.
func Rewind(ctx context.Context, folder string, to Moment) (done log.Rewound, err error) {
	v, err := chromadb.Open(ctx, folder, sqlite.OpenStopped)
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	ctx = report.WithProgress(ctx, to.Progress)
	// Fill syncs the copy before it uses it.
	if err := v.Exec(ctx, `PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -32000`); err != nil {
		return done, err
	}
	collections, err := chromadb.Collections(ctx, v)
	if err := errors.Join(err, chromadb.EndBrokenNotes(ctx, v)); err != nil {
		return done, err
	}
	done.Covered, err = coveredTimes(ctx, v, collections, to.Copied)
	if err != nil {
		return done, err
	}
	if !done.Covered.Covers(to.At) {
		return done, log.NotCoveredError{Covered: done.Covered}
	}
	gone, err := deleted.After(ctx, v, to.At.Unix())
	if err != nil {
		return done, err
	}
	if err := chromadb.IgnoreEdits(ctx, v); err != nil { // prepare.Run adds the triggers again.
		return done, err
	}
	err = v.Transaction(ctx, func() error { return log.Rewind(ctx, v, gone, to.At.Unix(), &done) })
	return done, err
}
