package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	// untilCreated is how often a Keeper looks for a new database. Chroma deletes the log after the first 1,000 records.
	untilCreated = 100 * time.Millisecond
	// untilWritten is how often it looks for entries to merge, and untilChanged for a changed setting or a full volume.
	untilWritten, untilChanged = 2 * time.Second, 10 * time.Second
	// longestRound of a compaction, after which it looks at the settings and at the space again.
	longestRound = 5 * time.Second
	// untilAged is how often it looks for entries that have become old enough, while the server writes nothing.
	untilAged = time.Minute
)

// A Keeper keeps the log of a running server, and compacts it. Close it before another program prepares the volume.
type Keeper struct {
	// Folder of the volume.
	Folder string
	// History is how long the log keeps old states.
	History time.Duration
	// State is locked while its file changes. It can be nil.
	State sync.Locker

	compactor *compactor
	pace      *beside
	// failed is the collection whose compaction has failed last.
	failed string
	// idle is the version of the data in which the last round found nothing more to merge, and when.
	idle struct {
		version int64
		since   time.Time
	}
}

// A reserve says whether a compaction can still free space.
type reserve int

const (
	// reserveNone: the log has only the present, or cannot be compacted.
	reserveNone reserve = iota
	reserveLeft
)

// A round of a compaction.
type round struct {
	reserve reserve
	// unfinished says that more entries are old enough.
	unfinished bool
	// shortened says that the round has merged entries that are younger than the history, and regained that the log has all of its history.
	shortened, regained bool
	// failure that a later round will probably have too.
	failure error
}

// note a round in the state, and say whether it has changed.
func (s *state) note(r round) (changed bool) {
	shortened, failure := r.shortened || s.HistoryShortened && !r.regained, s.CompactionFailure
	if r.failure != nil {
		failure = r.failure.Error()
	} else if r.reserve == reserveLeft {
		failure = ""
	}
	changed = shortened != s.HistoryShortened || failure != s.CompactionFailure
	s.HistoryShortened, s.CompactionFailure = shortened, failure
	return changed
}

// Keep does what is due, and returns when to call it again. It returns 0 while entries wait for their compaction. It also keeps the log if
// the context has ended. The error is ErrEmpty until a new server has created its tables.
func (k *Keeper) Keep(ctx context.Context) (wait time.Duration, err error) {
	s, err := readState(k.Folder)
	if err != nil {
		return untilChanged, err
	}
	result, wait := round{}, untilChanged
	if began := time.Now(); s.whyNotCompacted() == "" {
		result, err = k.tryRound(ctx)
		wait = min(max(untilWritten, 2*time.Since(began)), untilChanged)
	} else {
		err = k.Close()
	}
	if k.State != nil {
		k.State.Lock()
		defer k.State.Unlock()
	}
	switch failed := keep(context.WithoutCancel(ctx), k.Folder, result); {
	case errors.Is(failed, ErrEmpty):
		return untilCreated, failed
	case result.unfinished && failed == nil:
		return 0, err
	default:
		return wait, errors.Join(err, failed)
	}
}

// tryRound of a compaction. After an error, the next round begins again.
func (k *Keeper) tryRound(ctx context.Context) (round, error) {
	result, err := k.compact(ctx)
	switch {
	case err == nil:
		return result, nil
	case errors.Is(err, errOutdated), isBusy(err), ctx.Err() != nil:
		return round{reserve: reserveLeft}, k.Close()
	}
	return round{failure: err}, errors.Join(err, k.Close())
}

// Close the database.
func (k *Keeper) Close() error {
	if k.compactor == nil {
		return nil
	}
	defer func() { k.compactor, k.idle.since = nil, time.Time{} }()
	return k.compactor.Close()
}

// whyNotCompacted says why the log of a running server is not compacted. Empty: it is.
func (s state) whyNotCompacted() string {
	switch running := s.Record.Running(); {
	case running.IsZero():
		return "The agent has not prepared the volume."
	case !knownChroma(running):
		return fmt.Sprintf("The agent does not compact the log of %s, because it does not know this version.", running.Title())
	case !s.KeepLog:
		return "The agent does not keep the log."
	case !s.LogComplete:
		return "The log lacks records until the next start of the server."
	case !s.WholeLog:
		return "The log lacks documents until the next start of the server."
	}
	return ""
}

