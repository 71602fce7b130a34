package repair

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// IndexState of a collection.
type IndexState string

// The states of an index.
const (
	// IndexNone: the server holds the few vectors in memory, and reads them from the log.
	IndexNone IndexState = "None"
	// IndexIntact: all checks passed.
	IndexIntact IndexState = "Intact"
	// IndexDamaged: the server would not find all records, or would crash.
	IndexDamaged IndexState = "Damaged"
	// IndexUnknown: this package does not support the type or the format of the index, and does not change it.
	IndexUnknown IndexState = "Unknown"
)

// A Check of one collection.
type Check struct {
	chromadb.Collection `json:",inline"`

	// Records that the collection has.
	Records int `json:"records"`
	// Index is the state of the vector index.
	Index IndexState `json:"index"`
	// Damage says what is wrong with the index, or why it is unknown.
	Damage string `json:"damage,omitempty"`
	// MissingInLog is the number of records that the log cannot restore. 0: the log is complete.
	MissingInLog int `json:"missingInLog"`

	records recordSet
	// index is nil if there is none, or if its IDs or vectors cannot be opened.
	index   *hnsw.Index
	vectors hnsw.Vectors
	// aside are the indexes that were set aside. They are read only if the log and the index lack vectors.
	aside []asideIndex
	// WholeIndex says that a new index gets all writes, even if the log is incomplete.
	WholeIndex bool `json:"-"`
	// broken says that the files of the index do not fit together.
	broken bool
	// refused says that the next server does not take the index as it is, even if it is intact.
	refused bool
	// foreignIDs says that the IDs are from another time or collection, so they can lead to the vectors of other records.
	foreignIDs bool
	// behind says that the files are older than the last write that they should have.
	behind bool
	// correctable counts the records that a new index would correct.
	correctable int
	// WithoutVector counts the records whose vectors are nowhere.
	WithoutVector int `json:"-"`
	// stale counts the records whose vectors are older in the index than in the log.
	stale int
	// hasEarlier says that the only vector of a record is from before a write that the log has lost.
	hasEarlier bool
	// hasOutdated says that the index has overruled the log. An index that a power failure has left old looks the same.
	hasOutdated bool
}

// Rebuildable says whether the index can be built again from the log.
func (c *Check) Rebuildable() bool { return c.Index != IndexUnknown && c.MissingInLog == 0 }

// onlyInLog says whether the log has vectors that the index can lack.
func (c *Check) onlyInLog() bool {
	return c.Index == IndexDamaged && (c.correctable > 0 || c.broken)
}

// Unusable says whether the server cannot load the index, or crashes on it.
func (c *Check) Unusable() bool { return c.index == nil || c.index.Torn() }

// suspect says whether vectors that the log lacks come from a damaged index, and could be old or torn.
func (c *Check) suspect() bool {
	return c.index != nil && c.broken || c.stale > 0 || c.behind || c.hasEarlier || c.hasOutdated ||
		slices.ContainsFunc(c.aside, func(old asideIndex) bool { return old.broken })
}

// takesSuspectVectors says whether a new index gets such vectors.
func (c *Check) takesSuspectVectors() bool { return c.suspect() && c.MissingInLog > c.WithoutVector }

// Close the files of a check, and free its memory for the next collection.
func (c *Check) Close() {
	if c.index != nil {
		c.index.Close()
	}
	for _, old := range c.aside {
		old.index.Close()
	}
	c.records, c.index, c.vectors, c.aside = nil, nil, hnsw.Vectors{}, nil
}

// CheckCollection a collection. It compares the index with the records, and every vector with the log.
func CheckCollection(ctx context.Context, db sqlite.Reader, collection chromadb.Collection) (*Check, error) {
	return checkFor(ctx, db, collection, hnsw.ServerUnknown)
}

// checkFor the server that loads the index next.
func checkFor(ctx context.Context, db sqlite.Reader, collection chromadb.Collection, server hnsw.Server) (*Check, error) {
	c := &Check{Collection: collection}
	if c.VectorType != chromadb.LocalIndex {
		c.Index, c.Damage = IndexUnknown, "the index has the type "+c.VectorType
		return c, nil
	}
	index, files := server.Open(chromadb.IndexFolder(db, &c.Collection), c.Dimension, false)
	if files == nil {
		files = index.Verify()
		c.index, c.vectors = index, index.Vectors(c.Cosine())
		c.refused = !server.Accepts(index, c.Indexed)
	}
	if files == nil {
		files = verifyCheckpoint(ctx, db, c)
		c.foreignIDs = files != nil
	}
	var damage hnsw.Damage
	c.broken = errors.As(files, &damage)
	unknown := errors.Is(files, hnsw.ErrUnknown)
	err := files
	if files == nil || c.broken || unknown || errors.Is(files, hnsw.ErrNone) {
		err = readRecords(ctx, db, c)
	}
	if err != nil {
		c.Close()
		return nil, fmt.Errorf("cannot check the collection %q: %w", c.Name, err)
	}
	c.Records, c.MissingInLog = c.records.count(), c.records.missing()
	if unknown {
		c.Index, c.Damage = IndexUnknown, files.Error()
		return c, nil
	}
	differences := c.compare()
	c.Damage = cmp.Or(string(damage), differences)
	switch {
	case c.Damage != "":
		c.Index = IndexDamaged
	case c.index == nil:
		c.Index = IndexNone
	default:
		c.Index = IndexIntact
	}
	return c, nil
}

// verifyCheckpoint finds IDs of an earlier time, or of another collection. VecturaDB writes the IDs before it stores their position, so
// after a kill they can name a later entry of their own collection.
func verifyCheckpoint(ctx context.Context, db sqlite.Reader, c *Check) error {
	if c.index.At(c.Indexed) {
		return nil
	}
	later, err := db.Number(ctx, `SELECT count(*) FROM embeddings_queue WHERE seq_id = ? AND seq_id > ? AND topic = ?`,
		c.index.Checkpoint, c.Indexed, c.Topic())
	if err != nil || later > 0 {
		return err
	}
	return hnsw.Damage(fmt.Sprintf("the IDs of the index belong to entry %d of the log instead of %d", c.index.Checkpoint, c.Indexed))
}

// compare the index, with the writes since, and the tables. It returns the differences as a text.
func (c *Check) compare() string {
	lacking, deleted := 0, 0
	for id, r := range c.records {
		available := r.logged() || c.sourceOf(id, r) != sourceNone
		if !available {
			c.WithoutVector++
		}
		c.hasEarlier = c.hasEarlier || !r.logged() && c.isEarlier(id, r)
		switch {
		case r.stored == 0 && r.index.last != 0:
			deleted++
		case r.stored != 0 && r.index.last == 0:
			lacking++
		case r.stale:
			c.stale++
		default:
			continue
		}
		if available {
			c.correctable++
		}
	}
	switch {
	case lacking > 0 && c.index == nil:
		return "the index is missing"
	case lacking+deleted > 0:
		return fmt.Sprintf("the index lacks %d of %d records, and has %d deleted records", lacking, c.Records, deleted)
	case c.stale > 0:
		return fmt.Sprintf("the index has old vectors for %d of %d records", c.stale, c.Records)
	}
	return ""
}
