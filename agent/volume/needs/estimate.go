package needs

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/sizing"
)

// MemoryBeyond a limit estimates what the server needs when it has loaded the indexes. It is 0 within the limit,
// because it can be twice the real use.
func MemoryBeyond(ctx context.Context, db sqlite.Reader, limit int64) (int64, error) {
	total, err := Memory(ctx, db)
	if total <= limit {
		return 0, err
	}
	return total, err
}

// Memory estimates what the server needs when it has loaded the indexes. It is quick, because it counts only the records whose index is missing.
func Memory(ctx context.Context, db sqlite.Reader) (int64, error) {
	total := int64(sizing.ServerMemory)
	collections, err := chromadb.Collections(ctx, db)
	for i := 0; i < len(collections) && err == nil; i++ {
		c := &collections[i]
		stored := storedIn(db, c)
		if stored == 0 {
			stored, err = recordsIn(ctx, db, c)
		}
		if c.Dimension > 0 {
			total += sizing.IndexMemory(1, stored, stored*int64(c.Parameters.ElementSize()-sizing.LinkMemory))
		}
	}
	return total, err
}

func recordsIn(ctx context.Context, db sqlite.Reader, c *chromadb.Collection) (int64, error) {
	return db.Number(ctx, `SELECT count(*) FROM embeddings WHERE segment_id = ?`, c.MetadataSegment)
}

func storedIn(db sqlite.Reader, c *chromadb.Collection) int64 {
	return hnsw.VectorsSize(chromadb.IndexFolder(db, c)) / int64(c.Parameters.ElementSize())
}

// Shrinkable returns the collections of whose index a fifth or more is deleted vectors, and the size of those.
func Shrinkable(ctx context.Context, db sqlite.Reader) (found []chromadb.Collection, bytes int64, err error) {
	const fewest = 1000 // A new index has room for some vectors that it does not have yet.
	collections, err := chromadb.Collections(ctx, db)
	for i := 0; i < len(collections) && err == nil; i++ {
		c := &collections[i]
		stored := storedIn(db, c)
		if stored < fewest {
			continue
		}
		var records int64
		records, err = recordsIn(ctx, db, c)
		if deleted := stored - records; err == nil && deleted >= stored/5 {
			found, bytes = append(found, *c), bytes+deleted*int64(c.Parameters.ElementSize())
		}
	}
	return found, bytes, err
}
