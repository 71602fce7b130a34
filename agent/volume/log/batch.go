package log

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A verdict of the notes on a cut that follows a whole chunk.
type verdict int

const (
	// unknown to the notes.
	unknown verdict = iota
	// betweenRequests is a cut that stays.
	betweenRequests
	// withinBatch is a cut after entries that no client had seen.
	withinBatch
)

// judgeCut by the batches around it, and by the last entry from before the notes. Within a batch, no client had seen the entries above floor.
func judgeCut(kept, unnoted int64, batches []chromadb.Batch) (found verdict, floor int64) {
	if kept-chunk < unnoted {
		return unknown, 0
	}
	found = betweenRequests
	for _, b := range batches {
		switch floor := max(b.Low, b.Seen); {
		case floor <= kept-chunk:
			return withinBatch, floor
		case b.Low <= kept-chunk: // A program has taken the position back.
			found = unknown
		}
	}
	return found, 0
}

// beforeBatch moves a cut, which keeps the entries up to a number, before the request that it would split. It infers the request only where
// the notes do not know it.
func beforeBatch(ctx context.Context, db sqlite.Reader, notes chromadb.Notes, collections []chromadb.Collection, kept, at int64) (int64, error) {
	if notes != chromadb.WholeNotes {
		return beforeRequest(ctx, db, kept, at)
	}
	id, err := continuedAfter(ctx, db, kept)
	i := indexOf(collections, id)
	if err != nil || i < 0 {
		return kept, err
	}
	batches, unnoted, err := chromadb.BatchesAround(ctx, db, &collections[i], kept, at)
	if err != nil {
		return kept, err
	}
	switch found, floor := judgeCut(kept, unnoted, batches); found {
	case withinBatch:
		return beforeRun(ctx, db, &collections[i], floor, kept)
	case unknown:
		return beforeRequest(ctx, db, kept, at)
	case betweenRequests:
	}
	return kept, nil
}

// continuedAfter returns the collection that has a whole chunk before a cut, and the entry after it. Empty: the cut splits no request.
func continuedAfter(ctx context.Context, db sqlite.Reader, kept int64) (id string, err error) {
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&id) }, `
		SELECT substr(topic, -36) FROM embeddings_queue next WHERE seq_id = ?1 + 1 AND (SELECT count(*) = ?2 AND min(created_at) = max(created_at)
			FROM embeddings_queue WHERE seq_id BETWEEN ?1 - ?2 + 1 AND ?1 AND topic = next.topic)`, kept, chunk)
	return id, err
}

// beforeRun moves a cut before the entries of a collection that lead up to it without a gap. Merged entries and those up to floor stay.
func beforeRun(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, floor, kept int64) (int64, error) {
	merged, err := db.Number(ctx, `SELECT merged FROM function_chroma_collections WHERE id = ?`, c.ID)
	if floor = max(floor, merged); err != nil || floor >= kept {
		return kept, err
	}
	return db.Number(ctx, `SELECT seq_id - 1 FROM embeddings_queue q WHERE topic = ?1 AND seq_id BETWEEN ?2 + 1 AND ?3
		AND (seq_id = ?2 + 1 OR NOT EXISTS (SELECT 1 FROM embeddings_queue WHERE seq_id = q.seq_id - 1 AND topic = ?1))
		ORDER BY seq_id DESC LIMIT 1`, c.Topic(), floor, kept)
}
