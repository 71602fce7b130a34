package keeper

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

const (
	// creationInterval is how often a Keeper looks for a new database. Chroma deletes the log after the first 1,000
	// records.
	creationInterval = 100 * time.Millisecond
	// heartbeatInterval is how often it asks a new version, so that the first backup knows of the answer.
	heartbeatInterval = time.Second
	// mergeInterval is how often it looks for entries to merge, and settingsInterval for a changed setting or a full
	// volume.
	mergeInterval, settingsInterval = 2 * time.Second, 10 * time.Second
	// longestRound of a compaction, after which it looks at the settings and at the space again.
	longestRound = 5 * time.Second
	// idleInterval is how often it looks for entries that have become old enough, while the server writes nothing.
	idleInterval = time.Minute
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

	// working is locked during a round, because a refused write can ask for one at any time.
	working sync.Mutex
	// isOpen is true from Keep until Close.
	isOpen    bool
	compactor *log.Compactor
	pace      *log.RunningPace
	tuner     tuner
	// failed is the collection whose compaction has failed last.
	failed string
	// idle is the version of the data in which the last round found nothing more to merge, and when.
	idle struct {
		version int64
		since   time.Time
	}
}

// A round of a compaction.
type round struct {
	// worked says that the compaction has run without a lasting failure.
	worked bool
	// unfinished says that more entries are old enough.
	unfinished bool
	// shortened says that the round has merged entries that are younger than the history, and regained that the log has
	// all of its history.
	shortened, regained bool
	// failure that a later round will probably have too.
	failure error
	// answered says that the server has answered since its migrations.
	answered bool
	// expired is the last second whose deleted collections are older than the history.
	expired int64
	// wanted are the bytes that a refused write is waiting for.
	wanted int64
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
	} else if r.worked {
		s.CompactionFailure = ""
	}
	return s.Log != before.Log || s.CompactionFailure != before.CompactionFailure
}

// Keep does what is due, and returns when to call it again. It returns 0 while entries wait for their compaction. It
// also keeps the log if the context has ended. The error is ErrEmpty until a new server has created its tables.
func (k *Keeper) Keep(ctx context.Context) (wait time.Duration, err error) {
	k.working.Lock()
	defer k.working.Unlock()
	k.isOpen = true
	return k.keepFor(ctx, 0)
}

// giveUpHistory for one round, until a write of the wanted bytes leaves the volume with enough space.
func (k *Keeper) giveUpHistory(ctx context.Context, wanted int64) error {
	k.working.Lock()
	defer k.working.Unlock()
	if !k.isOpen || ctx.Err() != nil {
		return ctx.Err()
	}
	_, err := k.keepFor(ctx, wanted)
	return err
}

func (k *Keeper) keepFor(ctx context.Context, wanted int64) (wait time.Duration, err error) {
	s, err := state.Read(k.Folder)
	if err != nil {
		return settingsInterval, err
	}
	result, wait := round{}, settingsInterval
	if began := time.Now(); whyNotCompacted(s) == "" {
		result, err = k.tryRound(ctx, wanted)
		wait = min(max(mergeInterval, 2*time.Since(began)), settingsInterval)
	} else {
		err = k.release()
	}
	result.wanted = wanted
	if k.History >= 0 {
		result.expired = time.Now().Add(-k.History).Unix()
	}
	result.answered = (s.Migration.Pending || s.Record.AwaitsAnswer()) && k.Answers != nil && k.Answers(ctx)
	if s.Record.AwaitsAnswer() && k.Answers != nil && !result.answered {
		wait = heartbeatInterval
	}
	// Clients can write as soon as the server answers, so the triggers must follow quickly.
	if s.Migration.Pending && !result.answered {
		wait = creationInterval
	}
	if k.State != nil {
		k.State.Lock()
		defer k.State.Unlock()
	}
	keepErr := keep(context.WithoutCancel(ctx), k.Folder, result)
	if keepErr == nil {
		// A stop interrupts the tuning, and that is no failure.
		if tuneErr := k.tuner.follow(ctx, k.Folder); ctx.Err() == nil {
			err = errors.Join(err, tuneErr)
		}
	}
	switch {
	case errors.Is(keepErr, chromadb.ErrEmpty):
		return creationInterval, keepErr
	case result.unfinished && keepErr == nil:
		return 0, err
	default:
		return wait, errors.Join(err, keepErr)
	}
}

// Close the database.
func (k *Keeper) Close() error {
	k.working.Lock()
	defer k.working.Unlock()
	k.isOpen = false
	return k.release()
}

// release the database until the next round.
func (k *Keeper) release() error {
	if k.compactor == nil {
		return nil
	}
	defer func() { k.compactor, k.idle.since = nil, time.Time{} }()
	return k.pace.Close()
}
