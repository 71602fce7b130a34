package repair

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// MakeRoom before the server starts, once. It shortens the history as far as needed. A log that is not whole has no history, so all
// collections with a complete log are compacted.
func MakeRoom(ctx context.Context, db *sqlite.Stopped, found *Report) {
	if !found.MayCompact {
		return
	}
	found.MayCompact = false
	before, _ := chromadb.HistorySince(ctx, db)
	if err := compactComplete(ctx, db, found.Log.HasHistory()); err != nil {
		found.CompactionFailure = err.Error()
	}
	after, _ := chromadb.HistorySince(ctx, db)
	found.HistoryShortened = after.After(before)
}

// compactComplete compacts the collections whose log is complete.
func compactComplete(ctx context.Context, db *sqlite.Stopped, whole bool) error {
	collections, err := chromadb.Collections(ctx, db)
	if err != nil {
		return err
	}
	complete, now := []chromadb.Collection{}, time.Now()
	for _, collection := range collections {
		if superfluous, err := chromadb.SuperfluousEntries(ctx, db, &collection); err != nil {
			return err
		} else if superfluous <= 0 || collection.Mergeable() == 0 {
			continue
		}
		c, err := CheckCollection(ctx, db, collection)
		if err != nil {
			return err
		}
		c.Close()
		if c.Rebuildable() {
			complete = append(complete, collection)
		}
	}
	if len(complete) == 0 {
		return nil
	}
	compactor, err := log.NewCompactor(ctx, db, log.StoppedPace{Stopped: db})
	if err != nil {
		return err
	}
	goOn := func() (bool, error) { return true, ctx.Err() }
	if whole {
		return compactor.Shorten(ctx, complete, now, 0, goOn)
	}
	err = chromadb.BeginHistory(ctx, db, now.Unix())
	for i := range complete {
		if err == nil {
			err = compactor.Compact(ctx, &complete[i], complete[i].Mergeable(), log.AnyAge(now), goOn)
		}
	}
	return err
}

// PrepareHistory of a complete log, and note whether the log is whole. The history of a restored or cloned volume begins now: the original
// can have had other writes since the copy. After a failure, the log still protects the records, and the next start tries again.
func PrepareHistory(ctx context.Context, db *sqlite.Stopped, collections []chromadb.Collection, copied bool, found *Report) {
	var err error
	found.Log = found.Log.After(state.VectorsProven)
	if !found.Log.HasHistory() {
		if err = log.MakeWhole(ctx, db, collections); errors.Is(err, log.ErrNoRoom) && found.MayCompact {
			MakeRoom(ctx, db, found)
			err = log.MakeWhole(ctx, db, collections)
		}
	}
	since := int64(0)
	if copied {
		since, found.Log = time.Now().Unix(), found.Log.After(state.HistoryRegained)
	}
	if err == nil {
		err = chromadb.BeginHistory(ctx, db, since)
	}
	switch {
	case err != nil:
		found.Log, found.CompactionFailure = found.Log.After(state.HistoryFailed), err.Error()
	case found.HistoryShortened:
		found.Log = found.Log.After(state.RecordsCompleted, state.HistoryShortened)
	default:
		found.Log = found.Log.After(state.RecordsCompleted)
	}
}
