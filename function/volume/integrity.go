package volume

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"modernc.org/sqlite"
	codes "modernc.org/sqlite/lib"

	"github.com/function-chroma/function-chroma/function/volume/report"
)

var errDatabaseDamaged = errors.New("SQLite finds damage in " + Database)

// checkDatabase lets SQLite check each ordinary table with its indexes, also the tables that store the full-text index. It does not compare
// that index with the documents: SQLite calls it malformed if a document has a NUL character, although the server works.
func (v *Volume) checkDatabase(ctx context.Context) error {
	tables := []string{"sqlite_schema"} // Its check includes the list of free pages.
	err := v.each(ctx, func(row scanner) error {
		name := ""
		err := row.Scan(&name)
		tables = append(tables, name)
		return err
	}, `SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0`)
	for i := 0; i < len(tables) && err == nil; i++ {
		v.advance(report.StepCheckDatabase, "", i, len(tables))
		result := ""
		// A pragma takes no parameters.
		err = v.each(ctx, func(row scanner) error { return row.Scan(&result) }, `PRAGMA integrity_check("`+strings.ReplaceAll(tables[i], `"`, `""`)+`")`)
		if err == nil && result != "ok" {
			first, _, _ := strings.Cut(strings.TrimPrefix(result, "*** in database main ***\n"), "\n")
			return fmt.Errorf("%w, in the table %s: %s", errDatabaseDamaged, tables[i], first)
		}
	}
	const primary = 0xff
	if failure := (*sqlite.Error)(nil); errors.As(err, &failure) && failure.Code()&primary == codes.SQLITE_CORRUPT {
		return fmt.Errorf("%w: %w", errDatabaseDamaged, failure)
	}
	return err
}
