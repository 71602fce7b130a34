// Package chromadb has what is specific to the database of single-node Chroma and VecturaDB: its tables, its formats, and what the agent adds to them.
package chromadb

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Starts of a server of Chroma 1.x: each one adds a row to this table.
func Starts(ctx context.Context, db sqlite.Reader) (count int, err error) {
	if exists, err := db.Has(ctx, "acquire_write", "id"); err != nil || !exists {
		return 0, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&count) }, `SELECT count(*) FROM acquire_write`)
	return count, err
}

var (
	// ErrEmpty says that no server has opened the volume yet.
	ErrEmpty = errors.New("the volume has no data")
	// ErrUnknownFormat says that no known release wrote the data. Such a volume is only read.
	ErrUnknownFormat = errors.New("unknown data format")
)

// CheckMigrations returns an error if the agent does not know the layout of the tables.
func CheckMigrations(ctx context.Context, db sqlite.Reader) error {
	_, err := Layout(ctx, db)
	return err
}

// A Connect function is sqlite.Alone or sqlite.Beside.
type Connect[H sqlite.Handle] func(ctx context.Context, folder string) (H, error)

// Open the data in a folder, if the agent knows the layout of its tables.
func Open[H sqlite.Handle](ctx context.Context, folder string, connect Connect[H]) (none H, _ error) {
	db, err := OpenAny(ctx, folder, connect)
	if err != nil {
		return none, err
	}
	if err := CheckMigrations(ctx, db); err != nil {
		return none, errors.Join(err, db.Close())
	}
	return db, nil
}

// OpenAny opens data of any format.
func OpenAny[H sqlite.Handle](ctx context.Context, folder string, connect Connect[H]) (none H, _ error) {
	if info, err := os.Stat(filepath.Join(folder, sqlite.Database)); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		return none, ErrEmpty
	}
	db, err := connect(ctx, folder)
	if err != nil {
		return none, err
	}
	// A server that was killed at its first start leaves a database without data.
	tables, err := db.Number(ctx, `SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name NOT IN ('migrations', 'acquire_write')`)
	if err == nil && tables == 0 {
		err = ErrEmpty
	}
	if err == nil {
		err = sqlite.CheckLastPage(ctx, db)
	}
	if err != nil {
		return none, errors.Join(err, db.Close())
	}
	return db, nil
}

// IsEmpty says that no server has data in a folder. Damaged data counts as data, and prepare.Run reports the damage.
func IsEmpty(ctx context.Context, folder string) bool {
	v, err := OpenAny(ctx, folder, sqlite.OpenStopped)
	if err == nil {
		_ = v.Close() // It was only read.
	}
	return errors.Is(err, ErrEmpty)
}
