package log

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

const (
	chunk = chromadb.Chunk
	// betweenChunks are the most seconds from one chunk of a deletion to the next one.
	betweenChunks = 2
)

// beforeRequest moves a cut, which keeps the entries up to a number, to the start of the request that it would split. That request had not
// taken effect at the end of the second.
//
// It serves logs without notes of batches. The log does not name requests, and clients send bulk loads in requests of exactly one chunk.
// So a chunk of writes goes only if the tables prove that the server applied it later. A deletion leaves no such proof. In doubt, its records stay.
func beforeRequest(ctx context.Context, db sqlite.Reader, kept, at int64) (int64, error) {
	start, err := beforeChunks(ctx, db, kept, at)
	if err != nil || start == kept {
		return kept, err
	}
	// If the deletions of that second begin earlier, they do not end with a whole chunk. The cut was between two requests then.
	within, err := db.Number(ctx, `SELECT count(*) FROM embeddings_queue a JOIN embeddings_queue b USING (topic, operation, created_at)
		WHERE a.seq_id = ?1 AND b.seq_id = ?1 + 1 AND operation = ?2`, start, chromadb.OpDelete)
	if within > 0 {
		return kept, err
	}
	return start, err
}

// beforeChunks moves a cut back for as long as the chunk before it seems to be continued after it.
func beforeChunks(ctx context.Context, db sqlite.Reader, kept, at int64) (int64, error) {
	for ; ; kept -= chunk {
		continued, err := db.Number(ctx, `
			WITH next AS (SELECT topic, operation, unixepoch(created_at) AS written, substr(topic, -36) AS collection FROM embeddings_queue WHERE seq_id = ?1 + 1),
			earlier AS MATERIALIZED (SELECT seq_id, q.id, unixepoch(created_at) AS written FROM embeddings_queue q, next
				WHERE seq_id BETWEEN ?1 - ?2 + 1 AND ?1 AND q.topic = next.topic AND q.operation = next.operation
				AND seq_id > coalesce((SELECT merged FROM function_chroma_collections WHERE id = collection), 0))
			SELECT (SELECT count(*) = ?2 AND min(written) = max(written) FROM earlier) AND iif(operation = ?3,
				written - (SELECT max(written) FROM earlier) <= ?4,
				EXISTS (SELECT 1 FROM earlier JOIN embeddings e ON e.embedding_id = earlier.id AND e.seq_id = earlier.seq_id
					AND e.segment_id = (SELECT id FROM segments s WHERE s.collection = next.collection AND scope = 'METADATA')
					WHERE unixepoch(e.created_at) > ?5))
			FROM next`, kept, chunk, chromadb.OpDelete, betweenChunks, at)
		if err != nil || continued == 0 {
			return kept, err
		}
	}
}
