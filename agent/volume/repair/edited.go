package repair

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// After another program has edited the log, the remaining entries can give a record a state that it no longer has. The tables and the index
// then know better than the log. This file removes such entries, and the usual repair completes the log.

// A correction of the entries of one record.
type correction int

const (
	correctionNone correction = iota
	// correctionDeleted drops the entries of a record whose deletion the log has lost.
	correctionDeleted
	// correctionOutdated drops the entries of a record that has a newer vector in the index.
	correctionOutdated
	// correctionUpsert lets the entry take effect from which the server takes the vector.
	correctionUpsert
)

// correctionOf a record, if no entry above the highest one was edited.
func (c *Check) correctionOf(r *record, highest int64) correction {
	switch {
	case r.stored == 0 && r.log.last != 0:
		return correctionDeleted
	case r.outdated, c.hasLostVector(r, highest):
		return correctionOutdated
	case r.stored == 0, c.broken, c.behind, c.index == nil && c.Indexed != 0:
		return correctionNone
	case r.index.vector > max(c.Indexed, 1):
		if !r.logged() || r.log.vector != r.index.vector {
			return correctionUpsert
		}
	case r.stale && r.inIndex && max(r.log.vector, r.updated) <= highest:
		return correctionOutdated
	}
	return correctionNone
}

// hasLostVector says whether the index has a vector of a record that the log can have lost, if it has lost entries up to the highest one.
// The whole vectors of a broken index count too.
func (c *Check) hasLostVector(r *record, highest int64) bool {
	logged := max(r.log.vector, r.updated)
	unknown := r.stale && r.inIndex && !r.indexLogged
	// The IDs of a broken index can be foreign too, and no check has said so.
	current := c.index != nil && c.index.At(c.Indexed) && !c.behind
	return unknown && current && logged < r.stored && logged < highest && logged <= c.Indexed
}

// showsGap says whether the log has lost an entry of a record: its last write, or the deletion without which a replay ignores that write.
func (r *record) showsGap() bool { return !r.hasLastWrite || r.log.last != 0 && r.log.last < r.stored }

// discardOutdated vectors of the log, so that a repair takes those of the index. It needs no trigger, so it also finds edits from before
// the agent's first start: Chroma deletes the oldest entries first, and the agent keeps the last write of each record.
func (c *Check) discardOutdated() {
	highest := int64(0)
	for _, r := range c.records {
		if r.showsGap() {
			highest = max(highest, r.stored)
		}
	}
	for _, r := range c.records {
		if c.hasLostVector(r, highest) {
			r.log.vector, r.updated, r.stale, r.outdated, c.hasOutdated = 0, 0, false, true, true
		}
	}
}

// Edited corrects the log of each collection that another program has edited. It changes the positions of these collections.
func Edited(ctx context.Context, db *sqlite.Stopped, edits chromadb.Edits, found *Report) error {
	collections, err := chromadb.Collections(ctx, db)
	if err != nil {
		return err
	}
	last := lastPosition(collections)
	for _, collection := range collections {
		highest, edited := edits.Of(collection.ID)
		if !edited {
			continue
		}
		if err := errors.Join(endLog(ctx, db, &collection, last), correct(ctx, db, collection, highest, found)); err != nil {
			return fmt.Errorf("cannot correct the log of %q: %w", collection.Name, err)
		}
	}
	return nil
}

func correct(ctx context.Context, db *sqlite.Stopped, collection chromadb.Collection, highest int64, found *Report) error {
	c, err := checkFor(ctx, db, collection, found.Server)
	if err != nil {
		return err
	}
	defer c.Close()
	if c.Index == IndexUnknown {
		return nil
	}
	// An index that a power failure has left old looks the same. Entries that the index never got are lost.
	suspect := highest > c.Indexed && c.mayHaveOldVectors(highest)
	for _, r := range c.records {
		suspect = suspect || c.correctionOf(r, highest) == correctionOutdated
	}
	found.SuspectVectors = found.SuspectVectors || suspect
	if suspect {
		if err := state.Suspect(db.Folder()); err != nil {
			return err
		}
	}
	return db.Transaction(ctx, func() error {
		return chromadb.EachRecord(ctx, db, &collection, func(id string, changes []chromadb.Change) error {
			applied, _ := chromadb.UpTo(changes, c.Applied)
			return c.correctRecord(context.WithoutCancel(ctx), db, c.records.of(id), highest, applied)
		})
	})
}

func (c *Check) correctRecord(ctx context.Context, db sqlite.Writer, r *record, highest int64, applied []chromadb.Change) (err error) {
	switch c.correctionOf(r, highest) {
	case correctionDeleted, correctionOutdated:
		for _, change := range applied {
			err = errors.Join(err, db.Exec(ctx, `DELETE FROM embeddings_queue WHERE seq_id = ?`, change.Number))
		}
	case correctionUpsert:
		err = db.Exec(ctx, `UPDATE embeddings_queue SET operation = ? WHERE seq_id = ?`, chromadb.OpUpsert, r.index.vector)
		if err == nil && r.index.last != r.stored { // The last write is lost too.
			err = db.Exec(ctx, `INSERT OR IGNORE INTO embeddings_queue (seq_id, operation, topic, id, metadata)
				SELECT ?, ?, topic, id, '{}' FROM embeddings_queue WHERE seq_id = ?`, r.stored, chromadb.OpUpdate, r.index.vector)
		}
	case correctionNone:
	}
	return err
}

// mayHaveOldVectors says whether a record can have got its vector from an edited entry: the log has none, or only one before the last write.
func (c *Check) mayHaveOldVectors(highest int64) bool {
	for _, r := range c.records {
		if r.stored != 0 && r.log.vector != r.stored && r.log.vector < highest {
			return true
		}
	}
	return false
}

// MayHaveOldVectors says whether the edited log of a collection can have old vectors. Only the index can tell, and a copy has none.
func MayHaveOldVectors(ctx context.Context, db sqlite.Reader, collection chromadb.Collection, highest int64) (bool, error) {
	c, err := CheckCollection(ctx, db, collection)
	if err != nil {
		return false, err
	}
	defer c.Close()
	return c.mayHaveOldVectors(highest), nil
}
