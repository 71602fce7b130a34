package chromadb

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

var (
	// ErrUnfinished says that the journal has an unfinished write. The next server that opens the volume completes the write or undoes it.
	ErrUnfinished = errors.New("the journal of the database has an unfinished write")
	// ErrGap says that a migration is missing. No release of Chroma leaves one out.
	ErrGap = errors.New("migrations are missing")
)

// Migrations that a database has.
type Migrations compatibility.Migrations

func (m Migrations) String() string {
	return fmt.Sprintf("sysdb %d, metadb %d, embeddings_queue %d", m.System, m.Metadata, m.Queue)
}

func (m Migrations) byFolder() map[string]int {
	return map[string]int{"sysdb": m.System, "metadb": m.Metadata, "embeddings_queue": m.Queue}
}

// ReadImmutable the migrations of the volume in a folder. It writes nothing, so the volume can be mounted read-only. No server may write to the
// volume meanwhile.
func ReadImmutable(ctx context.Context, folder string) (Migrations, error) {
	file, err := filepath.Abs(filepath.Join(folder, sqlite.Database))
	if err != nil {
		return Migrations{}, fmt.Errorf("cannot find the database: %w", err)
	}
	// SQLite would take a missing file for an empty database.
	if _, err := os.Stat(file); err != nil {
		return Migrations{}, fmt.Errorf("cannot find the database: %w", err)
	}
	// SQLite ignores the journal of an immutable database, so the journal must not have an unfinished write.
	for _, journal := range []string{file + "-journal", file + "-wal"} {
		if info, err := os.Stat(journal); err == nil && info.Size() > 0 {
			return Migrations{}, fmt.Errorf("cannot read %s: %w", file, ErrUnfinished)
		}
	}
	db, err := sqlite.Immutable(ctx, folder)
	if err != nil {
		return Migrations{}, err
	}
	defer db.Close()
	return ReadMigrations(ctx, db)
}

// ReadMigrations of an open database.
func ReadMigrations(ctx context.Context, db sqlite.Reader) (Migrations, error) {
	type folder struct {
		name               string
		first, last, count int
	}
	var folders []folder
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		f := folder{}
		err := row.Scan(&f.name, &f.first, &f.last, &f.count)
		folders = append(folders, f)
		return err
	}, "SELECT dir, min(version), max(version), count(*) FROM migrations GROUP BY dir"); err != nil {
		return Migrations{}, fmt.Errorf("cannot read the migrations: %w", err)
	}
	sparse, err := db.Has(ctx, tableTerms, "dim")
	if err != nil {
		return Migrations{}, err
	}
	migrations := Migrations{Sparse: sparse}
	for _, f := range folders {
		if f.first != 1 || f.last != f.count {
			return Migrations{}, fmt.Errorf("cannot trust the migrations of %q, %d from %d to %d: %w", f.name, f.count, f.first, f.last, ErrGap)
		}
		switch f.name {
		case "sysdb":
			migrations.System = f.last
		case "metadb":
			migrations.Metadata = f.last
		case "embeddings_queue":
			migrations.Queue = f.last
		default:
			return Migrations{}, fmt.Errorf("cannot tell what the migrations of %q do: %w", f.name, ErrUnknownFormat)
		}
	}
	return migrations, nil
}
