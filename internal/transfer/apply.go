package transfer

import (
	"context"
	"fmt"
	"slices"
	"sync"
)

// A writing is a task with both collections open.
type writing struct {
	*task

	from Reader
	to   Writer
	// writeLock allows one write at a time. Reads overlap with it.
	writeLock sync.Mutex
}

// apply writes what the comparison has found, and proves the result. It deletes only after that proof.
func (t *task) apply(ctx context.Context, from Source, to Target) (err error) {
	w := &writing{task: t}
	if w.from, err = from.Read(ctx, t.source); err != nil {
		return fmt.Errorf("cannot read the source: %w", err)
	}
	if w.to, err = to.Write(ctx, t.desired(), t.existing); err != nil {
		closeAfter(ctx, w.from, &err)
		return fmt.Errorf("cannot prepare the collection in the target: %s", err.Error()) // See ofTarget.
	}
	defer closeAfter(ctx, w.to, &err)
	t.indexer, _ = w.to.(Indexer)
	total := len(t.pending)
	if t.targetEmpty {
		total, t.ledger = t.report().Records, newLedger()
	}
	defer t.ledger.release()
	t.progress.begin(StepWrite, total)
	for _, step := range []func(context.Context) error{w.copyAll, w.audit, w.compareSearches, w.confirmSurplus} {
		if err == nil {
			err = step(ctx)
		}
	}
	// A source can report a failure as late as here. The surplus can then be the only copy of what has failed.
	// A source that has become suspect since the comparison has a failed record too.
	if closeAfter(ctx, w.from, &err); err != nil || t.ledger.now[failed] > 0 || len(t.surplus) == 0 {
		return err
	}
	return w.deleteSurplus(ctx)
}

func (w *writing) copyAll(ctx context.Context) (err error) {
	if w.targetEmpty {
		err = w.copy(ctx, add, func(ctx context.Context, page func([]string) error) error {
			return w.from.IDs(ctx, func(ids []string) error { return page(w.ledger.enter(ids)) })
		})
	} else {
		err = w.copyIDs(ctx, w.pending)
	}
	if w.pending = nil; err != nil {
		return err
	}
	return w.catchUp(ctx, w.from, func(ids []string) error { return w.copyIDs(ctx, ids) })
}

func (w *writing) copyIDs(ctx context.Context, ids []string) error {
	late := w.ledger.in(ids, uncompared)
	if err := w.compareShared(ctx, w.from, w.to, late); err != nil {
		return fmt.Errorf("cannot compare the records: %w", err)
	}
	for _, id := range w.ledger.in(late, different) {
		if !w.options.Confirmed { // The user was not asked about it.
			w.ledger.fail(id, "the source has got it after the comparison, and the target has another record with this ID")
		}
	}
	if err := w.copy(ctx, add, listOf(w.ledger.in(ids, missing))); err != nil {
		return err
	}
	return w.copy(ctx, overwrite, listOf(w.ledger.in(ids, different)))
}

// audit checks the sum, and that the target still lists what was verified. A crash can undo that.
func (w *writing) audit(ctx context.Context) error {
	verified := []state{written, equal}
	if w.options.OnlyMissing { // Such a target has clients, who may delete their records.
		verified = []state{written}
	}
	lost := w.ledger.sum(verified...)
	if err := w.ledger.checkSum(); err != nil || lost == 0 {
		return err
	}
	subtract := func(ids []string) error { lost -= len(w.ledger.in(ids, verified...)); return nil }
	if err := w.to.IDs(ctx, subtract); err != nil {
		return fmt.Errorf("cannot list the records of the target: %w", err)
	}
	if lost != 0 {
		return fmt.Errorf("%d of the verified records are gone from the target. Run the command again", lost)
	}
	return nil
}

// confirmSurplus narrows the surplus to the records that the source neither lists nor returns.
func (w *writing) confirmSurplus(ctx context.Context) error {
	var absent []string
	if err := inBatches(&w.sourceReads, w.ledger.in(w.surplus, surplus), func(ids []string) error {
		found, err := getAll(ctx, w.from, ids)
		if err == nil {
			inSource := func(id string) bool { _, has := found[id]; return has }
			absent = append(absent, slices.DeleteFunc(slices.Clone(ids), inSource)...)
		}
		return err
	}, w.failInSource); err != nil {
		return fmt.Errorf("cannot read the source: %w", err)
	}
	w.surplus = absent
	return nil
}

// deleteSurplus proves its work with a listing, because a short answer to Get would look like success.
func (w *writing) deleteSurplus(ctx context.Context) error {
	w.progress.begin(StepDelete, len(w.surplus))
	if err := inBatches(&w.writes, w.surplus, func(ids []string) error {
		err := w.to.Delete(ctx, ids)
		if err == nil {
			w.ledger.set(deleted, ids...)
			w.progress.advance(len(ids))
		}
		return err
	}, func(id string, err error) error {
		return w.failInTarget(id, "the target does not delete it: "+err.Error())
	}); err != nil {
		return fmt.Errorf("cannot delete in the target: %w", err)
	}
	return w.to.IDs(ctx, func(ids []string) error {
		for _, id := range w.ledger.in(ids, deleted) {
			w.ledger.fail(id, "it is not verified: the target lists it after its deletion")
		}
		return nil
	})
}
