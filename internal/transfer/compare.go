package transfer

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
)

// comparers work at the same time, so that both systems are busy. Distributed Chroma allows ten reads of a collection.
const comparers = 3

// compare the collection in both systems.
func (t *task) compare(ctx context.Context, from Source, to Target) (err error) {
	if t.admission, err = to.Admit(ctx, t.wanted(), t.existing); err != nil {
		return fmt.Errorf("cannot ask the target: %w", err)
	}
	t.report.Refusal, t.report.Changes = t.admission.Refusal, t.admission.Changes
	t.report.OtherMetadata = t.existing != nil && !SameMetadata(t.existing.Metadata, t.source.Metadata)
	counter, counts := from.(Counter)
	if counts {
		if t.report.Records, err = counter.Count(ctx, t.source); err != nil {
			return fmt.Errorf("cannot count the source: %w", err)
		}
	}
	if t.report.Refusal != "" {
		if t.existing == nil {
			t.report.Missing = t.report.Records
		}
		return nil
	}
	t.begin(StepCompare, t.report.Records)
	var target Reader
	// unmatched has the IDs of the target that the source has not listed.
	unmatched := map[Key]struct{}{}
	if t.existing != nil {
		if target, err = to.Read(ctx, *t.existing); err != nil {
			return fmt.Errorf("cannot read the target: %s", err.Error()) // ErrGone would drop the collection of the source.
		}
		defer closeAfter(ctx, target, &err)
		if err := eachID(ctx, target, func(id string) { unmatched[KeyOf(id)] = struct{}{} }); err != nil {
			return fmt.Errorf("cannot list the records of the target: %w", err)
		}
	}
	if t.targetEmpty = len(unmatched) == 0; t.targetEmpty && counts && t.admission.CannotHold == nil {
		t.report.Missing = t.report.Records
		return nil
	}
	if err := t.compareRecords(ctx, from, target, unmatched); err != nil || len(unmatched) == 0 {
		return err
	}
	return eachID(ctx, target, func(id string) {
		if _, surplus := unmatched[KeyOf(id)]; surplus {
			t.foundSurplus(id)
		}
	})
}

func eachID(ctx context.Context, reader Reader, visit func(id string)) error {
	return reader.IDs(ctx, func(ids []string) error {
		for _, id := range ids {
			visit(id)
		}
		return nil
	})
}

// compareRecords goes through the source, and removes its IDs from unmatched.
func (t *task) compareRecords(ctx context.Context, from Source, target Reader, unmatched map[Key]struct{}) (err error) {
	source, err := from.Read(ctx, t.source)
	if err != nil {
		return fmt.Errorf("cannot read the source: %w", err)
	}
	defer closeAfter(ctx, source, &err)
	t.report.Records = 0
	group, working := errgroup.WithContext(ctx)
	group.SetLimit(comparers)
	unlisted := source.IDs(working, func(ids []string) error {
		for batch := range slices.Chunk(ids, largestBatch) {
			var missing, shared []string
			for _, id := range batch {
				if _, both := unmatched[KeyOf(id)]; both {
					delete(unmatched, KeyOf(id))
					shared = append(shared, id)
				} else {
					missing = append(missing, id)
				}
			}
			t.advance(len(missing), func() { t.foundMissing(missing); t.report.Records += len(batch) })
			group.Go(func() error { return t.inspect(working, source, missing) })
			group.Go(func() error { return t.compareShared(working, source, target, shared) })
		}
		return working.Err()
	})
	if err := group.Wait(); err != nil || unlisted == nil {
		return err //nolint:wrapcheck // Each goroutine adds the context.
	}
	return fmt.Errorf("cannot list the records of the source: %w", unlisted)
}

// inspect missing records for what the target cannot hold. One that the source cannot deliver is named when it is copied.
func (t *task) inspect(ctx context.Context, source Reader, ids []string) error {
	if t.admission.CannotHold == nil {
		return nil
	}
	return inBatches(&t.sourceReads, ids, func(ids []string) error {
		records, err := source.Get(ctx, ids)
		t.advance(0, func() {
			for _, record := range records {
				t.admit(record)
			}
		})
		return err
	}, func(string, error) error { return nil })
}

func (t *task) admit(record Record) {
	if t.admission.CannotHold == nil || t.report.Refusal != "" {
		return
	}
	if what := t.admission.CannotHold(record); what != "" {
		t.report.Refusal = fmt.Sprintf("The record %q has %s, which the target cannot hold.", record.ID, what)
	}
}

// compareShared compares the records that both systems have listed.
func (t *task) compareShared(ctx context.Context, source, target Reader, ids []string) error {
	return inBatches(&t.sourceReads, ids, func(ids []string) error {
		records, err := source.Get(ctx, ids)
		if err != nil {
			return err
		}
		return t.readBack(ctx, target, records, func(wanted []Record, stored map[string]Record) error {
			var missing []string
			var different []Record
			for _, record := range wanted {
				if has, found := stored[record.ID]; !found {
					missing = append(missing, record.ID)
				} else if !t.same(record, has) {
					different = append(different, record)
				}
			}
			t.advance(len(wanted), func() { t.foundMissing(missing); t.foundDifferent(different) })
			return nil
		})
	}, t.failure(sourceFails))
}

// readBack passes records to a judge, beside what the target has under their IDs.
func (t *task) readBack(ctx context.Context, target Reader, records []Record, judge func([]Record, map[string]Record) error) error {
	return inBatches(&t.targetReads, records, func(wanted []Record) error {
		stored, err := target.Get(ctx, idsOf(wanted))
		if err != nil {
			return err
		}
		return judge(wanted, byID(stored))
	}, func(record Record, err error) error { return t.failure(targetFails)(record.ID, err) })
}

func (t *task) foundMissing(ids []string) {
	t.report.Missing += len(ids)
	for _, id := range ids {
		t.report.Examples.Missing = withExample(t.report.Examples.Missing, id)
	}
	if !t.targetEmpty {
		t.missing = append(t.missing, ids...)
	}
}

func (t *task) foundDifferent(records []Record) {
	t.report.Different += len(records)
	for _, record := range records {
		t.report.Examples.Different = withExample(t.report.Examples.Different, record.ID)
		if !t.options.OnlyMissing {
			t.admit(record)
			t.different = append(t.different, record.ID)
		}
	}
}

func (t *task) foundSurplus(id string) {
	t.report.Surplus++
	t.report.Examples.Surplus = withExample(t.report.Examples.Surplus, id)
	if t.options.Delete {
		t.surplus = append(t.surplus, id)
	}
}
