package chromadb

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Searched returns the collection with an ID, and counts its records up to a limit. It is not found if it does not
// exist, or if it is unclear how Chroma measures its distances.
func Searched(ctx context.Context, db sqlite.Reader, id string, limit int) (_ Collection, records int, found bool) {
	all, err := readCollections(ctx, db, allColumns, `WHERE c.id = ?`, id)
	if err != nil || len(all) != 1 || all[0].VectorType != LocalIndex || all[0].HasForgottenSpace {
		return Collection{}, 0, false
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&records) },
		`SELECT count(*) FROM (SELECT 1 FROM embeddings WHERE segment_id = ? LIMIT ?)`, all[0].MetadataSegment, limit)
	return all[0], records, err == nil
}
