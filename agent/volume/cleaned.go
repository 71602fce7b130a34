package volume

import (
	"context"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Tools like chromadb-ops delete the oldest entries of the log, and the state of the volume does not show that. The tables do.

// hasEntryForEachRecord is the quick check of a log that was complete.
func hasEntryForEachRecord(ctx context.Context, db sqlite.Reader, collections []chromadb.Collection) bool {
	short, err := chromadb.ShortOfEntries(ctx, db)
	return err == nil && !slices.ContainsFunc(collections, func(c chromadb.Collection) bool { return short[c.MetadataSegment] })
}

// provenSince returns the start of a history, or a later second if records are older than their first entries. Their earlier states are
// lost. Entries that the agent has merged or written back are no younger than the start.
func provenSince(ctx context.Context, db sqlite.Reader, collections []chromadb.Collection, since time.Time) (time.Time, error) {
	for i := range collections {
		// SQLite takes created_at from the row with the minimum.
		second, err := db.Number(ctx, `SELECT unixepoch(max(first.created_at))
			FROM (SELECT id, min(seq_id), created_at FROM embeddings_queue WHERE topic = ? GROUP BY id) first
			JOIN embeddings e ON e.segment_id = ? AND e.embedding_id = first.id WHERE e.created_at < first.created_at`,
			collections[i].Topic(), collections[i].MetadataSegment)
		if err != nil {
			return since, err
		}
		if second > since.Unix() {
			since = time.Unix(second, 0).UTC()
		}
	}
	return since, nil
}
