package chromadb

import (
	"context"
	"encoding/binary"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// CountEntries of a collection in the log.
func CountEntries(ctx context.Context, db sqlite.Reader, c *Collection) (int64, error) {
	return db.Number(ctx, `SELECT count(*) FROM embeddings_queue WHERE topic = ?`, c.Topic())
}

// SuperfluousEntries counts the entries of a collection beyond one for each record.
func SuperfluousEntries(ctx context.Context, db sqlite.Reader, c *Collection) (int64, error) {
	return db.Number(ctx, `SELECT (SELECT count(*) FROM embeddings_queue WHERE topic = ?) - (SELECT count(*) FROM embeddings WHERE segment_id = ?)`,
		c.Topic(), c.MetadataSegment)
}

// ShortOfEntries returns the segments that have more records than their collection has entries.
func ShortOfEntries(ctx context.Context, db sqlite.Reader) (map[string]bool, error) {
	short, id := map[string]bool{}, ""
	err := sqlite.ReadOnce(ctx, db, func() error {
		return db.Each(ctx, func(row sqlite.Scanner) error {
			err := row.Scan(&id)
			short[id] = true
			return err
		}, `SELECT id FROM segments s WHERE scope = 'METADATA'
			AND (SELECT count(*) FROM embeddings_queue WHERE topic = ? || s.collection) < (SELECT count(*) FROM embeddings WHERE segment_id = s.id)`,
			(&Collection{}).Topic())
	})
	return short, err
}

// EndLogs appends an entry without an effect to the log of each collection. The newest entry always stays, and must have no deleted data.
func EndLogs(ctx context.Context, db sqlite.Writer) error {
	collections, err := Positions(ctx, db)
	if err != nil {
		return err
	}
	for i := range collections {
		c := &collections[i]
		newest, err := NewestEntry(ctx, db, c)
		if err != nil {
			return err
		}
		if newest == 0 || newest != c.Applied && c.Dimension != 0 { // Without a dimension, no entry has created a record.
			continue // The server has yet to apply the newest entry.
		}
		end, err := db.Number(ctx, `INSERT INTO embeddings_queue (operation, topic, id, metadata) VALUES (?, ?, lower(hex(randomblob(16))), '{}') RETURNING seq_id`,
			OpDelete, c.Topic())
		if err != nil {
			return err
		}
		if err := SetPosition(ctx, db, c.MetadataSegment, end); err != nil {
			return err
		}
	}
	return nil
}

// purgedAtOnce keeps the journal small.
const purgedAtOnce = 2000

// Purge the entries that the index of a collection has, as Chroma does.
func Purge(ctx context.Context, db sqlite.Writer, c *Collection) error {
	newest, err := NewestEntry(ctx, db, c)
	for removed := int64(1); err == nil && removed > 0; {
		if err = db.Exec(ctx,
			`DELETE FROM embeddings_queue WHERE seq_id IN (SELECT seq_id FROM embeddings_queue WHERE topic = ? AND seq_id <= ? ORDER BY seq_id LIMIT ?)`,
			c.Topic(), min(c.Applied, newest-1), purgedAtOnce); err == nil {
			removed, err = db.Number(ctx, `SELECT changes()`)
		}
	}
	return err
}

// Operations in the log.
const (
	OpAdd = iota
	OpUpdate
	OpUpsert
	OpDelete
)

// NumberOf a write in the tables of the records and of the segments. Chroma 0.x wrote it as bytes.
func NumberOf(value any) int64 {
	switch value := value.(type) {
	case int64:
		return value
	case []byte:
		bytes := [8]byte{}
		copy(bytes[max(0, 8-len(value)):], value[max(0, len(value)-8):])
		return int64(binary.BigEndian.Uint64(bytes[:])) //nolint:gosec // Numbers of writes are far below 2^63.
	default:
		return 0
	}
}

// SetPosition of a segment in the log. At 0, the segment has nothing.
func SetPosition(ctx context.Context, db sqlite.Writer, segment string, position int64) error {
	if position == 0 {
		return db.Exec(ctx, `DELETE FROM max_seq_id WHERE segment_id = ?`, segment)
	}
	return db.Exec(ctx, `INSERT OR REPLACE INTO max_seq_id (segment_id, seq_id) VALUES (?, ?)`, segment, position)
}
