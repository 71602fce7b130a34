package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// A difference between a cursor and one transaction of the database.
type difference struct {
	db   sqlite.Reader
	from *cursor
	to   encoder
	// reopened says that another file can have replaced the database since the cursor.
	reopened bool
}

func (d difference) write(ctx context.Context, volume state.State) error {
	if schema, err := hashOfSchema(ctx, d.db); err != nil {
		return err
	} else if schema != d.from.Schema {
		return needsFullBackup("the tables of the database have changed")
	}
	if watched, err := isWatched(ctx, d.db, volume); err != nil {
		return err
	} else if !watched {
		return needsFullBackup("another program has changed the log")
	}
	if volume.IsDamaged() {
		if err := d.checkCatalog(ctx); err != nil {
			return err
		}
	}
	shrank, err := d.writeCatalog(ctx)
	if err != nil {
		return err
	}
	return d.writeLogs(ctx, shrank)
}

// checkCatalog of a damaged database. A step would save a row that the damage hides as a deletion.
func (d difference) checkCatalog(ctx context.Context) error {
	catalog, err := readCatalog(ctx, d.db)
	if err != nil {
		return err
	}
	names := make([]string, len(catalog))
	for i, t := range catalog {
		names[i] = t.name
	}
	return sqlite.CheckTables(ctx, d.db, names, nil)
}

// writeCatalog, and say whether a visible row is gone.
func (d difference) writeCatalog(ctx context.Context) (shrank bool, _ error) {
	catalog, err := readCatalog(ctx, d.db)
	if err != nil {
		return false, err
	}
	remains := make([]bool, len(d.from.Rows))
	for _, t := range catalog {
		if err := d.checkSize(ctx, t); err != nil {
			return false, err
		}
		if err := t.each(ctx, d.db, func(row []byte) error {
			if i, found := slices.BinarySearchFunc(d.from.Rows, digestOf(row), digest.compare); found {
				remains[i] = true
				return nil
			}
			return d.to.frame(kindRow, row)
		}, t.fits()); err != nil {
			return false, err
		}
	}
	for i := range remains {
		if err == nil && !remains[i] {
			shrank, err = shrank || d.from.Rows[i].visible(), d.to.frame(kindRowRemoved, d.from.Rows[i][:])
		}
	}
	return shrank, err
}

// checkSize of the visible rows. A deleted collection must stop no steps, so they leave out its large rows.
func (d difference) checkSize(ctx context.Context, t table) error {
	if !slices.Contains(visibleTables(), t.name) {
		return nil
	}
	id, err := t.tooLarge(ctx, d.db, t.columns[min(1, len(t.columns)-1)], "true")
	if id != "" {
		return fmt.Errorf("a step cannot hold more than %d MiB in a row of the table %s: "+
			"shorten the metadata of the object with the ID %s, or delete it", largestRow>>20, t.name, id)
	}
	return err
}

func (d difference) writeLogs(ctx context.Context, shrank bool) error {
	present, err := readPositions(ctx, d.db)
	entries, unread := readLog(ctx, d.db)
	err = errors.Join(err, unread)
	for _, saved := range d.from.Logs {
		if _, found := slices.BinarySearchFunc(present, saved, position.compare); err == nil && !found {
			if d.reopened && shrank && saved.Entry > 0 { // A deletion would have left the log.
				return errDiverged
			}
			err = d.to.frame(kindLogRemoved, []byte(saved.Collection))
		}
	}
	for _, now := range present {
		if err == nil {
			err = d.writeLog(ctx, entries, now)
		}
	}
	return err
}

// writeLog of one collection. There is no position for the whole log, because Chroma uses the numbers of a deleted
// collection again.
func (d difference) writeLog(ctx context.Context, entries table, now position) (err error) {
	saved := position{}
	if i, found := slices.BinarySearchFunc(d.from.Logs, now, position.compare); found {
		saved = d.from.Logs[i]
	}
	switch {
	case now.Entry < saved.Entry:
		return errDiverged
	case now.merged > saved.Entry:
		return needsFullBackup("the agent has merged writes that no step has")
	case d.reopened && now.merged < saved.Entry:
		if anchor, err := anchorOf(ctx, d.db, saved); err != nil || anchor != saved.Anchor {
			return cmp.Or(err, errDiverged)
		}
	}
	if now.Entry == saved.Entry {
		return nil
	}
	const unsaved = `topic = ? AND seq_id > ? AND seq_id <= ?`
	arguments := []any{topicOf(now.Collection), saved.Entry, now.Entry}
	if found, err := entries.tooLarge(ctx, d.db, "seq_id", unsaved, arguments...); found != "" {
		return needsFullBackup(fmt.Sprintf("a record of the collection %s exceeds %d MiB", now.Collection, largestRow>>20))
	} else if err != nil {
		return err
	}
	if now.Anchor, err = anchorOf(ctx, d.db, now); err != nil {
		return err
	}
	if err := d.to.json(kindPosition, now); err != nil {
		return err
	}
	return entries.each(ctx, d.db, func(row []byte) error { return d.to.frame(kindEntry, row) }, unsaved, arguments...)
}
