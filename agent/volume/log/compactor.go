package log

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"math"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

const (
	// window is the number of entries that a compactor reads at once. With a smallWindow, it gives up little more history than needed.
	window, smallWindow = 2000, 200
	// largestWindow is for an erasure. If a window has all entries of a record, the temporary table needs none of them.
	largestWindow = 200_000
	// memoryPerEntry of such a window is about four times what an entry takes.
	memoryPerEntry = 2000
	// pendingBytes of merged metadata are written before more is read.
	pendingBytes = 1 << 20
)

// A Compactor merges the old entries of the log.
//
// The log has no SQL index of the records, and one more would slow every write of the server. So a temporary table has the earlier entries
// of each record. SQLite keeps it in a file, and a compactor needs the same memory for any number of records. After an error, the table can
// differ from the log: close the volume.
type Compactor struct {
	sqlite.Reader

	pace    Pace
	cursors map[string]*cursor
	// seed of the hashes of keys.
	seed maphash.Seed
	// keys that cursors have got.
	keys int
	// unmerged counts the attempts that left a record unchanged.
	unmerged int
}

// A Pace says how a compactor shares the database.
type Pace interface {
	// write calls next until it returns false, and then finish, in one transaction. It can end the transaction earlier.
	write(ctx context.Context, c *chromadb.Collection, next func(sqlite.Writer) (more bool, err error), finish func(sqlite.Writer) error) error
	// largest metadata of an entry that fits into memory.
	largest() int
}

// A cursor in the log of a collection.
type cursor struct {
	// key of the collection in the temporary table.
	key int
	// done is the last entry that was merged.
	done int64
	// aged is an entry that is old enough. The entries before it are too, even if a wrong clock dated them in the future.
	aged int64
	// next is the second of the entry after done, if that entry was too young.
	next int64
	// checked is the limit up to which the log had nothing to merge.
	checked int64
}

// due says whether the log can have entries to merge after the cursor.
func (at *cursor) due(limit int64, old age) bool {
	nextIsYoung := at.next > old.Cutoff && !old.inFuture(at.next)
	return limit > max(at.done, at.checked) && !nextIsYoung
}

// NewCompactor creates the temporary table. The pace makes all writes to the database.
func NewCompactor(ctx context.Context, db sqlite.Reader, p Pace) (*Compactor, error) {
	err := db.Local(ctx, `PRAGMA temp_store = FILE; PRAGMA temp.journal_mode = OFF; DROP TABLE IF EXISTS temp.earlier;
		CREATE TEMP TABLE earlier (collection INTEGER, id TEXT, changes BLOB NOT NULL, PRIMARY KEY (collection, id)) WITHOUT ROWID`)
	return &Compactor{Reader: db, pace: p, seed: maphash.MakeSeed(), cursors: map[string]*cursor{}}, err
}

// ForgetOthers than these collections, which were deleted.
func (k *Compactor) ForgetOthers(ctx context.Context, collections []chromadb.Collection) error {
	deleted := maps.Clone(k.cursors)
	for i := range collections {
		delete(deleted, collections[i].ID)
	}
	for id, at := range deleted {
		delete(k.cursors, id)
		if err := k.Local(ctx, `DELETE FROM temp.earlier WHERE collection = ?`, at.key); err != nil {
			return err
		}
	}
	return nil
}

// An age selects the entries to merge. Its times are in seconds.
type age struct {
	// Cutoff is the last second whose entries are merged.
	Cutoff, now int64
	// window of entries that are merged at once.
	window int
}

// inFuture says whether a wrong clock has dated an entry, and the cutoff does not select it anyway.
func (a age) inFuture(written int64) bool { return written > max(a.now, a.Cutoff) }

// AnyAge selects all entries.
func AnyAge(now time.Time) age { return age{Cutoff: math.MaxInt64, now: now.Unix(), window: window} }

