package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

const (
	// untilCreated is how often a Keeper looks for a new database. Chroma deletes the log after the first 1,000 records.
	untilCreated = 100 * time.Millisecond
	// untilAnswered is how often it asks a new version, so that the first backup knows of the answer.
	untilAnswered = time.Second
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
	// Answers says whether the server answers its heartbeat, and so has finished its migrations. It can be nil.
	Answers func(context.Context) bool

	compactor *log.Compactor
	pace      *log.RunningPace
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
	// answered says that the server has answered since its migrations.
	answered bool
	// expired is the last second whose deleted collections are older than the history.
	expired int64
}

// note a round in the state, and say whether it has changed.
func note(s *state.State, r round) (changed bool) {
	before := *s
	if r.shortened {
		s.Log = s.Log.After(state.HistoryShortened)
	} else if r.regained {
		s.Log = s.Log.After(state.HistoryRegained)
	}
	if r.failure != nil {
		s.CompactionFailure = r.failure.Error()
	} else if r.reserve == reserveLeft {
		s.CompactionFailure = ""
	}
	return s.Log != before.Log || s.CompactionFailure != before.CompactionFailure
}

// Keep does what is due, and returns when to call it again. It returns 0 while entries wait for their compaction. It also keeps the log if
// the context has ended. The error is ErrEmpty until a new server has created its tables.
func (k *Keeper) Keep(ctx context.Context) (wait time.Duration, err error) {
	s, err := state.Read(k.Folder)
	if err != nil {
		return untilChanged, err
	}
	result, wait := round{}, untilChanged
	if began := time.Now(); whyNotCompacted(s) == "" {
		result, err = k.tryRound(ctx)
		wait = min(max(untilWritten, 2*time.Since(began)), untilChanged)
	} else {
		err = k.Close()
	}
	if k.History >= 0 {
		result.expired = time.Now().Add(-k.History).Unix()
	}
	result.answered = (s.Migration.Pending || s.Record.AwaitsAnswer()) && k.Answers != nil && k.Answers(ctx)
	if s.Record.AwaitsAnswer() && k.Answers != nil && !result.answered {
		wait = untilAnswered
	}
	if s.Migration.Pending && !result.answered { // Clients can write as soon as the server answers, so the triggers must follow quickly.
		wait = untilCreated
	}
	if k.State != nil {
		k.State.Lock()
		defer k.State.Unlock()
	}
	switch failed := keep(context.WithoutCancel(ctx), k.Folder, result); {
	case errors.Is(failed, chromadb.ErrEmpty):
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
	case errors.Is(err, log.ErrOutdated), sqlite.IsBusy(err), ctx.Err() != nil:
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
	return k.pace.Close()
}

// whyNotCompacted says why the log of a running server is not compacted. Empty: it is.
func whyNotCompacted(s state.State) string {
	switch running := s.Record.Running(); {
	case running.IsZero():
		return "The agent has not prepared the volume."
	case !running.Known():
		return fmt.Sprintf("The agent does not compact the log of %s, because it does not know this version.", running.Title())
	case !s.KeepLog:
		return "The agent does not keep the log."
	case !s.Log.HasVectors():
		return "The log lacks records until the next start of the server."
	case !s.Log.HasHistory():
		return "The log lacks documents until the next start of the server."
	}
	return ""
}

// open the database for compactions, unless it is open and has the same tables.
func (k *Keeper) open(ctx context.Context) error {
	if k.compactor != nil {
		if schema, err := k.compactor.Number(ctx, `PRAGMA schema_version`); err != nil || schema == k.pace.Schema {
			return err
		}
		if err := k.Close(); err != nil {
			return err
		}
	}
	v, err := chromadb.OpenAny(ctx, k.Folder, sqlite.OpenRunning)
	if err != nil {
		return err
	}
	k.pace = &log.RunningPace{Running: v}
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
	if complete, failed := chromadb.HasSchema(ctx, v, chromadb.HistorySchema); err != nil || failed != nil || !complete || len(migrations.Formats()) == 0 {
		return errors.Join(log.ErrOutdated, err, failed)
	}
	return nil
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
	k.pace.Stop = ctx.Done()
	disk, err := sqlite.Space(ctx, k.compactor)
	if err != nil {
		return result, err
	}
	version, err := k.pace.Version(ctx)
	if quiet := version == k.idle.version && now.Sub(k.idle.since).Abs() < untilAged; err != nil || quiet && !disk.Short() {
		return round{reserve: reserveLeft}, err
	}
	if waits, err := k.pace.WaitsForReader(ctx); err != nil || waits {
		return round{reserve: reserveLeft}, err
	}
	result, err = k.merge(ctx, now, disk, func() bool { return time.Since(now) < longestRound })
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
func (k *Keeper) merge(ctx context.Context, now time.Time, disk filesystem.Space, hasTime func() bool) (round, error) {
	collections, err := chromadb.Positions(ctx, k.compactor)
	if err == nil {
		err = k.compactor.ForgetOthers(ctx, collections)
	}
	if err != nil {
		return round{}, err
	}
	old, result := log.AnyAge(now), round{reserve: reserveLeft}
	if k.History > 0 {
		old.Cutoff = now.Add(-k.History).Unix() - 1 // The last second can have younger entries.
	}
	k.pace.Pause = log.UsualPause
	if disk.Short() {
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
	if disk, err = sqlite.Space(ctx, k.compactor); err != nil || result.unfinished || !disk.Short() {
		return result, err
	}
	// Deleted collections give way first.
	if next, err := deleted.Next(ctx, k.compactor, deleted.Limit{NeedsSpace: true}); err != nil || next.ID != "" {
		return result, err
	}
	exhausted, err := k.compactor.Shorten(ctx, collections, now, goOn)
	if exhausted {
		result.reserve = reserveNone
	}
	after, failed := chromadb.HistorySince(ctx, k.compactor)
	result.shortened = after.After(before) && after.Unix() > old.Cutoff
	return result, errors.Join(err, failed)
}
