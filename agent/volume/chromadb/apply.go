package chromadb

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// ApplyLog writes the entries of a collection that the server has yet to apply into the tables, as the server would. The index still gets
// them from the log.
func (t Tables) ApplyLog(ctx context.Context, c *Collection) error {
	type entry struct {
		Change

		id string
	}
	var entries []entry
	if err := t.Each(ctx, func(row sqlite.Scanner) error {
		e := entry{}
		err := row.Scan(e.Columns(&e.id)...)
		entries = append(entries, e)
		return err
	}, `SELECT id, `+ChangeColumns+` FROM embeddings_queue WHERE topic = ? AND seq_id > ? ORDER BY seq_id`, c.Topic(), c.Applied); err != nil || len(entries) == 0 {
		return err
	}
	return t.Transaction(ctx, func() error {
		for _, e := range entries {
			if err := t.apply(ctx, c, e.id, e.Change); err != nil {
				return err
			}
		}
		return SetPosition(ctx, t, c.MetadataSegment, entries[len(entries)-1].Number)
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
	row, err := t.Put(ctx, c, id, change.Number)
	if err != nil {
		return err
	}
	wanted, err := t.Read(ctx, row)
	logged, failed := LoggedMetadata(ctx, t, change)
	if err := errors.Join(err, failed); err != nil {
		return err
	}
	wanted.Apply(logged)
	return t.Write(ctx, row, wanted)
}

// Put a record into the table embeddings with the number of its last write, and return its row.
func (t Tables) Put(ctx context.Context, c *Collection, id string, lastWrite int64) (int64, error) {
	return t.Number(ctx, `INSERT INTO embeddings (segment_id, embedding_id, seq_id) VALUES (?, ?, ?)
		ON CONFLICT (segment_id, embedding_id) DO UPDATE SET seq_id = excluded.seq_id RETURNING id`, c.MetadataSegment, id, lastWrite)
}

// Delete a record with its metadata.
func (t Tables) Delete(ctx context.Context, row int64) error {
	return errors.Join(t.Write(ctx, row, nil), t.Exec(ctx, `DELETE FROM embeddings WHERE id = ?`, row))
}
