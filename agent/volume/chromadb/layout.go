package chromadb

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Layout returns the known migrations that gave the tables their shape. It leaves out later migrations that change no table that the agent
// uses. So it says whether the agent can read and write the data. Only ReadMigrations says which release wrote the data.
func Layout(ctx context.Context, db sqlite.Reader) (Migrations, error) {
	migrations, unknown := ReadMigrations(ctx, db)
	switch {
	case unknown == nil && (len(migrations.Formats()) > 0 || migrations.Python()):
		return migrations, nil
	case unknown == nil:
		unknown = fmt.Errorf("cannot check %s: %w with the migrations %+v", sqlite.Database, ErrUnknownFormat, migrations)
	case !errors.Is(unknown, ErrUnknownFormat):
		return Migrations{}, unknown
	}
	sparse, err := db.Has(ctx, tableTerms, "dim")
	known := Migrations(Migrations{Sparse: sparse}.newest().Migrations)
	extended, failed := extends(ctx, db, known)
	if err := errors.Join(err, failed); err != nil { // An error in reading must not pass for an unknown format, which releases the log.
		return Migrations{}, err
	}
	if !extended {
		return Migrations{}, unknown
	}
	return known, nil
}

// extends says whether the database has all of the known migrations, and only harmless other ones.
func extends(ctx context.Context, db sqlite.Reader, known Migrations) (bool, error) {
	last := known.byFolder()
	missing, harmless := known.System+known.Metadata+known.Queue, true
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		folder, version, script := "", 0, ""
		err := row.Scan(&folder, &version, &script)
		if version >= 1 && version <= last[folder] {
			missing--
		} else {
			harmless = harmless && keepsLayout(script)
		}
		return err
	}, `SELECT dir, version, sql FROM migrations`)
	return missing == 0 && harmless, err
}
