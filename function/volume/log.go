package volume

import (
	"context"
	"database/sql"
	"encoding/binary"
)

// Operations in the log.
const (
	opAdd = iota
	opUpdate
	opUpsert
	opDelete
)

// A write has the numbers of two log entries: the last one that changed a record, and the last one with its vector. The zero value is a
// record that does not exist.
type write struct{ last, vector int64 }

// apply an entry of the log as the server does: it ignores the addition of an existing record and the update of a missing record.
func (w write) apply(operation int, number int64, hasVector bool) write {
	exists := w.last != 0
	switch {
	case operation == opDelete:
		return write{}
	case operation == opAdd && exists, operation == opUpdate && !exists:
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
	// exists says whether the tables have the record after the server has applied the whole log.
	exists bool
	// created is when the tables got the record, in Unix seconds.
	created int64
	// log is the result of the writes that the tables have, and indexed of those that the index on disk has.
	log, indexed write
	// index is the result of the index on disk and the log after it.
	index write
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

// records replays the log of a collection, and reads its tables. The labels are those of the index on disk, if there is one.
func (v *Volume) records(ctx context.Context, c *Collection, labels map[string]uint32) (recordSet, error) {
	set := recordSet{}
	for id := range labels {
		set.of(id).index = write{last: 1, vector: 1}
	}
	if err := v.each(ctx, func(row scanner) error {
		id, number, created := "", any(nil), int64(0)
		if err := row.Scan(&id, &number, &created); err != nil {
			return err
		}
		r := set.of(id)
		r.stored, r.exists, r.created = numberOf(number), true, created
		return nil
	}, `SELECT embedding_id, seq_id, unixepoch(created_at) FROM embeddings WHERE segment_id = ?`, c.metadata); err != nil {
		return nil, err
	}
	// length() does not read the vector.
	return set, v.each(ctx, func(row scanner) error {
		number, id, operation, length, written := int64(0), "", 0, sql.NullInt64{}, int64(0)
		if err := row.Scan(&number, &id, &operation, &length, &written); err != nil {
			return err
		}
		r, hasVector := set.of(id), length.Valid && length.Int64 == int64(4*c.dimension)
		if number > c.applied { // The server applies this write at the next request. An update creates no record.
			r.exists = operation != opDelete && (r.exists || operation != opUpdate)
			return nil
		}
		if operation == opAdd && r.log.last == 0 && r.stored != 0 && r.created < written {
			return nil // The record is older than the log, so the server ignored this addition.
		}
		r.log = r.log.apply(operation, number, hasVector)
		if number <= c.indexed {
			r.indexed = r.log
		} else {
			r.index = r.index.apply(operation, number, hasVector)
		}
		return nil
	}, `SELECT seq_id, id, operation, length(vector), unixepoch(created_at) FROM embeddings_queue WHERE topic = ? ORDER BY seq_id`, c.topic())
}

// numberOf a write in the table of the records. Chroma 0.4 wrote it as bytes.
func numberOf(value any) int64 {
	switch value := value.(type) {
	case int64:
		return value
	case []byte:
		bytes := [8]byte{}
		copy(bytes[max(0, 8-len(value)):], value[max(0, len(value)-8):])
		return int64(binary.BigEndian.Uint64(bytes[:])) //nolint:gosec // Numbers of writes are far below 2^63.
	default:
		return 0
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
