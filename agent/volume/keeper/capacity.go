package keeper

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/leftover"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/needs"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/sizing"
)

const (
	// GaugeInterval is how often to call Gauge.Look.
	GaugeInterval = 250 * time.Millisecond
	// quietInterval is how often a Gauge opens the database while nothing seems to change.
	quietInterval = 3 * time.Second
	// fullAfter is how long the volume must be full until that is reported. The compaction can be just behind.
	fullAfter = 3 * time.Second
	// restartAfter is how long the compaction gets to free the space of deleted records, before a restart does.
	restartAfter = 30 * time.Second
)

// A Gauge follows the space and the memory of a running server. It sets the brake, and notes the server's needs.
type Gauge struct {
	// Folder of the volume, and its Name for the errors of clients.
	Folder, Name string
	// Guard of the WAL, which gets its share of the volume.
	Guard *brake.Guard
	// Memory returns what the server uses, its limit, and the Unix time of its last kill for lack of memory. 0: unknown.
	Memory func() (used, limit, killedAt int64)
	// State is locked while its file changes.
	State sync.Locker

	// looking is locked during a look, because a refused write can ask for one at any time.
	looking sync.Mutex
	// hasNoBrake says that the last look has left the volume without a budget.
	hasNoBrake atomic.Bool
	// looked is the time of the last look at the database, and seen what that look found outside it.
	looked time.Time
	seen   outside
	// fullSince is zero while the volume has room.
	fullSince                     time.Time
	unsaved, memory, deletedSpace paced[int64]
	tables                        paced[brake.Tables]
	trend                         needs.Trend
	// deleted is the space that a restart would free, and deletedSince the time of its last change.
	deleted      int64
	deletedSince time.Time
}

// outside is what a Gauge knows without opening the database.
type outside struct {
	disk filesystem.Space
	// wal shows the writes into free pages, which spend the budget too.
	wal    sqlite.WALFile
	paused bool
}

// A paced value is kept twenty times as long as reading it took.
type paced[T any] struct {
	value T
	until time.Time
}

func (p *paced[T]) isDue() bool { return time.Now().After(p.until) }

func (p *paced[T]) get(read func() (T, error)) (_ T, err error) {
	if began := time.Now(); p.isDue() {
		if p.value, err = read(); err == nil {
			p.until = time.Now().Add(20 * time.Since(began))
		}
	}
	return p.value, err
}

// Look at the volume and the memory. It leaves data of an unknown format, and a damaged database, alone.
func (g *Gauge) Look(ctx context.Context) error {
	_, err := g.lookFor(ctx, brake.Demand{})
	return err
}

