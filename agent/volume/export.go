package volume

import (
	"archive/tar"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// ErrJournal says that a copy would stop the writes of the server.
var ErrJournal = errors.New("the database is not in SQLite's WAL mode, in which a copy does not stop the writes")

// The bytes of SQLite's header that say how the file is read and written, and their value without a WAL.
const (
	headerWrite, headerRead = 18, 19
	rollbackJournal         = 1
)

// Files of a copy.
func Files() []string { return []string{state.File, sqlite.Database} }

// Export one consistent copy of the data while the server writes: a tar archive with the database and with the versions that opened it.
// Nothing is written before an error with the wrong journal mode.
func Export(ctx context.Context, folder string, out io.Writer) (err error) {
	s, err := state.Read(folder)
	if err != nil {
		return err
	}
	record, err := state.State{
		Record: s.Record, Migration: s.Migration, Log: s.Log.After(state.DatabaseCopied), Copied: time.Now().UTC(),
		Lineage: s.Lineage,
	}.Encode()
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
		return WhyNotWAL(folder, s)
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

// WhyNotWAL returns ErrJournal with its cause. On a local disk, Prepare switches the mode of all data that it has checked.
func WhyNotWAL(folder string, s state.State) error {
	disk, err := filesystem.Read(folder)
	if err != nil {
		return errors.Join(ErrJournal, err)
	}
	return fmt.Errorf("%w. %s", ErrJournal, journalCause(disk, s.Prepared))
}

func journalCause(disk filesystem.Space, prepared *v1alpha1.VolumeStatus) string {
	switch {
	case !disk.Local:
		return "The volume needs a local disk"
	case prepared != nil && prepared.State == v1alpha1.VolumeDatabaseDamaged:
		return "The agent did not switch the mode, because the database is damaged"
	case prepared != nil && prepared.State == v1alpha1.VolumeNotChecked:
		return "The agent did not switch the mode, because it could not check the data. Correct the cause, which the condition DataIntact shows, and restart the server"
	}
	return "The agent switches the mode before the server starts, so restart the server"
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

// Import an exported copy into a folder.
func Import(folder string, in io.Reader) error {
	archive := tar.NewReader(in)
	for _, name := range Files() {
		header, err := archive.Next()
		if err != nil {
			return fmt.Errorf("cannot read the copy of the database: %w", err)
		}
		if header.Name != name {
			return fmt.Errorf("cannot read the copy of the database: it has %q instead of %s", header.Name, name)
		}
		if err := writeFile(filepath.Join(folder, name), archive); err != nil {
			return err
		}
	}
	return nil
}

// writeFile in steps that it syncs. Otherwise the kernel writes much at once, and the writes of a server on the same disk wait for it. The
// disk syncs one step while the next one arrives.
func writeFile(path string, content io.Reader) error {
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("cannot write the copy of the database: %w", err)
	}
	synced := make(chan error, 1)
	synced <- nil
	for written := int64(1); written > 0 && err == nil; {
		written, err = io.Copy(file, io.LimitReader(content, 8<<20))
		err = errors.Join(err, <-synced)
		go func() { synced <- file.Sync() }()
	}
	if err := errors.Join(err, <-synced, file.Close()); err != nil {
		return fmt.Errorf("cannot write the copy of the database: %w", err)
	}
	return nil
}
