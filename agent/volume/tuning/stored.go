package tuning

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// With LargeCollection, earlier releases have stored invented statistics for Chroma's index of segment_id and embedding_id.
const chromaIndex, inventedStatistics = "sqlite_autoindex_embeddings_1", "100000000000000 10 1 sz=200"

// removalOfStatistics leaves those that a user has gathered.
func removalOfStatistics(ctx context.Context, db sqlite.Reader) (Change, error) {
	if exists, err := db.Has(ctx, "sqlite_stat1", "idx"); err != nil || !exists {
		return nil, err
	}
	if rows, err := db.Number(ctx, `SELECT count(*) FROM sqlite_stat1 WHERE idx = ? AND stat = ?`, chromaIndex, inventedStatistics); err != nil || rows == 0 {
		return nil, err
	}
	// A backup can lack the second table. ANALYZE creates it, and with this argument it reads no data.
	const ofIndex = " WHERE idx = '" + chromaIndex + "'"
	return Change{"ANALYZE sqlite_schema", "DELETE FROM sqlite_stat1" + ofIndex, "DELETE FROM sqlite_stat4" + ofIndex}, nil
}
