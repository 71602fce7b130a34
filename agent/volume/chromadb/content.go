package chromadb

import (
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Content is a digest of the collections, with the name and the last write of each. It is the same for two states of one
// volume without a write between them. Empty: the database does not show it.
func Content(ctx context.Context, db sqlite.Reader) string {
	digest := sha256.New()
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		id, name, applied := "", "", any(nil)
		err := row.Scan(&id, &name, &applied)
		fmt.Fprintf(digest, "%q %q %d\n", id, name, NumberOf(applied))
		return err
	}, `SELECT c.id, c.name, (SELECT seq_id FROM max_seq_id WHERE segment_id = s.id)
		FROM segments s JOIN collections c ON c.id = s.collection WHERE scope = 'METADATA' ORDER BY c.id`)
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
