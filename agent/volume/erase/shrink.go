package erase

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Shrink the database. Unlike VACUUM, a copy needs no journal and no temporary file of the same size. The indexes of the
// collections that are left keep their times, which show how old a damaged index is.
func Shrink(ctx context.Context, db *sqlite.Stopped, left []chromadb.Collection) (err error) {
	file := filepath.Join(db.Folder(), sqlite.Database)
	copied := filepath.Join(db.Folder(), repair.FileShrunk)
	info, err := os.Stat(file)
	if err != nil {
		return fmt.Errorf("cannot shrink the database: %w", err)
	}
	// This frees the space of the WAL. SQLite would also apply the WAL of the old file to the new one.
	if err := db.Exec(ctx, `PRAGMA journal_mode = DELETE`); err != nil {
		return err
	}
	defer func() {
		disk, failed := filesystem.Read(db.Folder())
		if failed == nil {
			_, failed = db.SetJournal(context.WithoutCancel(ctx), disk.Local)
		}
		err = errors.Join(err, failed)
	}()
	if _, err := os.Stat(file + "-wal"); !errors.Is(err, fs.ErrNotExist) {
		return errors.New("cannot shrink the database, because another program uses it")
	}
	defer func() { err = errors.Join(err, os.RemoveAll(copied)) }()
	if err := db.Exec(ctx, `VACUUM INTO ?`, copied); err != nil {
		return err
	}
	if err := errors.Join(os.Chmod(copied, info.Mode()), filesystem.Sync(db.Folder())); err != nil {
		return fmt.Errorf("cannot shrink the database: %w", err)
	}
	if err := errors.Join(os.Rename(copied, file), filesystem.Sync(db.Folder()), db.Reconnect(ctx)); err != nil {
		return fmt.Errorf("cannot replace the database: %w", err)
	}
	return repair.TouchIndexes(ctx, db, left)
}