// lookFor a request that the brake has refused, and return the next step for it. The zero Demand is an ordinary look.
func (g *Gauge) lookFor(ctx context.Context, waiting brake.Demand) (_ brake.Remedy, err error) {
	g.looking.Lock()
	defer g.looking.Unlock()
	// Even a volume with much room needs this, because another program can fill its disk between two looks.
	_ = state.Reserve(g.Folder, g.State) // On a full volume, it is too late. The next look tries again.
	disk, err := filesystem.Read(g.Folder)
	if err != nil {
		return brake.NoRemedy, err
	}
	seen := outside{disk: disk, wal: sqlite.StatWAL(g.Folder), paused: g.Guard.IsPausing()}
	now := needs.Observation{}
	now.Memory, now.Limit, now.KilledAt = g.Memory()
	s, err := state.Read(g.Folder)
	isQuiet := waiting == brake.Demand{} && (seen == g.seen || brake.IsFarFromFull(disk))
	isNewNeed := s.Needs.Memory == 0 && sizing.NearLimit(now.Memory, now.Limit) || now.KilledAt > s.Needs.KilledAt || g.isSampleDue(now)
	if err != nil || isQuiet && !isNewNeed && time.Since(g.looked) < quietInterval {
		return brake.NoRemedy, err
	}
	if !s.MayAddTables() || s.Migration.Pending || loss.IsMarked(g.Folder) {
		g.hasNoBrake.Store(!s.MayAddTables())
		return brake.NoRemedy, nil
	}
	if g.looked.IsZero() { // The first look can take longer than the server's start.
		g.Guard.SetShare(brake.ShareOfWAL(disk, seen.wal.Size, 0))
	}
	db, err := chromadb.Open(ctx, g.Folder, sqlite.OpenRunning)
	if err != nil {
		return brake.NoRemedy, unlessUnready(err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	if _, err := chromadb.KeepsLog(ctx, db); err != nil { // A write would stop a server that is creating its tables.
		return brake.NoRemedy, unlessUnready(err)
	}
	g.seen, g.looked = seen, time.Now()
	at, next, err := g.planBrake(ctx, db, s, waiting, &now)
	if err != nil {
		return brake.NoRemedy, err
	}
	g.hasNoBrake.Store(next.Until.IsZero())
	writeErr := g.store(ctx, db, at.Stored, next) // A volume on which even this write fails must still be reported.
	now.Memory, err = g.expectedMemory(ctx, db, s, now)
	if err == nil && (now.Full || sizing.NearLimit(now.Memory, now.Limit)) {
		err = g.findDeleted(ctx, db, s, &now)
	}
	if err == nil {
		err = g.note(s, now)
	}
	return at.Remedy(), errors.Join(writeErr, err)
}

func (g *Gauge) isSampleDue(now needs.Observation) bool {
	return g.memory.isDue() && g.trend.IsDue(now.Memory, now.Limit, time.Now())
}

// expectedMemory is what the server uses, or is about to use.
func (g *Gauge) expectedMemory(ctx context.Context, db sqlite.Reader, s state.State, now needs.Observation) (int64, error) {
	isSampleDue := g.isSampleDue(now)
	if !isSampleDue && s.Needs.Memory == 0 {
		return now.Memory, nil
	}
	estimate, err := g.memory.get(func() (int64, error) { return needs.Memory(ctx, db) })
	if isSampleDue && err == nil {
		g.trend = g.trend.With(now.Memory, estimate, time.Now())
	}
	switch {
	case s.Needs.Memory > 0 && estimate > now.Limit: // The need lasts although the server has yet to load its indexes.
		return max(now.Memory, estimate), err
	case !sizing.NearLimit(now.Memory, now.Limit) && g.trend.Reaches(now.Memory, now.Limit, time.Now()):
		return now.Limit, err
	}
	return now.Memory, err
}

// store the next budget, unless it is the stored one.
func (g *Gauge) store(ctx context.Context, db *sqlite.Running, stored, next brake.Budget) error {
	if next == stored {
		return nil
	}
	how := sqlite.Write{Timeout: time.Second, WithoutReaders: true, Insist: 5 * time.Second, Stop: ctx.Done()}
	return db.Write(ctx, how, func(db sqlite.Writer) error {
		current, err := brake.Read(ctx, db)
		if err != nil {
			return err
		}
		if g.Guard.IsPausing() { // The pause can have begun meanwhile.
			next.Batch = 0
		}
		return brake.Write(ctx, db, next.LessSpent(stored, current), g.Name)
	})
}

func unlessUnready(err error) error {
	if errors.Is(err, chromadb.ErrEmpty) || errors.Is(err, chromadb.ErrUnknownFormat) {
		return nil
	}
	return err
}

// measure the volume, and give the WAL its share. The disk comes last, so that no concurrent write is missed. Only an
// exact measurement has all that the running requests and the indexes will take.
func (g *Gauge) measure(
	ctx context.Context, db sqlite.Reader, s state.State, waiting brake.Demand, exact bool,
) (at brake.Situation, err error) {
	at = brake.Situation{Waiting: waiting, WasFull: !g.fullSince.IsZero() || s.Needs.Full, Now: time.Now()}
	var storedErr, unappliedErr, unsavedErr, tablesErr error
	at.Stored, storedErr = brake.Read(ctx, db)
	if !brake.IsFarFromFull(g.seen.disk) {
		at.Tables, tablesErr = g.tables.get(func() (brake.Tables, error) { return brake.ReadTables(ctx, db) })
		if exact {
			at.Unapplied, unappliedErr = brake.Unapplied(ctx, db)
			g.unsaved.until = time.Time{}
		}
		at.Unsaved, unsavedErr = g.unsaved.get(func() (int64, error) { return brake.Unsaved(ctx, db) })
	}
	at.Disk, err = sqlite.Space(ctx, db)
	at.WAL, at.Paused = sqlite.StatWAL(g.Folder).Size, g.Guard.IsPausing()
	if err == nil {
		g.Guard.SetShare(brake.ShareOfWAL(at.Disk, at.WAL, at.Unsaved))
	}
	return at, errors.Join(err, storedErr, unappliedErr, unsavedErr, tablesErr)
}

// planBrake returns the situation and the next budget, and adds the space to an observation.
func (g *Gauge) planBrake(
	ctx context.Context, db sqlite.Reader, s state.State, waiting brake.Demand, now *needs.Observation,
) (at brake.Situation, next brake.Budget, err error) {
	at, err = g.measure(ctx, db, s, waiting, waiting != brake.Demand{})
	next, full := brake.Plan(at)
	// A larger budget must not give away the space that is taken by now.
	if err == nil && waiting == (brake.Demand{}) && next.Bytes > at.Stored.Bytes {
		at, err = g.measure(ctx, db, s, waiting, true)
		next, full = brake.Plan(at)
	}
	starts, startsErr := chromadb.Starts(ctx, db)
	if err := errors.Join(err, startsErr); err != nil {
		return at, at.Stored, err
	}
	if !next.Until.IsZero() && starts < s.FirstStart { // The server of this Pod has yet to start.
		next.Starts = 1
	}
	switch {
	case !full:
		g.fullSince = time.Time{}
	case g.fullSince.IsZero():
		g.fullSince = at.Now
	}
	now.Disk, now.Unsaved = at.Disk, at.Unsaved
	now.Full = full && (s.Needs.Full || time.Since(g.fullSince) > fullAfter)
	return at, next, nil
}

// findDeleted data that only a restart frees. Its space counts once the deletions have ended some time ago.
func (g *Gauge) findDeleted(ctx context.Context, db sqlite.Reader, s state.State, now *needs.Observation) error {
	left, err := leftover.Read(ctx, db)
	now.DeletedMemory = left.Memory
	if err != nil || !now.Full {
		return err
	}
	inIndexes, err := g.deletedSpace.get(func() (int64, error) {
		_, bytes, err := needs.Shrinkable(ctx, db)
		return bytes, err
	})
	deleted := left.Size
	if s.Log.HasVectors() {
		deleted += max(0, inIndexes-s.Unshrunk)
	}
	if deleted != g.deleted {
		g.deleted, g.deletedSince = deleted, time.Now()
	}
	if time.Since(g.deletedSince) > restartAfter {
		now.DeletedSpace = deleted
	}
	return err
}

// note the needs in the state, if they have changed.
func (g *Gauge) note(s state.State, now needs.Observation) error {
	now.FreeForIndexes = s.FreeForIndexes
	next := needs.Next(s.Needs, now)
	if next == s.Needs {
		return nil
	}
	g.State.Lock()
	defer g.State.Unlock()
	return state.Update(g.Folder, func(s *state.State) { s.Needs, s.Changed = next, true })
}
