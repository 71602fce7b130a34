package matching

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// mostDescribed collections take a few megabytes.
const mostDescribed = 10_000

var errNotFound = errors.New("the collection does not exist, or has no record yet")

// A Collection at the moment of a request.
type Collection struct {
	description

	// Records is at least the number of its records, and exceeds it by at most a quarter, or by a few hundred.
	Records int
	// Lags says that its log has writes that the server has not applied. After a crash, the next request applies them.
	Lags bool

	volume *Volume
	// leastRecords is at most the number of its records.
	leastRecords int
}

// A description is what a Volume remembers of a collection. It has no records and no answers.
type description struct {
	// The settings that this package uses never change once a collection has a dimension.
	chromadb.Collection

	counted count
}

// A count of a collection.
type count struct {
	// applied is the last write that it includes. Each later write adds or deletes at most one record.
	applied int64
	records int
	// The rows of the records lie from first to last, among those of other collections. The table ends at the row end.
	first, last, end int64
	// indexed has the columns with an index by key and value, like "embedding_metadata.int_value".
	indexed map[string]bool
}

// RowsOfAll estimates the records of all collections.
func (c *Collection) RowsOfAll() int { return int(c.counted.end) }

// Collection with an ID.
func (v *Volume) Collection(ctx context.Context, id string) (*Collection, error) {
	c, applied := &Collection{volume: v}, int64(0)
	err := v.lookups.read(ctx, func(ctx context.Context, db sqlite.Reader) (err error) {
		if c.description, applied, err = v.describe(ctx, db, id); err != nil {
			return err
		}
		later, err := db.Number(ctx, `SELECT EXISTS (SELECT 1 FROM embeddings_queue WHERE topic = ? AND seq_id > ?)`, c.Topic(), applied)
		c.Lags = later > 0
		return err
	})
	if err != nil {
		return nil, err
	}
	if c.counted.indexed == nil || applied-c.counted.applied > int64(100+c.counted.records/8) {
		if err := v.scans.read(ctx, c.count); err != nil {
			return nil, err
		}
		c.counted.applied = applied
		v.remember(c.description)
	}
	writes := int(max(0, applied-c.counted.applied))
	c.Records, c.leastRecords = c.counted.records+writes, c.counted.records-writes
	return c, nil
}

// describe a collection, and return its last applied write.
func (v *Volume) describe(ctx context.Context, db sqlite.Reader, id string) (_ description, applied int64, err error) {
	v.mutex.Lock()
	found, isKnown := v.collections[id]
	v.mutex.Unlock()
	if !isKnown {
		if found.Collection, err = chromadb.CollectionWithID(ctx, db, id); err != nil {
			return found, 0, err
		}
		if found.Dimension == 0 {
			return found, 0, errNotFound
		}
		v.remember(found)
	}
	applied, err = db.Number(ctx, `SELECT seq_id FROM max_seq_id WHERE segment_id = ?`, found.MetadataSegment)
	return found, applied, err
}

func (v *Volume) remember(collection description) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if len(v.collections) == mostDescribed {
		clear(v.collections)
	}
	v.collections[collection.ID] = collection
}

func (c *Collection) count(ctx context.Context, db sqlite.Reader) error {
	n := count{indexed: map[string]bool{}}
	err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&n.records, &n.first, &n.last, &n.end) },
		`SELECT count(*), coalesce(min(id), 0), coalesce(max(id), 0), (SELECT coalesce(max(id), 0) FROM embeddings) FROM embeddings WHERE segment_id = ?`,
		c.MetadataSegment)
	if err != nil {
		return err
	}
	c.counted = n
	return db.Each(ctx, func(row sqlite.Scanner) error {
		column := ""
		err := row.Scan(&column)
		n.indexed[column] = true
		return err
	}, `SELECT s.tbl_name || '.' || i.name FROM sqlite_schema s, pragma_index_info(s.name) i
		WHERE s.type = 'index' AND s.tbl_name IN (?, ?) AND i.seqno = 1`, tableOfValues, tableOfLists)
}

// Watch a collection. The returned function says whether one of some records has been changed or deleted since. Their IDs are JSON, in a list or in
// a list of lists. In any doubt, it says yes. That only repeats a read, so this works for unknown versions too.
func (v *Volume) Watch(ctx context.Context, id string) (hasChanged func(ids string) bool) {
	var watched description
	var since int64
	readErr := v.lookups.read(ctx, func(ctx context.Context, db sqlite.Reader) (err error) {
		watched, since, err = v.describe(ctx, db, id)
		return err
	})
	return func(ids string) bool {
		changed, from := int64(0), v.lookups
		if len(ids) > 10_000 {
			from = v.scans
		}
		// Chroma 0.x has stored the numbers of writes as blobs, which SQLite sorts after all integers.
		return readErr != nil || from.read(ctx, func(ctx context.Context, db sqlite.Reader) (err error) {
			changed, err = db.Number(ctx, `SELECT EXISTS (SELECT 1 FROM json_tree(?) j
				LEFT JOIN embeddings e ON e.segment_id = ? AND e.embedding_id = j.atom
				WHERE j.type = 'text' AND (e.id IS NULL OR typeof(e.seq_id) = 'integer' AND e.seq_id > ?))`, ids, watched.MetadataSegment, since)
			return err
		}) != nil || changed > 0
	}
}