// Compact the log of a collection up to an entry, as far as it is old enough. After each window, it asks whether to go on.
func (k *Compactor) Compact(ctx context.Context, c *chromadb.Collection, limit int64, old age, goOn func() (bool, error)) error {
	at := k.cursors[c.ID]
	if at == nil {
		k.keys++
		at = &cursor{key: k.keys}
		k.cursors[c.ID] = at
	}
	if !at.due(limit, old) {
		return nil
	}
	// The newest entry stays. SQLite would give its number away again, and the server would skip that write.
	newest, err := chromadb.NewestEntry(ctx, k, c)
	if err != nil {
		return err
	}
	for last := min(limit, newest-1); at.done < last; {
		candidates, err := k.readWindow(ctx, c, at, last, old)
		if err != nil || len(candidates) == 0 {
			return err
		}
		if at.done == 0 { // Reading the log of a collection without old states would be wasted.
			if superfluous, err := chromadb.SuperfluousEntries(ctx, k, c); err != nil || superfluous == 0 {
				at.checked = limit
				return err
			}
		}
		if err := k.mergeWindow(context.WithoutCancel(ctx), c, at, candidates, old); err != nil {
			return fmt.Errorf("cannot compact the log of %q: %w", c.Name, err)
		}
		if more, err := goOn(); err != nil || !more {
			return err
		}
	}
	return nil
}

// A candidate is an entry of the log, with the entries of its record before the window.
type candidate struct {
	chromadb.Change

	id string
	// earlier changes, packed.
	earlier []byte
}

// readWindow returns the next entries that are old enough. One query reads all that most merges need, because a query costs more than a merge.
func (k *Compactor) readWindow(ctx context.Context, c *chromadb.Collection, at *cursor, last int64, old age) (found []candidate, err error) {
	next, text := candidate{}, sql.RawBytes{}
	columns := next.Columns(&next.id, &next.earlier, &text)
	if err := k.Each(ctx, func(row sqlite.Scanner) error {
		err := row.Scan(columns...)
		next.Keys = chromadb.HashOfKeys(k.seed, text)
		found = append(found, next)
		return err
	}, `SELECT q.id, changes, iif(changes IS NOT NULL AND octet_length(metadata) <= ?, metadata, NULL), `+chromadb.ChangeColumns+`
		FROM embeddings_queue q LEFT JOIN temp.earlier e ON e.collection = ? AND e.id = q.id
		WHERE topic = ? AND seq_id > ? AND seq_id <= ? ORDER BY seq_id LIMIT ?`, k.pace.largest(), at.key, c.Topic(), at.done, last, old.window); err != nil {
		return nil, err
	}
	at.next = 0
	for i, one := range found {
		if old.inFuture(one.Written) && one.Number > at.aged {
			at.aged, err = k.Number(ctx, `SELECT iif(unixepoch(created_at) <= ?, seq_id, 0) FROM embeddings_queue
				WHERE topic = ? AND seq_id > ? AND unixepoch(created_at) <= ? ORDER BY seq_id LIMIT 1`, old.Cutoff, c.Topic(), one.Number, old.now)
			if err != nil {
				return nil, err
			}
		}
		if one.Written > old.Cutoff && one.Number > at.aged {
			at.next = one.Written
			return found[:i], nil
		}
	}
	return found, nil
}

// mergeWindow merges each record of a window with its earlier entries.
func (k *Compactor) mergeWindow(ctx context.Context, c *chromadb.Collection, at *cursor, candidates []candidate, old age) error {
	ids, byRecord := []string{}, make(map[string][]chromadb.Change, len(candidates))
	for _, one := range candidates {
		if byRecord[one.id] == nil {
			ids, byRecord[one.id] = append(ids, one.id), chromadb.Unpack(one.earlier)
		}
		byRecord[one.id] = append(byRecord[one.id], one.Change)
	}
	for len(ids) > 0 {
		var pending []merge
		// Without a transaction, each statement would take and release SQLite's locks.
		if err := k.Snapshot(ctx, func() error {
			for size, dropped := 0, 0; len(ids) > 0 && size < pendingBytes && dropped < window; ids = ids[1:] {
				m, err := k.plan(ctx, c, at, ids[0], byRecord[ids[0]])
				if err != nil {
					return err
				}
				if len(m.dropped) > 0 {
					pending, size, dropped = append(pending, m), size+len(m.metadata), dropped+len(m.dropped)
				}
			}
			return nil
		}); err != nil {
			return err
		}
		if err := k.write(ctx, c, pending, old); err != nil {
			return err
		}
	}
	at.done = candidates[len(candidates)-1].Number
	return nil
}

