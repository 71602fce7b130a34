package sqlite

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

// Space with the free pages of the database.
func Space(ctx context.Context, db Reader) (filesystem.Space, error) {
	d, err := filesystem.Read(db.Folder())
	if err != nil {
		return d, err
	}
	err = db.Each(ctx, func(row Scanner) error { return row.Scan(&d.FreePages) }, `SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size`)
	return d, err
}
