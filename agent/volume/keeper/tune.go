package keeper

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/agent/volume/tuning"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A tuner tunes a new database, which prepare has not seen.
type tuner struct{ isDone bool }

// follow the database in a folder until it is tuned.
func (t *tuner) follow(ctx context.Context, folder string) (err error) {
	if t.isDone || loss.IsMarked(folder) {
		return nil
	}
	s, err := state.Read(folder)
	if err != nil || s.Tuning == "" || s.Tuning == v1alpha1.TuningNone || !s.MayAddTables() {
		return err
	}
	db, err := chromadb.OpenAny(ctx, folder, sqlite.OpenRunning)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	if !mayTune(ctx, db) {
		return nil
	}
	change, err := tuning.Plan(ctx, db, s.Tuning, tuning.Running)
	if err == nil && len(change) > 0 {
		how := briefly()
		how.Insist = 0 // No request may fail for it.
		err = db.Write(ctx, how, func(db sqlite.Writer) error { return change.Apply(ctx, db) })
	}
	t.isDone = err == nil
	if sqlite.IsBusy(err) {
		return nil
	}
	return err
}

// mayTune once the server has migrated the data and has made its first write, and while the disk has room.
func mayTune(ctx context.Context, db *sqlite.Running) bool {
	_, settingErr := chromadb.KeepsLog(ctx, db)
	disk, spaceErr := sqlite.Space(ctx, db)
	return errors.Join(chromadb.CheckMigrations(ctx, db), settingErr, spaceErr) == nil && !disk.Short()
}
