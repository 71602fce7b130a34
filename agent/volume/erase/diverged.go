package erase

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Users also overwrite data with SQL, in the tables that the server reads. The log and the copy of the documents then still have the old values.

// followTables gives each record's only entry the metadata of the tables, where the two differ.
func followTables(ctx context.Context, t chromadb.Tables, c *chromadb.Collection) error {
	type record struct {
		row   int64
		entry chromadb.Change
	}
	var suspects []record
	// SQL clears most records quickly. It cannot compare lists, sparse vectors and rounded floats.
	// The join uses the IDs, because Chroma 0.x stores the number of a record's last write as a blob.
	if err := t.Each(ctx, func(columns sqlite.Scanner) error {
		r := record{}
		err := columns.Scan(&r.row, &r.entry.Number, &r.entry.Size)
		suspects = append(suspects, r)
		return err
	}, `SELECT e.id, q.seq_id, coalesce(octet_length(q.metadata), 0)
		FROM embeddings_queue q CROSS JOIN embeddings e ON e.segment_id = ? AND e.embedding_id = q.id
		WHERE q.topic = ? AND q.seq_id <= ? AND q.operation != ? AND (NOT coalesce(json_valid(q.metadata), false) OR (
			SELECT count(*) != (SELECT count(*) FROM embedding_metadata WHERE id = e.id)
				OR count(*) != total(j.atom = (SELECT coalesce(string_value, int_value, float_value, bool_value) FROM embedding_metadata WHERE id = e.id AND key = j.key))
			FROM json_each(q.metadata) j WHERE j.type != 'null'))`, c.MetadataSegment, c.Topic(), c.Applied, chromadb.OpDelete); err != nil {
		return err
	}
	return t.Transaction(ctx, func() error {
		for _, r := range suspects {
			stored, err := t.Read(ctx, r.row)
			logged, unreadable := chromadb.MetadataAfter(ctx, t, []chromadb.Change{r.entry})
			if err == nil && (unreadable != nil || !maps.EqualFunc(logged, stored, chromadb.NearValue)) {
				err = t.Exec(ctx, `UPDATE embeddings_queue SET metadata = ? WHERE seq_id = ?`, stored.Text(), r.entry.Number)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// errOrphans says that a trigger has kept entries from being deleted.
var errOrphans = errors.New("the log still has entries of deleted collections")

// proveNoOrphans in the log. A trigger can skip a deletion without an error.
func proveNoOrphans(ctx context.Context, db sqlite.Reader) error {
	orphans, err := db.Number(ctx,
		`SELECT count(*) FROM (SELECT DISTINCT topic FROM embeddings_queue) WHERE substr(topic, -36) NOT IN (SELECT id FROM collections)`)
	if err == nil && orphans > 0 {
		return fmt.Errorf("cannot erase %d collections: %w", orphans, errOrphans)
	}
	return err
}
