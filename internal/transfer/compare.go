package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
)

// comparers work at the same time, so that both systems are busy. Distributed Chroma allows ten reads of a collection.
const comparers = 3

// compare finds what differs between the collection in both systems.
func (t *task) compare(ctx context.Context, from Source, to Target) (err error) {
	counter, counts := from.(Counter)
	if counts {
		if t.found.Records, err = counter.Count(ctx, t.source); err != nil {
			return fmt.Errorf("cannot count the source: %w", err)
		}
	}
	if t.existing == nil {
		t.found.Missing = t.found.Records
	}
	if t.stopped() {
		return nil
	}
	if err := t.admit(ctx, from, to); err != nil || t.stopped() {
		return err
	}
	t.progress.begin(StepCompare, t.found.Records)
	target, book := Reader(nil), newLedger()
	if t.existing != nil {
		if target, err = to.Read(ctx, *t.existing); err != nil {
			return ofTarget(err)
		}
		defer closeAfter(ctx, target, &err)
		t.indexer, _ = target.(Indexer)
		if err := target.IDs(ctx, func(ids []string) error { book.set(surplus, ids...); return nil }); err != nil {
			return fmt.Errorf("cannot list the records of the target: %w", err)
		}
	}
	if t.targetEmpty = book.now[surplus] == 0; t.targetEmpty {
		defer book.release()
		if t.found.Missing = t.found.Records; counts && t.admission.CannotHold == nil {
			return nil
		}
	}
	t.ledger = book
	if err := t.compareRecords(ctx, from, target); err != nil {
		return err
	}
	if t.found.Unfit > 0 && (!t.options.Partial || t.found.Unfit == book.listed) {
		t.found.Refusal = t.firstUnfit
	}
	err = t.findSurplus(ctx, target)
	t.spareTarget()
	return err
}

// ofTarget does not wrap an error, because ErrGone would drop the collection of the source.
func ofTarget(err error) error { return errors.New("cannot read the target: " + err.Error()) }

// admit finds the real settings of both collections, and asks the target what becomes of them.
func (t *task) admit(ctx context.Context, from Source, to Target) (err error) {
	if examiner, can := from.(Examiner); can {
		if t.source, err = examiner.Examine(ctx, t.source); err != nil {
			return fmt.Errorf("cannot read the source: %w", err)
		}
	}
	if examiner, can := to.(Examiner); can && t.existing != nil {
		if *t.existing, err = examiner.Examine(ctx, *t.existing); err != nil {
			return ofTarget(err)
		}
	}
	if t.source.Metadata, err = t.source.Metadata.renamed(t.options.RenameKeys); err != nil {
		t.found.Refusal = fmt.Sprintf("The collection does not fit: %v.", err)
		return nil
	}
	if t.admission, err = to.Admit(ctx, t.desired(), t.existing); err != nil {
		return fmt.Errorf("cannot ask the target: %w", err)
	}
	t.found.Refusal, t.found.Changes = t.admission.Refusal, t.admission.Changes
	t.warnOfSize()
	t.found.OtherMetadata = t.existing != nil && !SameMetadata(t.existing.Metadata, t.source.Metadata)
	return nil
}

func (t *task) warnOfSize() {
	if t.admission.TooSmall == nil {
		return
	}
	if warning := t.admission.TooSmall(t.found.Records); warning != "" {
		if t.found.Warnings = append(t.found.Warnings, warning); t.options.Warn != nil && !t.options.DryRun {
			t.options.Warn(fmt.Sprintf("%q: %s", t.source.Short(), warning))
		}
	}
}

// compareRecords gives each ID of the source a state.
func (t *task) compareRecords(ctx context.Context, from Source, target Reader) (err error) {
	source, err := from.Read(ctx, t.source)
	if err != nil {
		return fmt.Errorf("cannot read the source: %w", err)
	}
	defer closeAfter(ctx, source, &err)
	work := func(ids []string) error {
		err := t.compareIDs(ctx, source, target, ids)
		if !t.targetEmpty {
			t.pending = append(t.pending, t.ledger.in(ids, missing, different)...)
		}
		return err
	}
	if err := source.IDs(ctx, func(ids []string) error { return work(t.ledger.enter(ids)) }); err != nil {
		return fmt.Errorf("cannot compare the records: %w", err)
	}
	if len(t.undelivered) > 0 {
		if err := t.catchUp(ctx, source, work); err != nil {
			return err
		}
		t.pending = withoutRepeats(t.pending)
	}
	return t.ledger.checkSum(missing, different)
}

