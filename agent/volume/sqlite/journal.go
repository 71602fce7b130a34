package sqlite

import (
	"context"
	"errors"
)

// SwitchJournal of the database in a folder to WAL mode, or back to the rollback journal. It fails while another
// connection is open.
func SwitchJournal(ctx context.Context, folder string, toWAL bool) (err error) {
	db, err := OpenStopped(ctx, folder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	withoutWAL, err := db.SetJournal(ctx, toWAL)
	if err == nil && withoutWAL == toWAL {
		return errors.New("SQLite has kept its journal mode")
	}
	return err
}
