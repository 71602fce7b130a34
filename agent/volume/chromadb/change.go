package chromadb

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A Change is an entry of the log without its vector and its metadata.
type Change struct {
	// Number in the log, and the second in which it was written.
	Number, Written int64
	Operation       int
	HasVector       bool
	// Size of the metadata in bytes. The metadata includes the document.
	Size int
	// Keys is a hash of the keys of the metadata. 0: unknown.
	Keys uint64
}

// ChangeColumns of the log, in the order of columns.
const ChangeColumns = `seq_id, coalesce(unixepoch(created_at), 0), operation, coalesce(length(vector), 0) > 0, coalesce(octet_length(metadata), 0)`

// Columns returns the targets for a row that ends with ChangeColumns.
func (c *Change) Columns(others ...any) []any {
	return append(others, &c.Number, &c.Written, &c.Operation, &c.HasVector, &c.Size)
}

// Bare changes have no metadata and no document.
func (c Change) Bare() bool { return c.Size <= len("{}") }

// TakesEffect says whether the server applies a change to a record. It ignores the addition of an existing record, and the update and the
// deletion of a missing one.
func (c Change) TakesEffect(exists bool) bool {
	return c.Operation == OpUpsert || exists != (c.Operation == OpAdd)
}

// LifeOf a record is the changes that its state consists of: those that took effect since its last deletion. None: it does not exist.
func LifeOf(changes []Change) (life []Change) {
	for _, c := range changes {
		switch {
		case c.Operation == OpDelete:
			life = nil
		case c.TakesEffect(len(life) > 0):
			life = append(life, c)
		}
	}
	return life
}

// LastVector returns the change that gave a record its vector.
func LastVector(life []Change) (_ Change, found bool) {
	for _, c := range slices.Backward(life) {
		if c.HasVector {
			return c, true
		}
	}
	return Change{}, false
}

// EachRecord calls visit with all changes of each record in the log of a collection. SQLite sorts them in a temporary file first, so this
// needs little memory, and visit may write. The changes are valid until visit returns.
func EachRecord(ctx context.Context, db sqlite.Reader, c *Collection, visit func(id string, changes []Change) error) error {
	current, changes := "", []Change(nil)
	id, next := "", Change{}
	columns := next.Columns(&id)
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		if err := row.Scan(columns...); err != nil {
			return err
		}
		if id != current && len(changes) > 0 {
			if err := visit(current, changes); err != nil {
				return err
			}
			changes = changes[:0]
		}
		current, changes = id, append(changes, next)
		return nil
	}, `SELECT id, `+ChangeColumns+` FROM embeddings_queue WHERE topic = ? ORDER BY id, seq_id`, c.Topic())
	if err != nil || len(changes) == 0 {
		return err
	}
	return visit(current, changes)
}

// UpTo returns the changes up to a number, and the later ones.
func UpTo(changes []Change, number int64) (earlier, later []Change) {
	i := slices.IndexFunc(changes, func(c Change) bool { return c.Number > number })
	if i < 0 {
		return changes, nil
	}
	return changes[:i], changes[i:]
}

// NewestEntry returns the number of the last entry of a collection, 0 without one.
func NewestEntry(ctx context.Context, db sqlite.Reader, c *Collection) (int64, error) {
	return db.Number(ctx, `SELECT max(seq_id) FROM embeddings_queue WHERE topic = ?`, c.Topic())
}

// Pack changes into bytes for a temporary table.
func Pack(changes []Change) (packed []byte) {
	for _, c := range changes {
		kind := int64(c.Operation) << 1
		if c.HasVector {
			kind++
		}
		for _, number := range []int64{c.Number, c.Written, kind, int64(c.Size)} {
			packed = binary.AppendVarint(packed, number)
		}
		packed = binary.AppendUvarint(packed, c.Keys)
	}
	return packed
}

// Unpack the result of Pack.
func Unpack(packed []byte) (changes []Change) {
	next := func() int64 {
		number, length := binary.Varint(packed)
		packed = packed[length:]
		return number
	}
	for len(packed) > 0 {
		number, written, kind, size := next(), next(), next(), next()
		keys, length := binary.Uvarint(packed)
		packed = packed[length:]
		changes = append(changes, Change{Number: number, Written: written, Operation: int(kind >> 1), HasVector: kind&1 == 1, Size: int(size), Keys: keys})
	}
	return changes
}
