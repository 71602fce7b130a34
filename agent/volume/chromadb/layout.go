package chromadb

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// newest are the migrations of the last known format. Each later release of Chroma has them too.
func newest() Migrations { return Migrations{System: 10, Metadata: 6, Queue: 2} }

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
	if extended, err := extendsNewest(ctx, db); err != nil || !extended {
		return Migrations{}, errors.Join(unknown, err)
	}
	return newest(), nil
}

// extendsNewest says whether the database has all migrations of the last known format, and only harmless other ones.
func extendsNewest(ctx context.Context, db sqlite.Reader) (bool, error) {
	known := newest()
	last := map[string]int{"sysdb": known.System, "metadb": known.Metadata, "embeddings_queue": known.Queue}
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
