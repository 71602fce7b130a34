package brake

import (
	"context"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Unsaved returns the bytes that the indexes take when the server next saves them. Deletions make it save too. After a
// restore, even a read creates the index of a small collection, with room for 100 vectors.
func Unsaved(ctx context.Context, db sqlite.Reader) (total int64, err error) {
	const beyondVector, newIndex = 250, 100 // The first is for the links. The ID is in the files three times.
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		segment, dimension, entries, ids := "", int64(0), int64(0), int64(0)
		err := row.Scan(&segment, &dimension, &entries, &ids)
		if _, missing := os.Stat(filepath.Join(db.Folder(), segment)); missing != nil {
			entries = max(entries, newIndex)
		}
		total += entries*(4*dimension+beyondVector) + 3*ids
		return err
	}, `SELECT s.id, c.dimension, count(*), sum(length(q.id))
		FROM collections c CROSS JOIN segments s ON s.collection = c.id AND s.scope = 'VECTOR'
		CROSS JOIN embeddings_queue q ON q.topic = ? || c.id
			AND q.seq_id > coalesce((SELECT seq_id FROM max_seq_id WHERE segment_id = s.id), 0)
		WHERE c.dimension IS NOT NULL GROUP BY s.id`, (&chromadb.Collection{}).Topic())
	return total, err
}
