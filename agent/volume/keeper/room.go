package keeper

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

const (
	// mostRemedies for one refusal. Deleted collections, the history and the WAL each take one, and other writes can take
	// the room meanwhile.
	mostRemedies = 8
	// othersInterval is how often to look whether the running requests have ended.
	othersInterval = 100 * time.Millisecond
	// trimInterval is how often to try to empty the WAL. After longestTrim, a reader like a backup is holding it.
	trimInterval, longestTrim = 20 * time.Millisecond, 2 * time.Second
)

// A RoomMaker gives up history for a write that the brake has refused. The compaction alone cannot prevent such
// refusals: it runs only every few seconds, and does not know how large the next write is.
type RoomMaker struct {
	Gauge  *Gauge
	Keeper *Keeper
	// Log gets the errors. The client only gets the refusal.
	Log func(error)

	// making is locked for one write at a time. The next one often finds room already.
	making  sync.Mutex
	trimmer sqlite.Trimmer
}

// MayRefuse says whether the volume can have a brake.
func (m *RoomMaker) MayRefuse() bool { return !m.Gauge.hasNoBrake.Load() }

// MakeRoom returns true as soon as the stored budget suffices for a demand. It returns false if no history can make
// that much room, or when the context ends.
func (m *RoomMaker) MakeRoom(ctx context.Context, demand brake.Demand) bool {
	result := make(chan bool, 1)
	go func() { // A running round of the compaction must not keep the client waiting beyond its context.
		m.making.Lock()
		defer m.making.Unlock()
		hasRoom, err := m.makeRoom(ctx, demand)
		if err != nil && ctx.Err() == nil {
			m.Log(err)
		}
		result <- hasRoom
	}()
	select {
	case hasRoom := <-result:
		return hasRoom
	case <-ctx.Done():
		return false
	}
}

func (m *RoomMaker) makeRoom(ctx context.Context, demand brake.Demand) (bool, error) {
	for tried := 0; tried < mostRemedies && ctx.Err() == nil; tried++ {
		remedy, err := m.Gauge.lookFor(ctx, demand)
		if err != nil {
			return false, err
		}
		switch remedy {
		case brake.NoRemedy:
			return false, nil
		case brake.Repeat:
			return true, nil
		case brake.AwaitOthers:
			tried-- // Only the context limits this.
			time.Sleep(othersInterval)
		case brake.EmptyWAL:
			if emptied, err := m.emptyWAL(ctx); !emptied {
				return false, err
			}
		case brake.GiveUpHistory:
			if err := m.Keeper.giveUpHistory(ctx, demand.Bytes); err != nil {
				return false, err
			}
		}
	}
	return false, nil
}

// emptyWAL, unless a long reader holds it.
func (m *RoomMaker) emptyWAL(ctx context.Context) (emptied bool, err error) {
	db, err := sqlite.OpenRunning(ctx, m.Gauge.Folder)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	m.trimmer.Forget()
	size := sqlite.StatWAL(db.Folder()).Size
	for began := time.Now(); err == nil && time.Since(began) < longestTrim; time.Sleep(trimInterval) {
		err = m.trimmer.Trim(ctx, db, 0)
		// Another write can follow at once, so a smaller file is all that can be seen.
		before := size
		if size = sqlite.StatWAL(db.Folder()).Size; size == 0 || size < before {
			return true, err
		}
	}
	return false, err
}
