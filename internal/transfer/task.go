package transfer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// mostFailures of the target in a row show that the cause is not in single records.
const mostFailures = 1000

// A task is the work on one collection.
type task struct {
	source Collection
	// existing is nil if the target does not have the collection.
	existing  *Collection
	options   Options
	admission Admission
	// ledger is nil as long as the records of the source are only counted.
	ledger *ledger
	// targetEmpty saves the memory of the IDs between the comparison and the copy: all are missing.
	targetEmpty bool
	// pending has the IDs to write, in the order of the source. surplus has those to delete.
	pending, surplus []string

	// indexer is nil unless the collection in the target is one.
	indexer Indexer

	sourceReads, targetReads, writes batchSize
	progress                         meter
	failuresInRow                    atomic.Int64

	// mutex guards the fields below, and source.Suspect.
	mutex sync.Mutex
	// found has the parts of the report that the ledger lacks.
	found CollectionReport
	// undelivered has the listed IDs that the source has not returned since its last listing.
	undelivered []string
	// lengthOnly counts the records to overwrite whose vectors change only in length.
	lengthOnly int
	// firstUnfit is the refusal for one record that the target cannot hold.
	firstUnfit string
}

func newTask(source Collection, existing *Collection, options Options) *task {
	source.Suspect = cmp.Or(source.Suspect, options.Suspicion.of(source.Path))
	return &task{
		source: source, existing: existing, options: options, targetEmpty: true,
		progress: meter{tell: options.Progress, now: Progress{Collection: source.Path}},
		found:    CollectionReport{Source: source.Path, Target: options.Rename.ApplyTo(source.Path), New: existing == nil},
	}
}

// desired returns the collection as the target should have it.
func (t *task) desired() Collection {
	desired := t.source
	desired.Path = t.found.Target
	if t.existing != nil && t.onlyAdds() && !t.existing.Metadata.within(desired.Metadata) {
		desired.Metadata = t.existing.Metadata
	}
	return desired
}

// overwritesMetadata says whether the collection loses a value of its own metadata.
func (t *task) overwritesMetadata() bool {
	return t.existing != nil && !t.existing.Metadata.within(t.desired().Metadata)
}

// stopped says whether the work on the collection cannot go on.
func (t *task) stopped() bool { return t.found.Error != "" || t.found.Refusal != "" }

func (t *task) report() CollectionReport {
	report := t.found
	report.Suspect = t.suspicion()
	if l := t.ledger; l != nil {
		report.Counts, report.Failures = l.counts(), l.failures
		report.Surplus = t.found.Surplus
		report.Examples.Missing, report.Examples.Different = l.examples[missing], l.examples[different]
	}
	report.Warnings = slices.Concat(t.source.Warnings, t.admission.Warnings, report.Warnings)
	if t.lengthOnly > 0 {
		report.Warnings = append(report.Warnings, fmt.Sprintf("Vectors that differ only in length: %d. "+
			"Unless a client has changed them, the index of one side is damaged.", t.lengthOnly))
	}
	return report
}

func (t *task) same(desired, stored Record) bool {
	if t.admission.Same == nil {
		return Identical(desired, stored)
	}
	return t.admission.Same(desired, stored)
}

func (t *task) sameVector(desired, stored Record) bool {
	return t.same(Record{Vector: desired.Vector}, Record{Vector: stored.Vector})
}

func (t *task) cannotHold(record Record) string {
	if t.admission.CannotHold == nil {
		return ""
	}
	return t.admission.CannotHold(record)
}

// settle gives an ID the state that the target has shown.
func (t *task) settle(id string, to state) {
	t.ledger.set(to, id)
	t.failuresInRow.Store(0)
}

// keep notes a record that differs on purpose. The report counts it as both.
func (t *task) keep(id string) {
	t.settle(id, different)
	t.settle(id, kept)
}

// failInSource never ends the work: healthy records can follow, and exist nowhere else.
func (t *task) failInSource(id string, cause error) error {
	t.ledger.fail(id, "the source cannot deliver it: "+cause.Error())
	t.progress.advance(1)
	return nil
}

// failInTarget names a failed record. Its error ends the work on the collection.
func (t *task) failInTarget(id, cause string) error {
	t.ledger.fail(id, cause)
	if t.failuresInRow.Add(1) >= mostFailures && !t.options.Partial {
		return fmt.Errorf("gave up after %d failed records in a row: %s", mostFailures, cause)
	}
	return nil
}

// end records why the work has ended early. The error can be nil.
func (t *task) end(err error) {
	if err != nil {
		t.found.Error = err.Error()
	}
}

// closeAfter closes a reader even if the context has ended, and keeps the first error.
func closeAfter(ctx context.Context, reader Reader, err *error) {
	if ctx.Err() != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second)
		defer cancel()
	}
	if closing := reader.Close(ctx); *err == nil {
		*err = closing
	}
}