// open the database for compactions, unless it is open and has the same tables.
func (k *Keeper) open(ctx context.Context) error {
	if k.compactor != nil {
		if schema, err := k.compactor.number(ctx, `PRAGMA schema_version`); err != nil || schema == k.pace.schema {
			return err
		}
		if err := k.Close(); err != nil {
			return err
		}
	}
	v, err := open(ctx, k.Folder)
	if err != nil {
		return err
	}
	k.pace = &beside{Volume: v}
	if k.compactor, err = newCompactor(ctx, v, k.pace); err != nil {
		return err
	}
	if k.pace.schema, err = v.number(ctx, `PRAGMA schema_version`); err != nil {
		return err
	}
	// Chroma 1.x may be migrating a folder of 0.x, or the server may have been reset.
	migrations, err := read(ctx, v.database)
	if complete, failed := v.hasSchema(ctx, historySchema); err != nil || failed != nil || !complete || len(migrations.Formats()) == 0 {
		return errors.Join(errOutdated, err, failed)
	}
	// In WAL mode, a power failure can then undo the last compactions, but only whole ones. A sync would keep the server waiting.
	if mode, err := v.journalMode(ctx); err != nil || mode != journalWAL {
		return err
	}
	return v.exec(ctx, `PRAGMA synchronous = NORMAL`)
}

// compact for one round.
func (k *Keeper) compact(ctx context.Context) (result round, err error) {
	if k.History < 0 {
		return result, fmt.Errorf("the history %s is negative: set 0s or more", k.History)
	}
	if err := k.open(ctx); err != nil {
		return result, err
	}
	now := time.Now()
	k.pace.stop = ctx.Done()
	disk, err := k.compactor.disk(ctx)
	if err != nil {
		return result, err
	}
	version, err := k.compactor.number(ctx, `PRAGMA data_version`)
	if quiet := version == k.idle.version && now.Sub(k.idle.since).Abs() < untilAged; err != nil || quiet && !disk.short() {
		return round{reserve: reserveLeft}, err
	}
	if waits, err := k.pace.waitsForReader(ctx); err != nil || waits {
		return round{reserve: reserveLeft}, err
	}
	result, err = k.merge(ctx, now, disk, func() bool { return time.Since(now) < longestRound })
	if err != nil {
		return round{}, err
	}
	if k.idle.since = (time.Time{}); !result.unfinished {
		k.idle.version, k.idle.since = version, now
	}
	return result, nil
}

// merge the entries that are older than the history, and younger ones if space is short.
func (k *Keeper) merge(ctx context.Context, now time.Time, disk disk, hasTime func() bool) (round, error) {
	collections, err := k.compactor.positions(ctx)
	if err == nil {
		err = k.compactor.forgetOthers(ctx, collections)
	}
	if err != nil {
		return round{}, err
	}
	old, result := anyAge(now), round{reserve: reserveLeft}
	if k.History > 0 {
		old.cutoff = now.Add(-k.History).Unix() - 1 // The last second can have younger entries.
	}
	if k.pace.pause = usualPause; disk.short() {
		k.pace.pause = shortPause
	}
	goOn := func() (bool, error) {
		result.unfinished = !hasTime()
		return !result.unfinished, ctx.Err()
	}
	// Each collection gets a turn in each round, so that a large one, or one that fails, keeps no other waiting.
	if i := slices.IndexFunc(collections, func(c Collection) bool { return c.ID == k.failed }); i >= 0 {
		collections = slices.Concat(collections[i+1:], collections[:i+1])
	}
	for i := range collections {
		if err := k.compactor.compact(ctx, &collections[i], collections[i].mergeable(), old, goOn); err != nil {
			k.failed = collections[i].ID
			return round{}, err
		}
	}
	before, err := k.compactor.historySince(ctx)
	if err != nil {
		return round{}, err
	}
	result.regained = before.Unix() <= old.cutoff
	if disk, err = k.compactor.disk(ctx); err != nil || result.unfinished || !disk.short() {
		return result, err
	}
	exhausted, err := k.compactor.shorten(ctx, collections, now, goOn)
	if exhausted {
		result.reserve = reserveNone
	}
	after, failed := k.compactor.historySince(ctx)
	result.shortened = after.After(before) && after.Unix() > old.cutoff
	return result, errors.Join(err, failed)
}
