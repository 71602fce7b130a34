package erase

import (
	"cmp"
	"context"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/tuning"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/sizing"
)

// Usage of a volume. Sizes are in bytes.
type Usage struct {
	Collections, Records, Vectors int64
	// database is the size of all its pages, and freePages that of the unused ones.
	database, FreePages int64
	// Log is an estimate of its size, and presentLog of its size with one entry for each record.
	Log, presentLog int64
	// indexes is the size of their files, and presentIndexes their size without deleted vectors. largestIndex is one of those.
	indexes, presentIndexes, largestIndex int64
	// Memory that the server needs for the indexes of all existing collections. Package leftover has the deleted ones.
	Memory int64
	// Largest collections by their memory.
	Largest []report.Collection
	// each has the size of every collection.
	each []collectionUsage
}

// ReadUsage from counts and from samples of the log, which can have gigabytes.
func ReadUsage(ctx context.Context, db sqlite.Reader) (u Usage, err error) {
	if err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&u.database, &u.FreePages) },
		`SELECT page_count * page_size, freelist_count * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size`); err != nil {
		return u, err
	}
	collections, err := chromadb.Collections(ctx, db)
	if err != nil {
		return u, err
	}
	for i := range collections {
		c := &collections[i]
		records, err := db.Number(ctx, `SELECT count(*) FROM embeddings WHERE segment_id = ?`, c.MetadataSegment)
		if err != nil {
			return u, err
		}
		u.addIndex(c, records, hnsw.VectorsSize(chromadb.IndexFolder(db, c)))
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&u.Log, &u.presentLog) }, `
		WITH RECURSIVE steps (step) AS (SELECT 0 UNION ALL SELECT step + 1 FROM steps WHERE step < 199),
		ends AS (SELECT (SELECT min(seq_id) FROM embeddings_queue) AS first, (SELECT max(seq_id) FROM embeddings_queue) AS last),
		samples AS (SELECT operation, coalesce(length(vector), 0) AS vector, coalesce(octet_length(metadata), 0) AS metadata FROM embeddings_queue
			WHERE seq_id IN (SELECT (SELECT min(seq_id) FROM embeddings_queue WHERE seq_id >= first + (last - first) * step / 199) FROM steps, ends))
		SELECT CAST((SELECT count(*) FROM embeddings_queue) * coalesce((SELECT avg(?1 + vector + metadata) FROM samples), 0) AS INTEGER),
			CAST(?2 * (?1 + coalesce((SELECT avg(metadata) FROM samples WHERE vector > 0), 0)) AS INTEGER) + ?3`, chromadb.EntryOverhead, u.Records, u.Vectors)
	u.Log = min(u.Log, u.database-u.FreePages)
	u.presentLog = min(u.presentLog, u.Log)
	return u, err
}

// addIndex of a collection, whose file with the vectors has this size. The index keeps deleted vectors, on disk and in memory.
func (u *Usage) addIndex(c *chromadb.Collection, records, file int64) {
	element := int64(c.Parameters.ElementSize())
	stored := file / element
	present := records * (element + chromadb.ElementOverhead)
	u.Collections, u.Records, u.Vectors = u.Collections+1, u.Records+records, u.Vectors+records*int64(4*c.Dimension)
	u.indexes += stored * (element + chromadb.ElementOverhead)
	u.presentIndexes += min(stored, records) * (element + chromadb.ElementOverhead)
	u.largestIndex = max(u.largestIndex, present)
	loaded := max(stored, records)
	// Links beyond the default count as a part of the vector.
	memory := sizing.IndexMemory(1, loaded, loaded*(element-sizing.LinkMemory))
	u.Memory += memory
	u.each = append(u.each, collectionUsage{Collection: c, records: records, memory: memory, index: stored * (element + chromadb.ElementOverhead)})
	u.Largest = append(u.Largest,
		report.Collection{Tenant: c.Tenant, Database: c.Database, Name: c.Name, Records: records, Memory: memory})
	slices.SortStableFunc(u.Largest, func(a, b report.Collection) int { return cmp.Compare(b.Memory, a.Memory) })
	u.Largest = u.Largest[:min(len(u.Largest), report.MostCollections)]
}

// Erasure estimates what a request to compact does.
func (u Usage) Erasure() report.CompactEstimate {
	database := u.database - u.FreePages - (u.Log - u.presentLog)
	return report.CompactEstimate{
		Frees: u.database - database + u.indexes - u.presentIndexes, Database: database,
		Needs: withMargin(max(database, u.largestIndex)),
	}
}

// withMargin for journals, and for pages that are not full.
func withMargin(size int64) int64 { return size + size/10 + 8<<20 }

// spaceForErasure is the free space that its largest step needs: a new index, the merged full-text index with its journal, or the copy of the
// database. It reads the whole log, because a sample could let an erasure begin that does not fit.
func spaceForErasure(ctx context.Context, db sqlite.Reader) (int64, error) {
	u, err := ReadUsage(ctx, db)
	if err != nil {
		return 0, err
	}
	fullText, err := sizeOfFullText(ctx, db)
	if err != nil {
		return 0, err
	}
	superfluous, err := db.Number(ctx, `SELECT
		(SELECT coalesce(sum(?1 + coalesce(length(vector), 0) + coalesce(octet_length(metadata), 0)), 0) FROM embeddings_queue) - ?1 * ?2 - ?3
			- (SELECT coalesce(sum(octet_length(key) + coalesce(octet_length(string_value), 20) + 6), 0) FROM embedding_metadata)`,
		chromadb.EntryOverhead, u.Records, u.Vectors)
	database := u.database - u.FreePages - max(0, superfluous) - tuning.SizeOfOldWords(ctx, db)
	growth := max(0, fullText-u.FreePages-max(0, superfluous))
	return withMargin(growth + max(database, u.largestIndex, fullText)), err
}

// sizeOfFullText is 0 while that index is parked.
func sizeOfFullText(ctx context.Context, db sqlite.Reader) (int64, error) {
	if indexed, err := chromadb.HasFullText(ctx, db); err != nil || !indexed {
		return 0, err
	}
	return db.Number(ctx, `SELECT sum(length(block)) FROM embedding_fulltext_search_data`)
}

// sizeOfFiles of all files on the volume, as far as they can be read. The journals do not count, because the next server writes them again.
func sizeOfFiles(db sqlite.Reader) (size int64) {
	_ = filepath.WalkDir(db.Folder(), func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil //nolint:nilerr // The folder lost+found belongs to root.
		}
		if info, err := entry.Info(); err == nil && info.Mode().IsRegular() && !strings.HasPrefix(entry.Name(), sqlite.Database+"-") {
			size += info.Size()
		}
		return nil
	})
	return size
}
