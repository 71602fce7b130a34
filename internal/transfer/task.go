package transfer

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"
)

const (
	// mostNamed failures of a collection. After mostFailures of the target in a row, the cause is not in single records.
	mostNamed, mostFailures = 1000, 1000
	mostExamples            = 10
)

// A task is the work on one collection.
type task struct {
	source Collection
	// existing is nil if the target does not have the collection.
	existing  *Collection
	options   Options
	admission Admission
	// targetEmpty saves the list of missing IDs: all are missing.
	targetEmpty bool
	// different and surplus are empty unless the options allow to change them.
	missing, different, surplus []string
	finished                    bool

	sourceReads, targetReads, writes batchSize

	// mutex guards the fields below, and the lists above while they are built.
	mutex         sync.Mutex
	report        CollectionReport
	progress      Progress
	failuresInRow int
}

func newTask(source Collection, existing *Collection, options Options) *task {
	return &task{
		source: source, existing: existing, options: options, targetEmpty: true,
		report: CollectionReport{Source: source.Path, Target: options.Rename.applyTo(source.Path), New: existing == nil},
	}
}

// wanted returns the collection as the target should have it.
func (t *task) wanted() Collection {
	wanted := t.source
	wanted.Path = t.report.Target
	if t.existing != nil && t.options.OnlyMissing && !t.existing.Metadata.within(wanted.Metadata) {
		wanted.Metadata = t.existing.Metadata
	}
	return wanted
}

// overwritesMetadata says whether the collection loses a value of its own metadata.
func (t *task) overwritesMetadata() bool {
	return t.existing != nil && !t.existing.Metadata.within(t.wanted().Metadata)
}

func (t *task) same(wanted, stored Record) bool {
	if t.admission.Same == nil {
		return Identical(wanted, stored)
	}
	return t.admission.Same(wanted, stored)
}

// onlyInheritedLists says whether a stored record is right except for additional lists in its metadata. Without our agent,
// Chroma 1.5 leaves the lists of a deleted collection in its tables, and a new record inherits them.
func (t *task) onlyInheritedLists(wanted, stored Record) bool {
	stored.Metadata = maps.Clone(stored.Metadata)
	for key, value := range stored.Metadata {
		if wanted.Metadata[key] == nil && (Metadata{key: value}).HasList() {
			delete(stored.Metadata, key)
		}
	}
	return t.same(wanted, stored)
}

func (t *task) begin(step Step, total int) {
	t.progress = Progress{Step: step, Collection: t.source.Path, Total: total}
	t.advance(0, func() {})
}

// advance by some records, and count them.
func (t *task) advance(records int, count func()) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	count()
	t.progress.Done += records
	if records > 0 {
		t.failuresInRow = 0
	}
	t.tell()
}

func (t *task) tell() {
	if t.options.Progress != nil {
		t.options.Progress(t.progress)
	}
}

// failure returns a function that names a failed record. Its error ends the work on the collection.
func (t *task) failure(what string) func(id string, cause error) error {
	return func(id string, cause error) error {
		t.mutex.Lock()
		defer t.mutex.Unlock()
		if t.report.Failed++; len(t.report.Failures) < mostNamed {
			t.report.Failures = append(t.report.Failures, Failure{ID: id, Cause: what + ": " + cause.Error()})
		}
		if what == sourceFails { // Healthy records can follow, and exist nowhere else.
			t.progress.Done++
			t.tell()
			return nil
		}
		if t.failuresInRow++; t.failuresInRow >= mostFailures {
			// It must not wrap the cause, for which a caller would try a smaller batch.
			return fmt.Errorf("gave up after %d failed records in a row: %s: %s", mostFailures, what, cause.Error())
		}
		return nil
	}
}

// What has failed.
const (
	sourceFails  = "the source cannot deliver it"
	targetFails  = "the target cannot deliver it"
	targetRefuse = "the target does not accept it"
	notVerified  = "it is not verified"
)

// end the work with a result.
func (t *task) end(err error) {
	if err != nil {
		t.report.Error = err.Error()
	}
}

// closeAfter closes a reader even if the context has ended, and keeps the first error.
func closeAfter(ctx context.Context, reader Reader, err *error) {
	if ctx.Err() != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second)
		defer cancel()
	}
	if failed := reader.Close(ctx); *err == nil {
		*err = failed
	}
}

func withExample(examples []string, id string) []string {
	if len(examples) < mostExamples {
		return append(examples, id)
	}
	return examples
}
