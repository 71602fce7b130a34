package repair

import (
	"cmp"
	"context"
	"database/sql"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A write has the numbers of two log entries: the last one that changed a record, and the last one with its vector. The zero value is a
// record that does not exist.
type write struct{ last, vector int64 }

// apply an entry of the log as the server does: it ignores the addition of an existing record and the update of a missing record.
func (w write) apply(operation int, number int64, hasVector bool) write {
	exists := w.last != 0
	switch {
	case operation == chromadb.OpDelete:
		return write{}
	case operation == chromadb.OpAdd && exists, operation == chromadb.OpUpdate && !exists:
		return w
	case hasVector:
		w.vector = number
	}
	w.last = number
	return w
}

// A record has the last write of each place that stores the record.
type record struct {
	// stored is the last write that changed the tables of the records. 0: they do not have the record.
	stored int64
	// created is when the tables got the record, in Unix seconds. createdBy is the last write that can have created it.
	created, createdBy int64
	// log is the result of the writes that the tables have, and indexed of those that the index on disk has.
	log, indexed write
	// index is the result of the index on disk and the log after it.
	index write
	// updated is the last update with a vector that a replay ignores, because the log has not created the record.
	updated int64
	// element of the record in the index on disk.
	element hnsw.Element
	// inIndex says whether the element has its whole vector.
	inIndex bool
	// exists says whether the tables have the record after the server has applied the whole log.
	exists bool
	// addedAgain says that the server has ignored an addition, because the record is older than the log.
	addedAgain bool
	// stale says that the index on disk has an older vector than the log.
	stale bool
	// indexLogged says that the log has the vector of the index on disk, even if not as the last one.
	indexLogged bool
	// outdated says that the log has an older vector than the index on disk, because it has lost entries.
	outdated bool
	// hasLastWrite says that the log has the entry with the number in stored.
	hasLastWrite bool
}

// A recordSet has all records that a collection has now or had in its log.
type recordSet map[string]*record

func (s recordSet) of(id string) *record {
	r := s[id]
	if r == nil {
		r = &record{}
		s[id] = r
	}
	return r
}

// An entry of the log.
type entry struct {
	number, written int64
	id              string
	operation       int
	// vector is valid until the next entry.
	vector sql.RawBytes
}

// readRecords of a collection from its index and its tables, and replays its log.
func readRecords(ctx context.Context, db sqlite.Reader, c *Check) error {
	c.records = recordSet{}
	if c.index != nil {
		c.records = make(recordSet, len(c.index.Labels))
		unused := make([]record, len(c.index.Labels)) // One allocation instead of millions.
		for id, label := range c.index.Labels {
			r := &unused[0]
			c.records[id], unused, r.element = r, unused[1:], c.vectors.OfLabel(label)
			r.inIndex = c.vectors.Has(r.element)
			if r.inIndex {
				r.index = write{last: 1, vector: 1}
			}
		}
	}
	if err := readTables(ctx, db, c); err != nil {
		return err
	}
	e := entry{}
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		err := row.Scan(&e.number, &e.id, &e.operation, &e.vector, &e.written)
		if err == nil {
			c.replay(&e)
		}
		return err
	}, `SELECT seq_id, id, operation, vector, unixepoch(created_at) FROM embeddings_queue WHERE topic = ? ORDER BY seq_id`, c.Topic()); err != nil {
		return err
	}
	if c.records.missing() == 0 {
		return nil
	}
	c.discardOutdated()
	return openAside(ctx, db, c)
}

// readTables of the records of a collection.
func readTables(ctx context.Context, db sqlite.Reader, c *Check) error {
	type row struct {
		key    int64
		record *record
	}
	rows := make([]row, 0, len(c.records))
	key, id, number, created := int64(0), "", any(nil), int64(0)
	err := db.Each(ctx, func(columns sqlite.Scanner) error {
		if err := columns.Scan(&key, &id, &number, &created); err != nil {
			return err
		}
		r := c.records.of(id)
		r.stored, r.exists, r.created = chromadb.NumberOf(number), true, created
		rows = append(rows, row{key, r})
		return nil
	}, `SELECT id, embedding_id, seq_id, unixepoch(created_at) FROM embeddings WHERE segment_id = ?`, c.MetadataSegment)
	// A new row has the highest key. So a record is older than the last write of each record with a higher key.
	slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(b.key, a.key) })
	least := int64(math.MaxInt64)
	for _, row := range rows {
		least = min(least, row.record.stored)
		row.record.createdBy = least
	}
	return err
}

// replay an entry of the log.
func (c *Check) replay(e *entry) {
	r, hasVector := c.records.of(e.id), len(e.vector) > 0 && len(e.vector) == 4*c.Dimension
	r.hasLastWrite = r.hasLastWrite || e.number == r.stored
	switch {
	case e.number > c.Applied: // The server applies this write at the next request. An update creates no record.
		r.exists = e.operation != chromadb.OpDelete && (r.exists || e.operation != chromadb.OpUpdate)
		return
	case e.operation == chromadb.OpAdd && r.log.last == 0 && r.stored != 0 && (r.created < e.written || r.createdBy < e.number):
		r.addedAgain = true
		return
	case e.operation == chromadb.OpUpdate && r.log.last == 0 && hasVector:
		r.updated = e.number
	}
	r.log = r.log.apply(e.operation, e.number, hasVector)
	if e.number > c.Indexed {
		r.index = r.index.apply(e.operation, e.number, hasVector)
		return
	}
	r.indexed = r.log
	const clocks = 2 // Some file systems round the time to two seconds.
	c.behind = c.index != nil && e.number == c.Indexed && e.written > c.index.Written.Unix()+clocks
	switch {
	case e.operation == chromadb.OpDelete:
		r.stale = false
	case e.number == r.log.vector, e.number == r.updated:
		if !r.inIndex && c.vectors.HasShort(r.element, e.vector) {
			r.inIndex, r.index = true, write{last: 1, vector: 1}
		}
		r.stale = r.element != 0 && !c.vectors.Equal(r.element, e.vector) && !(c.WasCosine && c.index.Vectors(true).Equal(r.element, e.vector))
		r.indexLogged = r.indexLogged || r.element != 0 && !r.stale
	}
}

// count the records that exist.
func (s recordSet) count() int {
	n := 0
	for _, r := range s {
		if r.exists {
			n++
		}
	}
	return n
}

// logged says whether the log alone gives the record its present state, including its vector.
func (r *record) logged() bool {
	return r.log.last == r.stored && (r.stored == 0 || r.log.vector != 0)
}

// missing counts the records that the log alone would not restore. 0: the log is complete.
func (s recordSet) missing() int {
	n := 0
	for _, r := range s {
		if !r.logged() {
			n++
		}
	}
	return n
}
