// Package immutable reads a volume without changing it.
package immutable

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// ErrUnfinished says that the journal has an unfinished write.
var ErrUnfinished = errors.New("the journal of the database has an unfinished write")

// Migrations of the volume in a folder, which can be mounted read-only. No server may write to it meanwhile.
func Migrations(ctx context.Context, folder string) (chromadb.Migrations, error) {
	file, err := filepath.Abs(filepath.Join(folder, sqlite.Database))
	if err != nil {
		return chromadb.Migrations{}, fmt.Errorf("cannot find the database: %w", err)
	}
	// SQLite would take a missing file for an empty database.
	if _, err := os.Stat(file); err != nil {
		return chromadb.Migrations{}, fmt.Errorf("cannot find the database: %w", err)
	}
	// SQLite ignores the journal of an immutable database, so the journal must not have an unfinished write.
	for _, journal := range []string{file + "-journal", file + "-wal"} {
		if info, err := os.Stat(journal); err == nil && info.Size() > 0 {
			return chromadb.Migrations{}, fmt.Errorf("cannot read %s: %w", file, ErrUnfinished)
		}
	}
	db, err := sqlite.Immutable(ctx, folder)
	if err != nil {
		return chromadb.Migrations{}, err
	}
	defer db.Close()
	return chromadb.ReadMigrations(ctx, db)
}
