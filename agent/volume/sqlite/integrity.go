package sqlite

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"modernc.org/sqlite"
	codes "modernc.org/sqlite/lib"

	"github.com/function-chroma/function-chroma/internal/report"
)

// ErrDatabaseDamaged says that only a backup can help.
var ErrDatabaseDamaged = errors.New("SQLite finds damage in chroma.sqlite3")

// CheckDatabase lets SQLite check each ordinary table with its indexes, also the tables that store the full-text index. It does not compare
// that index with the documents: SQLite calls it malformed if a document has a NUL character, although the server works.
func CheckDatabase(ctx context.Context, db Reader) error {
	tables := []string{"sqlite_schema"} // Its check includes the list of free pages.
	err := db.Each(ctx, func(row Scanner) error {
		name := ""
		err := row.Scan(&name)
		tables = append(tables, name)
		return err
	}, `SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0`)
	if err != nil {
		return asDamage(err)
	}
	return CheckTables(ctx, db, tables, func(done int) { report.Advance(ctx, report.StepCheckDatabase, "", done, len(tables)) })
}

// CheckTables with their indexes. The function progress can be nil.
func CheckTables(ctx context.Context, db Reader, tables []string, progress func(done int)) error {
	for i, table := range tables {
		if progress != nil {
			progress(i)
		}
		result := ""
		// A pragma takes no parameters.
		if err := db.Each(ctx, func(row Scanner) error { return row.Scan(&result) },
			`PRAGMA integrity_check("`+strings.ReplaceAll(table, `"`, `""`)+`")`); err != nil {
			return asDamage(err)
		}
		if result != "ok" {
			first, _, _ := strings.Cut(strings.TrimPrefix(result, "*** in database main ***\n"), "\n")
			return fmt.Errorf("%w, in the table %s: %s", ErrDatabaseDamaged, table, first)
		}
	}
	return nil
}

// IsMalformed says whether an error points to a damaged file. Only CheckDatabase proves the damage, because the
// full-text index of a healthy file can cause such an error too.
func IsMalformed(err error) bool {
	return errors.Is(err, ErrDatabaseDamaged) || hasCode(err, codes.SQLITE_CORRUPT) || hasCode(err, codes.SQLITE_NOTADB)
}

// asDamage marks an error with which SQLite gives up on a damaged file.
func asDamage(err error) error {
	if failure, failed := errors.AsType[*sqlite.Error](err); failed && IsMalformed(failure) {
		return fmt.Errorf("%w: %w", ErrDatabaseDamaged, failure)
	}
	return err
}

// CheckRunning is CheckDatabase beside a server.
func CheckRunning(ctx context.Context, folder string) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true)) // SQLite can read beyond the memory of a damaged file.
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("cannot check %s: %v", Database, reason)
		}
	}()
	db, err := OpenRunning(ctx, folder)
	if err != nil {
		return asDamage(err)
	}
	return errors.Join(CheckDatabase(ctx, db), db.Close())
}

// CheckLastPage returns an error if the last page of the file is cut off. SQLite reads the missing bytes as zeros.
func CheckLastPage(ctx context.Context, db Reader) error {
	file := filepath.Join(db.Folder(), Database)
	if log, err := os.Stat(file + "-wal"); err == nil && log.Size() > 0 {
		return nil // SQLite writes the page again from this file.
	}
	page, err := db.Number(ctx, `PRAGMA page_size`)
	if err != nil {
		return err
	}
	info, err := os.Stat(file)
	if err == nil && info.Size()%page != 0 {
		err = fmt.Errorf("%w: the last %d bytes of the file are missing", ErrDatabaseDamaged, page-info.Size()%page)
	}
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", Database, err)
	}
	return nil
}
