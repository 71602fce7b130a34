package keeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// whyNotCompacted says why the log of a running server is not compacted. Empty: it is.
func whyNotCompacted(s state.State) string {
	switch running := s.Record.Running(); {
	case running.IsZero():
		return "The agent has not prepared the volume."
	case s.IsDamaged():
		return "The database is damaged."
	case !running.Known():
		return fmt.Sprintf("The agent does not compact the log of %s, because it does not know this version.",
			running.Title())
	case !s.KeepLog:
		return "The agent does not keep the log."
	case !s.Log.HasVectors():
		return "The log lacks records until the next start of the server."
	case !s.Log.HasHistory():
		return "The log lacks documents until the next start of the server."
	}
	return ""
}

// tryRound of a compaction. After an error, the next round begins again.
func (k *Keeper) tryRound(ctx context.Context, wanted int64) (round, error) {
	result, err := k.compact(ctx, wanted)
	switch {
	case err == nil:
		return result, nil
	case errors.Is(err, log.ErrOutdated), sqlite.IsBusy(err), ctx.Err() != nil:
		return round{worked: true}, k.release()
	}
	return round{failure: err}, errors.Join(err, k.release())
}

// open the database for compactions, unless it is open and has the same tables.
func (k *Keeper) open(ctx context.Context) error {
	if k.compactor != nil {
		if schema, err := k.compactor.Number(ctx, `PRAGMA schema_version`); err != nil || schema == k.pace.Schema {
			return err
		}
		if err := k.release(); err != nil {
			return err
		}
	}
	v, err := chromadb.OpenAny(ctx, k.Folder, sqlite.OpenRunning)
	if err != nil {
		return err
	}
	k.pace = &log.RunningPace{Running: v, IsWALFull: brake.IsPaused}
	k.compactor, err = log.NewCompactor(ctx, v, k.pace)
	if err != nil {
		return err
	}
	k.pace.Schema, err = v.Number(ctx, `PRAGMA schema_version`)
	if err != nil {
		return err
	}
	if edits, err := chromadb.ReadEdits(ctx, v); err != nil || !edits.Watched || edits.Any() {
		return errors.Join(log.ErrOutdated, err)
	}
	// Chroma 1.x may be migrating a folder of 0.x, or the server may have been reset.
	migrations, err := chromadb.Layout(ctx, v)
	complete, readErr := chromadb.HasSchema(ctx, v, chromadb.HistorySchema)
	if err != nil || readErr != nil || !complete || len(migrations.Formats()) == 0 {
		return errors.Join(log.ErrOutdated, err, readErr)
	}
	return nil
}

// compact for one round. The bytes that a waiting write wants count as used.
func (k *Keeper) compact(ctx context.Context, wanted int64) (result round, err error) {
	if k.History < 0 {
		return result, fmt.Errorf("the history %s is negative: set 0s or more", k.History)
	}
	if err := k.open(ctx); err != nil {
		return result, err
	}
	now := time.Now()
	k.pace.Stop = ctx.Done()
	disk, err := sqlite.Space(ctx, k.compactor)
	if err != nil {
		return result, err
	}
	version, err := k.pace.Version(ctx)
	quiet := version == k.idle.version && now.Sub(k.idle.since).Abs() < idleInterval
	if err != nil || quiet && !disk.Less(wanted).Short() {
		return round{worked: true}, err
	}
	if waits, err := k.pace.WaitsForReader(ctx); err != nil || waits {
		return round{worked: true}, err
	}
	result, err = k.merge(ctx, now, disk, wanted, func() bool { return time.Since(now) < longestRound })
	if err != nil {
		return round{}, err
	}
	k.idle.since = (time.Time{})
	if !result.unfinished {
		k.idle.version, k.idle.since = version, now
	}
	return result, nil
}

// merge the entries that are older than the history, and younger ones if space is short.
func (k *Keeper) merge(
	ctx context.Context, now time.Time, disk filesystem.Space, wanted int64, hasTime func() bool,
) (round, error) {
	collections, err := chromadb.Positions(ctx, k.compactor)
	if err == nil {
		err = k.compactor.ForgetOthers(ctx, collections)
	}
	if err != nil {
		return round{}, err
	}
	old, result := log.AnyAge(now), round{worked: true}
	if k.History > 0 {
		old.Cutoff = now.Add(-k.History).Unix() - 1 // The last second can have younger entries.
	}
	k.pace.Pause = log.UsualPause
	if disk.Less(wanted).Short() {
		k.pace.Pause = log.ShortPause
	}
	goOn := func() (bool, error) {
		result.unfinished = !hasTime()
		return !result.unfinished, ctx.Err()
	}
	// Each collection gets a turn in each round, so that a large one, or one that fails, keeps no other waiting.
	if i := slices.IndexFunc(collections, func(c chromadb.Collection) bool { return c.ID == k.failed }); i >= 0 {
		collections = slices.Concat(collections[i+1:], collections[:i+1])
	}
	for i := range collections {
		if err := k.compactor.Compact(ctx, &collections[i], collections[i].Mergeable(), old, goOn); err != nil {
			k.failed = collections[i].ID
			return round{}, err
		}
	}
	before, err := chromadb.HistorySince(ctx, k.compactor)
	if err != nil {
		return round{}, err
	}
	result.regained = before.Unix() <= old.Cutoff
	disk, err = sqlite.Space(ctx, k.compactor)
	if err != nil || result.unfinished || !disk.Less(wanted).Short() {
		return result, err
	}
	// Deleted collections give way first.
	if next, err := deleted.Next(ctx, k.compactor, deleted.Limit{NeedsSpace: true}); err != nil || next.ID != "" {
		return result, err
	}
	err = k.compactor.Shorten(ctx, collections, now, wanted, goOn)
	after, readErr := chromadb.HistorySince(ctx, k.compactor)
	result.shortened = after.After(before) && after.Unix() > old.Cutoff
	return result, errors.Join(err, readErr)
}
