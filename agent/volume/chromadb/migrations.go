package chromadb

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// ErrGap says that a migration is missing. No release of Chroma leaves one out.
var ErrGap = errors.New("migrations are missing")

// Migrations that a database has.
type Migrations compatibility.Migrations

func (m Migrations) String() string {
	return fmt.Sprintf("sysdb %d, metadb %d, embeddings_queue %d", m.System, m.Metadata, m.Queue)
}

func (m Migrations) byFolder() map[string]int {
	return map[string]int{"sysdb": m.System, "metadb": m.Metadata, "embeddings_queue": m.Queue}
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
