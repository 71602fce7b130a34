package watch

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// leastCheckPause is the shortest time between two checks of the database.
const leastCheckPause = 10 * time.Second

// suspect the database. Only the agent's own check decides, because the copy of a backup can be damaged by itself.
func (s *sidecar) suspect() {
	select {
	case s.suspicions <- struct{}{}:
	default: // A check is already waiting.
	}
}

// suspectAfter an error of a query, which can be nil.
func (s *sidecar) suspectAfter(err error) {
	if sqlite.IsMalformed(err) {
		s.suspect()
	}
}

// watchForDamage until the Pod ends. An error that repeats in a healthy database must not keep the disk busy.
func (s *sidecar) watchForDamage(ctx context.Context, log func(error)) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.suspicions:
		}
		began := time.Now()
		if err := s.checkDatabase(ctx); err != nil && ctx.Err() == nil {
			log(err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(max(leastCheckPause, 10*time.Since(began))):
		}
	}
}

// checkDatabase and note its damage. The Pod can end first, so the next start checks it too.
func (s *sidecar) checkDatabase(ctx context.Context) error {
	if s.knownDamage() != "" {
		return nil
	}
	noteErr := s.locked(func() error { return keeper.CheckAll(s.Folder) })
	checkErr := sqlite.CheckRunning(ctx, s.Folder)
	if errors.Is(checkErr, sqlite.ErrDatabaseDamaged) {
		noteErr = s.locked(func() error { return state.NoteDamage(s.Folder, checkErr) })
	}
	return errors.Join(checkErr, noteErr)
}

// knownDamage is the message of the failed check. Empty: the volume remembers none.
func (s *sidecar) knownDamage() string {
	if stored, err := state.Read(s.Folder); err == nil && stored.IsDamaged() {
		return stored.Prepared.Message
	}
	return ""
}
