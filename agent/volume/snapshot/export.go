// Package snapshot works on copies of the database. It exports a copy beside the running server, verifies it, rewinds
// it to an earlier time, and fills an empty volume with it.
package snapshot

import (
	"archive/tar"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// The bytes of SQLite's header that say how the file is read and written, and their value without a WAL.
const (
	headerWrite, headerRead = 18, 19
	rollbackJournal         = 1
)

// Files of a copy.
func Files() []string { return []string{state.File, sqlite.Database} }

// Export one consistent copy of the data while the server writes: a tar archive with the database and with the versions
// that opened it. Nothing is written before an error with the wrong journal mode.
func Export(ctx context.Context, folder string, out io.Writer) (err error) {
	s, err := state.Read(folder)
	if err != nil {
		return err
	}
	record, err := s.ForCopy(time.Now().UTC()).Encode()
	if err != nil {
		return fmt.Errorf("cannot export the versions: %w", err)
	}
	v, err := chromadb.OpenAny(ctx, folder, sqlite.OpenRunning)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	if wal, err := sqlite.InWALMode(ctx, v); err != nil {
		return err
	} else if !wal {
		return volume.WhyNotWAL(folder, s)
	}
	archive := tar.NewWriter(out)
	if err := addFile(archive, state.File, int64(len(record))); err != nil {
		return err
	}
	if _, err := archive.Write(record); err != nil {
		return fmt.Errorf("cannot export the versions: %w", err)
	}
	if err := v.Snapshot(ctx, func() error { return exportPages(ctx, v, archive) }); err != nil {
		return err
	}
	if err := archive.Close(); err != nil {
		return fmt.Errorf("cannot export the database: %w", err)
	}
	return nil
}

// exportPages of the database in one read transaction. Only the header changes: the copy has no WAL.
func exportPages(ctx context.Context, db sqlite.Reader, archive *tar.Writer) error {
	size, first := int64(0), true
	if err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&size) },
		`SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`); err != nil {
		return err
	}
	if err := addFile(archive, sqlite.Database, size); err != nil {
		return err
	}
	page := sql.RawBytes(nil) // A second copy of each page would double the work of the garbage collector.
	return db.Each(ctx, func(row sqlite.Scanner) error {
		if err := row.Scan(&page); err != nil {
			return err
		}
		if first {
			page[headerWrite], page[headerRead], first = rollbackJournal, rollbackJournal, false
		}
		_, err := archive.Write(page)
		return err
	}, `SELECT data FROM sqlite_dbpage ORDER BY pgno`)
}

func addFile(archive *tar.Writer, name string, size int64) error {
	if err := archive.WriteHeader(&tar.Header{Name: name, Typeflag: tar.TypeReg, Mode: 0o600, Size: size}); err != nil {
		return fmt.Errorf("cannot export %s: %w", name, err)
	}
	return nil
}
