package log

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A merge replaces the changes of a record by one entry with the whole record, or by none if the record is deleted.
type merge struct {
	// kept is the last change that took effect. The tables of the records have its number. Zero: the record is deleted.
	kept chromadb.Change
	// dropped are the numbers of all other entries.
	dropped []int64
	// vector is the number of the entry with the vector of the record.
	vector int64
	// metadata of the whole record. Empty: the kept entry has all of it.
	metadata string
	// last is the number of the last change, and until its second. The log no longer restores earlier times.
	last, until int64
}

// rewrites says whether the kept entry alone does not create the record.
func (m merge) rewrites() bool {
	return m.kept.Number != 0 && (m.kept.Operation == chromadb.OpUpdate || m.vector != m.kept.Number || m.metadata != "")
}

// result returns the changes that the log has after the merge.
func (m merge) result() []chromadb.Change {
	kept := m.kept
	if m.rewrites() {
		kept.Operation, kept.HasVector, kept.Size = chromadb.OpUpsert, true, max(kept.Size, len(m.metadata))
	}
	if m.metadata != "" {
		kept.Keys = 0
	}
	if kept.Number == 0 {
		return nil
	}
	return []chromadb.Change{kept}
}

// errUnmerged says that the changes of a record stay in the log.
var errUnmerged = errors.New("the record cannot be merged")

// planMerge of all changes of a record up to a position. It reads no entry with more metadata than the largest size.
func planMerge(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, id string, changes []chromadb.Change, largest int) (merge, error) {
	life, m := chromadb.LifeOf(changes), merge{last: changes[len(changes)-1].Number}
	if len(life) > 0 {
		source, found := chromadb.LastVector(life)
		if !found || slices.ContainsFunc(life, func(c chromadb.Change) bool { return c.Size > largest }) && len(life) > 1 {
			return m, errUnmerged
		}
		m.kept, m.vector = life[len(life)-1], source.Number
	}
	for _, one := range changes {
		m.until = max(m.until, one.Written)
		if one != m.kept {
			m.dropped = append(m.dropped, one.Number)
		}
	}
	// If the tables have a change that seems to be deleted or ignored, the log lacks the creation of the record.
	if m.kept != changes[len(changes)-1] {
		if stored, err := chromadb.FindRecord(ctx, db, c, id); err != nil {
			return m, err
		} else if slices.Contains(m.dropped, stored.LastWrite) {
			return m, errUnmerged
		}
	}
	var err error
	m.metadata, err = mergedMetadata(ctx, db, life)
	if errors.Is(err, chromadb.ErrMetadata) {
		return m, errUnmerged
	}
	return m, err
}

// mergedMetadata of a life. Empty: its last change has all of it.
func mergedMetadata(ctx context.Context, db sqlite.Reader, life []chromadb.Change) (string, error) {
	if len(life) < 2 {
		return "", nil
	}
	keys := life[len(life)-1].Keys
	if !slices.ContainsFunc(life[:len(life)-1], func(c chromadb.Change) bool { return !c.Bare() && (keys == 0 || c.Keys != keys) }) {
		return "", nil // The last change has replaced each value.
	}
	all, err := chromadb.MetadataAfter(ctx, db, life[:len(life)-1])
	if err != nil || len(all) == 0 {
		return "", err
	}
	last, err := chromadb.LoggedMetadata(ctx, db, life[len(life)-1])
	if err != nil {
		return "", err
	}
	all.Apply(last)
	if !slices.ContainsFunc(slices.Collect(maps.Keys(all)), func(key string) bool { return last[key] == nil }) {
		return "", nil
	}
	return all.Text(), nil
}

// applyMerge in the open transaction. The entries must still be those of the plan.
func applyMerge(ctx context.Context, db sqlite.Writer, m merge) error {
	if m.rewrites() {
		if err := db.Exec(ctx, `UPDATE embeddings_queue SET operation = ?, metadata = coalesce(nullif(?, ''), metadata),
			(vector, encoding) = (SELECT vector, encoding FROM embeddings_queue WHERE seq_id = ?) WHERE seq_id = ?`,
			chromadb.OpUpsert, m.metadata, m.vector, m.kept.Number); err != nil {
			return err
		}
	}
	for _, number := range m.dropped {
		if err := db.Exec(ctx, `DELETE FROM embeddings_queue WHERE seq_id = ?`, number); err != nil {
			return err
		}
	}
	return nil
}
