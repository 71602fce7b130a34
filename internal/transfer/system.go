package transfer

import "context"

// A Source has collections of records.
type Source interface {
	// Catalog lists what a selection has. A tenant or database that does not exist is left out.
	Catalog(ctx context.Context, of Selection) (Catalog, error)
	// Read opens a collection of the catalog, or returns ErrGone.
	Read(ctx context.Context, collection Collection) (Reader, error)
}

// A Counter is a Source that can count records without listing them.
type Counter interface {
	Count(ctx context.Context, collection Collection) (int, error)
}

// An Examiner is a Source whose catalog can describe a collection wrongly.
type Examiner interface {
	// Examine returns the collection with the settings that it really has.
	Examine(ctx context.Context, collection Collection) (Collection, error)
}

// A Relister is a Source in which clients create collections.
type Relister interface {
	// Relist is like Catalog, but prepares no reading.
	Relist(ctx context.Context, of Selection) (Catalog, error)
}

// A NameChecker is a Target that cannot create every database.
type NameChecker interface {
	// RefuseDatabase says, without a write, why a database cannot be created. Empty: it can.
	RefuseDatabase(ctx context.Context, database Database) (string, error)
}

// A Reader reads one collection. Several goroutines may call Get.
type Reader interface {
	// IDs passes each ID once, in the order of the collection. It skips no record that exists all the time.
	IDs(ctx context.Context, page func(ids []string) error) error
	// Get returns the records that exist, in any order. After ErrTooLarge or a RecordError, the caller asks for fewer.
	Get(ctx context.Context, ids []string) ([]Record, error)
	// Close also works after the context of the other calls has ended.
	Close(ctx context.Context) error
}

// Replicated is a Reader whose Get returns only the newest of several replicas.
type Replicated interface {
	// Outdated returns the IDs of the records from which any replica differs.
	Outdated(ctx context.Context, desired []Record) ([]string, error)
}

// A VectorChecker is a Reader whose Get can return zeros for a vector that it has lost.
type VectorChecker interface {
	// LostVectors returns the IDs of the records whose zeros no client has written. It fails like Get.
	LostVectors(ctx context.Context, records []Record) ([]string, error)
}

// An Indexer is a Reader whose system indexes writes later, and reads more slowly until then.
type Indexer interface {
	// Backlog counts the writes that are not indexed. It also works after Close.
	Backlog(ctx context.Context) (writes int, known bool)
}

// A Target is a Source that accepts writes.
type Target interface {
	Source
	// Admit says, without a write, what becomes of a collection here. Existing is nil if it has to be created.
	Admit(ctx context.Context, desired Collection, existing *Collection) (Admission, error)
	// CreateDatabase also creates its tenant. Both may exist.
	CreateDatabase(ctx context.Context, database Database) error
	// Write opens a collection. It creates it if existing is nil, and otherwise gives it the desired metadata.
	Write(ctx context.Context, desired Collection, existing *Collection) (Writer, error)
}

// An Admission is the answer of a target to a collection.
type Admission struct {
	// Refusal says why the target cannot hold the collection. Empty: it can.
	Refusal string
	// Changes are sentences about settings that the target does not keep.
	Changes []string
	// Warnings are sentences about answers that may differ in the target.
	Warnings []string
	// TooSmall says why the target may fail with this many records. Empty: there is no sign of that. It can be nil.
	TooSmall func(records int) string
	// CannotHold says what the target cannot hold of a record, like "a sparse vector". If it is not nil, all records are
	// read before the first write.
	CannotHold func(Record) string
	// Same says whether the target has stored a record as it should. Nil: only an identical record is the same.
	Same func(desired, stored Record) bool
	// SameDistance says whether the target's distance between a query and a vector of the source is that of the source,
	// within the tolerance of both indexes. Nil: the user has chosen another distance.
	SameDistance func(query, vector []float32, inSource, inTarget float64) bool
}

// A Survey sees each record of one collection at least once, from one goroutine at a time.
type Survey interface {
	Add(record Record)
	Warnings() []string
}

// A Writer changes one collection. A call may be repeated. After ErrTooLarge or a RecordError, the caller writes fewer.
// The records are durable when Close has returned.
type Writer interface {
	Reader
	// Add records. It leaves those unchanged whose IDs exist.
	Add(ctx context.Context, records []Record) error
	// Replace records, so that nothing of their old state stays.
	Replace(ctx context.Context, changes []Change) error
	Delete(ctx context.Context, ids []string) error
}

// A Change of a record.
type Change struct{ Old, New Record }
