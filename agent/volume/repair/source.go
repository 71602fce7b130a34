package repair

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A source of the vector of a record that the log alone does not restore.
type source int

const (
	sourceNone source = iota
	// sourceUpdate is an update in the log. A replay ignores it, because the log has lost the creation of the record.
	sourceUpdate
	sourceIndex
	// sourceAside is an index that was set aside.
	sourceAside
	// sourceEarlier is the last vector in a log that has lost a later write. Without an index, the server would take it too. It can be old.
	sourceEarlier
)

// An asideIndex was set aside at an earlier start.
type asideIndex struct {
	index   *hnsw.Index
	vectors hnsw.Vectors
	// continued says that the log has all writes since the server wrote this index.
	continued bool
	// broken says that its files do not fit together.
	broken bool
}

// has says whether the index has the present vector of a record. Without the later writes, that is certain only for unchanged records.
func (a asideIndex) has(id string, r *record) bool {
	return (a.continued || r.stored <= a.index.Position) && a.vectors.Has(a.vectors.Find(id))
}

// sourceOf the present vector of a record that the log alone does not restore.
func (c *Check) sourceOf(id string, r *record) source {
	switch {
	case r.stored == 0:
		return sourceNone
	case r.updated != 0:
		return sourceUpdate
	// The server ignores the addition of an existing record. But an index that lacks the record takes its vector.
	case (!r.inIndex || r.addedAgain) && c.asideWith(id, r) != nil:
		return sourceAside
	case r.inIndex && !c.foreignIDs:
		return sourceIndex
	case r.log.vector != 0 && c.index == nil && !c.broken:
		return sourceEarlier
	}
	return sourceNone
}

// onlyDirection returns the direction of a record whose vector has no source, or nil.
func (c *Check) onlyDirection(id string, r *record) []byte {
	if r.stored == 0 || r.logged() || c.foreignIDs || c.sourceOf(id, r) != sourceNone {
		return nil
	}
	return c.vectors.Direction(r.element)
}

// withoutLength returns the whole elements whose vectors the index lacks all the same.
func (c *Check) withoutLength() (elements []hnsw.Element) {
	for _, r := range c.records {
		if r.element != 0 && !r.inIndex {
			elements = append(elements, r.element)
		}
	}
	return elements
}

// isEarlier says whether the source of a record's vector is older than its last write, which the log has lost.
func (c *Check) isEarlier(id string, r *record) bool {
	switch c.sourceOf(id, r) {
	case sourceEarlier:
		return true
	case sourceUpdate:
		return !r.hasLastWrite
	case sourceIndex:
		return !r.hasLastWrite && r.stored > max(c.Indexed, c.index.Position)
	case sourceNone, sourceAside:
	}
	return false
}

// asideWith returns the latest index that was set aside with the vector of a record.
func (c *Check) asideWith(id string, r *record) (found *asideIndex) {
	for i := range c.aside {
		if c.aside[i].has(id, r) {
			found = &c.aside[i]
		}
	}
	return found
}

// turn orders the records whose vectors return to the log. Outdated vectors come first: only the gaps in the log reveal them, and an
// interrupted repair would have filled those.
func (r *record) turn() int64 {
	if r.outdated && !r.showsGap() {
		return 0
	}
	return r.stored
}

// unlogged calls add with each vector that the log alone does not restore, and that has another source.
func unlogged(ctx context.Context, db sqlite.Reader, c *Check, add func(id string, vector []byte) error) error {
	var ids []string
	for id, r := range c.records {
		if !r.logged() {
			ids = append(ids, id)
		}
	}
	// In the order of the log, new entries fill their pages.
	slices.SortFunc(ids, func(a, b string) int { return cmp.Compare(c.records[a].turn(), c.records[b].turn()) })
	for _, id := range ids {
		r := c.records[id]
		var vector []byte
		switch c.sourceOf(id, r) {
		case sourceNone:
			continue
		case sourceIndex:
			vector = c.vectors.Read(r.element)
		case sourceAside:
			old := c.asideWith(id, r).vectors
			vector = old.Read(old.Find(id))
		case sourceUpdate, sourceEarlier:
			if err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&vector) },
				`SELECT vector FROM embeddings_queue WHERE seq_id = ?`, cmp.Or(r.updated, r.log.vector)); err != nil {
				return err
			}
		}
		if err := add(id, vector); err != nil {
			return err
		}
	}
	return nil
}

// openAside opens the indexes of a collection that were set aside, as far as they can be read.
func openAside(ctx context.Context, db sqlite.Reader, c *Check) error {
	for _, folder := range hnsw.Aside(chromadb.IndexFolder(db, &c.Collection)) {
		var damage hnsw.Damage
		index, err := hnsw.Open(folder, c.Dimension, true)
		if err != nil {
			continue
		}
		if err := index.Verify(); err != nil && !errors.As(err, &damage) {
			index.Close()
			continue
		}
		// Chroma deletes the oldest entries first, and keeps the last one that an index has.
		oldest := sql.NullInt64{}
		err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&oldest) },
			`SELECT unixepoch(min(created_at)) FROM embeddings_queue WHERE topic = ?`, c.Topic())
		c.aside = append(c.aside, asideIndex{
			index: index, vectors: index.Vectors(c.Cosine()), continued: oldest.Int64 <= index.Written.Unix(), broken: damage != "",
		})
		if err != nil {
			return err
		}
	}
	return nil
}
