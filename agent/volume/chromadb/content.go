package chromadb

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Content is a digest of the collections, with the name and the last write of each. It is the same for two states of one
// volume without a write between them. The number of the write is not enough, because a volume that went back gives it
// to another one. Empty: the database does not show it.
func Content(ctx context.Context, db sqlite.Reader) string {
	digest := sha256.New()
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		var collection string
		err := row.Scan(&collection)
		fmt.Fprintf(digest, "%q\n", collection)
		return err
	}, `SELECT concat_ws(' ', c.id, c.name, hex(m.seq_id), q.created_at, q.operation, hex(q.id), hex(substr(q.vector, 1, 64)))
		FROM segments s JOIN collections c ON c.id = s.collection
		LEFT JOIN max_seq_id m ON m.segment_id = s.id LEFT JOIN embeddings_queue q ON q.seq_id = m.seq_id
		WHERE scope = 'METADATA' ORDER BY c.id`)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%.8x", digest.Sum(nil))
}

// ContentIn a folder that no server uses.
func ContentIn(ctx context.Context, folder string) string {
	db, err := Open(ctx, folder, sqlite.OpenStopped)
	if err != nil {
		return ""
	}
	defer db.Close()
	return Content(ctx, db)
}
