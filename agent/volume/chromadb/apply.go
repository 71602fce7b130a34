package chromadb

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

// ApplyLog writes the entries of a collection that the server has yet to apply into the tables, as the server would.
// The index still gets them from the log.
func (t Tables) ApplyLog(ctx context.Context, c *Collection) error {
	newest, err := NewestEntry(ctx, t, c)
	if err != nil || newest <= c.Applied {
		return err
	}
	return t.Transaction(ctx, func() error {
		return errors.Join(t.ApplyEntries(ctx, c, c.Applied, newest), SetPosition(ctx, t, c.MetadataSegment, newest))
	})
}

// ApplyEntries after one number and up to another to the tables, in the open transaction.
func (t Tables) ApplyEntries(ctx context.Context, c *Collection, after, last int64) error {
	const entries = ` FROM embeddings_queue WHERE topic = ? AND seq_id > ? AND seq_id <= ?`
	total, err := t.Number(ctx, `SELECT count(*)`+entries, c.Topic(), after, last)
	if err != nil || total == 0 {
		return err
	}
	return t.indexingOnce(ctx, func(t Tables) error {
		id, change, done := "", Change{}, 0
		return t.Each(ctx, func(row sqlite.Scanner) error {
			report.Advance(ctx, report.StepReplay, c.Name, done, int(total))
			done++
			if err := row.Scan(change.Columns(&id)...); err != nil {
				return err
			}
			return t.apply(context.WithoutCancel(ctx), c, id, change)
		}, `SELECT id, `+ChangeColumns+entries+` ORDER BY seq_id`, c.Topic(), after, last)
	})
}

func (t Tables) apply(ctx context.Context, c *Collection, id string, change Change) error {
	stored, err := FindRecord(ctx, t, c, id)
	if err != nil || !change.TakesEffect(stored.Row != 0) {
		return err
	}
	if change.Operation == OpDelete {
		return t.Delete(ctx, stored.Row)
	}
	// The checks of the log compare the times of a record and of its entry, so both must be from the same clock.
	row, err := t.put(ctx, c, id, change.Number, change.Written)
	if err != nil {
		return err
	}
	present, err := t.Read(ctx, row)
	logged, failed := LoggedMetadata(ctx, t, change)
	if err := errors.Join(err, failed); err != nil {
		return err
	}
	wanted := maps.Clone(present)
	wanted.Apply(logged)
	return t.replace(ctx, row, present, wanted)
}

// Put a record into the table embeddings with the number of its last write, and return its row.
func (t Tables) Put(ctx context.Context, c *Collection, id string, lastWrite int64) (int64, error) {
	return t.put(ctx, c, id, lastWrite, time.Now().Unix())
}

func (t Tables) put(ctx context.Context, c *Collection, id string, lastWrite, created int64) (int64, error) {
	return t.Number(ctx, `INSERT INTO embeddings (segment_id, embedding_id, seq_id, created_at)
		VALUES (?, ?, ?, datetime(?, 'unixepoch'))
		ON CONFLICT (segment_id, embedding_id) DO UPDATE SET seq_id = excluded.seq_id RETURNING id`,
		c.MetadataSegment, id, lastWrite, created)
}

// Delete a record with its metadata.
func (t Tables) Delete(ctx context.Context, row int64) error {
	return errors.Join(t.Write(ctx, row, nil), t.Exec(ctx, `DELETE FROM embeddings WHERE id = ?`, row))
}

// DeleteAll records of a collection, in the open transaction.
func (t Tables) DeleteAll(ctx context.Context, c *Collection) error {
	return t.indexingOnce(ctx, func(t Tables) error {
		for {
			// Without the order, the statistics of the tuning make SQLite scan the table again for each record.
			row, err := t.Number(ctx, `SELECT id FROM embeddings WHERE segment_id = ? ORDER BY embedding_id LIMIT 1`,
				c.MetadataSegment)
			if err != nil || row == 0 {
				return err
			}
			if err := t.Delete(context.WithoutCancel(ctx), row); err != nil {
				return err
			}
		}
	})
}
