package repair

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// RestoreEnds finds each log that has lost its last applied entry, announces the loss, and gives the log a new end if it has no later entry.
// Without an end, SQLite gives the lost numbers away again, and the server skips the writes that get them. The search needs no trigger:
// Chroma never deletes that entry.
func RestoreEnds(ctx context.Context, db sqlite.Writer, announce func() error) error {
	collections, err := chromadb.Positions(ctx, db)
	if err != nil {
		return err
	}
	last := lastPosition(collections)
	for i := range collections {
		c := &collections[i]
		kept, err := db.Number(ctx, `SELECT count(*) FROM embeddings_queue WHERE seq_id = ? AND topic = ?`, c.Applied, c.Topic())
		if err == nil && kept == 0 && c.Applied != 0 {
			if err = announce(); err == nil {
				err = endLog(ctx, db, c, last)
			}
		}
		if err != nil {
			return fmt.Errorf("cannot restore the end of the log of %q: %w", c.Name, err)
		}
	}
	return nil
}

// lastPosition of all segments.
func lastPosition(collections []chromadb.Collection) (last int64) {
	for i := range collections {
		last = max(last, collections[i].Applied, collections[i].Indexed)
	}
	return last
}

// endLog with an entry without an effect, above the last position of all segments.
func endLog(ctx context.Context, db sqlite.Writer, c *chromadb.Collection, last int64) error {
	if c.Applied == 0 {
		return nil
	}
	if newest, err := chromadb.NewestEntry(ctx, db, c); err != nil || newest > c.Applied {
		return err
	}
	return db.Transaction(ctx, func() error {
		end, err := db.Number(ctx, `INSERT INTO embeddings_queue (seq_id, operation, topic, id, metadata)
			SELECT max(coalesce(max(seq_id), 0), ?) + 1, ?, ?, lower(hex(randomblob(16))), '{}' FROM embeddings_queue RETURNING seq_id`,
			last, chromadb.OpDelete, c.Topic())
		if err != nil {
			return err
		}
		// Chroma 0.x wrote positions as bytes, and the migration would misread a number. The server then applies the entry itself.
		asBytes, err := db.Number(ctx, `SELECT count(*) FROM max_seq_id WHERE segment_id = ? AND typeof(seq_id) = 'blob'`, c.MetadataSegment)
		if err != nil || asBytes > 0 {
			return err
		}
		return chromadb.SetPosition(ctx, db, c.MetadataSegment, end)
	})
}
