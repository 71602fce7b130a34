package keeper

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// LeaveWAL ends SQLite's WAL mode after the server has ended. The next Pod can lack the agent, and in this mode Chroma
// alone acknowledges writes that it never stores, once its disk has been full.
func LeaveWAL(ctx context.Context, folder string) error {
	if _, err := os.Stat(filepath.Join(folder, sqlite.Database)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	db, err := sqlite.OpenRunning(ctx, folder)
	if err != nil {
		return unlessMalformed(err)
	}
	inWAL, err := sqlite.InWALMode(ctx, db)
	if err := errors.Join(err, db.Close()); err != nil || !inWAL {
		return unlessMalformed(err)
	}
	if s, err := state.Read(folder); err == nil && s.Prepared != nil && !s.LeftWAL {
		s.LeftWAL = true
		_ = state.Write(folder, s) // Without the note, only a check that succeeds resumes the mode.
	}
	return unlessMalformed(sqlite.SwitchJournal(ctx, folder, false))
}

// unlessMalformed drops the error of a database that no server can open either.
func unlessMalformed(err error) error {
	if sqlite.IsMalformed(err) {
		return nil
	}
	return err
}
