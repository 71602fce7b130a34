package sqlite

import (
	"cmp"
	"context"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

// Space with the free and the new pages of the database.
func Space(ctx context.Context, db Reader) (filesystem.Space, error) {
	var size, freePages int64
	// The query can wait for seconds, so the disk comes last.
	queryErr := db.Each(ctx, func(row Scanner) error { return row.Scan(&size, &freePages) },
		`SELECT page_count * page_size, freelist_count * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size`)
	file, fileErr := os.Stat(filepath.Join(db.Folder(), Database))
	d, err := filesystem.Read(db.Folder())
	if err := cmp.Or(err, queryErr, fileErr); err != nil {
		return d, err
	}
	d.FreePages, d.NewPages = float64(freePages), float64(max(0, size-file.Size()))
	return d, nil
}

// A WALFile is what the file system knows of the WAL. Zero: there is none.
type WALFile struct {
	Size int64
	// Written is the time of the last write, in nanoseconds.
	Written int64
}

// StatWAL of the database in a folder.
func StatWAL(folder string) WALFile {
	info, err := os.Stat(filepath.Join(folder, Database+"-wal"))
	if err != nil {
		return WALFile{}
	}
	return WALFile{Size: info.Size(), Written: info.ModTime().UnixNano()}
}