// compareIDs compares the records that both systems may have, and inspects those that only the source has.
func (t *task) compareIDs(ctx context.Context, source, target Reader, ids []string) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(comparers)
	for batch := range slices.Chunk(ids, largestBatch) {
		group.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if t.targetEmpty {
				t.ledger.set(missing, t.ledger.in(batch, uncompared)...)
			}
			if err := t.inspectMissing(ctx, source, t.ledger.in(batch, missing)); err != nil {
				return err
			}
			defer t.progress.advance(len(batch))
			return t.compareShared(ctx, source, target, t.ledger.in(batch, uncompared))
		})
	}
	return group.Wait() //nolint:wrapcheck // The caller adds the context.
}

// inspectMissing also looks for lost vectors if the target has something to lose, so that the plan knows the verdict.
func (t *task) inspectMissing(ctx context.Context, source Reader, ids []string) error {
	if t.admission.CannotHold == nil {
		return nil
	}
	return t.read(ctx, source, ids, func(records []Record) (err error) {
		if t.existing != nil {
			records, err = t.withoutLost(ctx, source, records)
		}
		t.inspect(records...)
		return err
	})
}

func (t *task) compareShared(ctx context.Context, source, target Reader, ids []string) error {
	return t.read(ctx, source, ids, func(records []Record) error {
		return t.readBack(ctx, target, records, func(desired []Record, stored map[string]Record) error {
			outdated, err := t.outdated(ctx, target, desired)
			if err != nil {
				return err
			}
			var unequal []Record
			for _, record := range desired {
				has, found := stored[record.ID]
				if found && t.same(record, has) && !slices.Contains(outdated, record.ID) {
					t.settle(record.ID, equal)
				} else {
					unequal = append(unequal, record)
				}
			}
			unequal, err = t.withoutLost(ctx, source, unequal) // Equal records are left out, because the check is slow.
			if err != nil {
				return err
			}
			for _, record := range unequal {
				switch has, found := stored[record.ID]; {
				case !found:
					t.settle(record.ID, missing)
					t.inspect(record)
				case t.onlyAdds():
					t.keep(record.ID)
				default:
					t.settle(record.ID, different)
					t.countLengthOnly(record.Vector, has.Vector)
					t.inspect(record)
				}
			}
			return nil
		})
	})
}

// outdated returns the IDs with a replica that differs, if the task may overwrite it.
func (t *task) outdated(ctx context.Context, target Reader, desired []Record) ([]string, error) {
	if replicas, has := target.(Replicated); has && (t.options.Confirmed || t.options.Asks) && !t.onlyAdds() {
		return replicas.Outdated(ctx, desired)
	}
	return nil, nil
}

// inspect counts the records that the target cannot hold.
func (t *task) inspect(records ...Record) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, record := range records {
		if what := t.cannotHold(record); what != "" {
			t.foundUnfit(fmt.Sprintf("The record %q has %s, which the target cannot hold.", record.ID, what))
		}
	}
}

func (t *task) foundUnfit(refusal string) {
	if t.found.Unfit++; t.found.Unfit == 1 {
		t.firstUnfit = refusal
	}
}

// findSurplus lists the target again, because the ledger has only the keys of its IDs.
func (t *task) findSurplus(ctx context.Context, target Reader) error {
	if t.ledger.now[surplus] == 0 {
		return nil
	}
	return target.IDs(ctx, func(ids []string) error {
		for _, id := range t.ledger.in(ids, surplus) {
			if t.found.Surplus++; t.found.Surplus <= mostExamples {
				t.found.Examples.Surplus = append(t.found.Examples.Surplus, id)
			}
			if t.options.Delete {
				t.surplus = append(t.surplus, id)
			}
		}
		return nil
	})
}