// plan the merge of a record, and remember its result for the next change of the record.
func (k *Compactor) plan(ctx context.Context, c *chromadb.Collection, at *cursor, id string, changes []chromadb.Change) (merge, error) {
	m, err := planMerge(ctx, k, c, id, changes, k.pace.largest())
	switch {
	case errors.Is(err, errUnmerged):
		m, k.unmerged = merge{}, k.unmerged+1
	case err != nil:
		return m, err
	default:
		changes = m.result()
	}
	if len(changes) == 0 {
		return m, k.Local(ctx, `DELETE FROM temp.earlier WHERE collection = ? AND id = ?`, at.key, id)
	}
	return m, k.Local(ctx, `INSERT OR REPLACE INTO temp.earlier VALUES (?, ?, ?)`, at.key, id, chromadb.Pack(changes))
}

// write merges. Each transaction also moves the start of the history, and the position before which Rewind cannot cut, to its last change.
func (k *Compactor) write(ctx context.Context, c *chromadb.Collection, pending []merge, old age) error {
	for len(pending) > 0 {
		until, last := int64(0), int64(0)
		if err := k.pace.write(ctx, c, func(db sqlite.Writer) (more bool, err error) {
			until, last = max(until, pending[0].until), max(last, pending[0].last)
			err, pending = applyMerge(ctx, db, pending[0]), pending[1:]
			return len(pending) > 0, err
		}, func(db sqlite.Writer) error {
			return errors.Join(chromadb.ShortenHistory(ctx, db, min(until, old.Cutoff, old.now)), db.Exec(ctx,
				`INSERT INTO function_chroma_collections (id, merged) VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET merged = max(merged, excluded.merged)`, c.ID, last))
		}); err != nil {
			return err
		}
	}
	return nil
}

// Shorten the history step by step, the oldest entries first, until the volume has enough space, even after a write of the wanted bytes.
func (k *Compactor) Shorten(ctx context.Context, collections []chromadb.Collection, now time.Time, wanted int64, goOn func() (bool, error)) error {
	since, err := chromadb.HistorySince(ctx, k)
	if err != nil {
		return err
	}
	short := true
	stillShort := func() (bool, error) {
		disk, err := sqlite.Space(ctx, k)
		if short = err == nil && disk.Less(wanted).Short(); short {
			short, err = goOn()
		}
		return short, err
	}
	// The first step costs no history: it merges what an earlier call has left before the start of the history.
	for kept := max(0, now.Unix()-since.Unix()); ; kept = kept * 3 / 4 {
		old := AnyAge(now)
		old.window = smallWindow
		if kept > 0 {
			old.Cutoff = now.Unix() - kept
		}
		for i := range collections {
			if err := k.Compact(ctx, &collections[i], collections[i].Mergeable(), old, stillShort); err != nil || !short {
				return err
			}
		}
		if kept == 0 {
			return nil
		}
	}
}

// MergeAll entries of a collection that its tables have, with about this many bytes of memory, and say whether no old entry is left.
func (k *Compactor) MergeAll(ctx context.Context, c *chromadb.Collection, memory int64) (bool, error) {
	before, old := k.unmerged, AnyAge(time.Now())
	old.window = max(window, int(min(memory/memoryPerEntry, largestWindow)))
	err := k.Compact(ctx, c, c.Applied, old, func() (bool, error) { return true, ctx.Err() })
	return k.unmerged == before, err
}
