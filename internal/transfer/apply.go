package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
)

// An intent says what a write may do with a record that the target has.
type intent int

const (
	// add leaves it unchanged. A client can have written it since the comparison.
	add intent = iota
	overwrite
)

// A writing is a task with both collections open.
type writing struct {
	*task

	from Reader
	to   Writer
	// writeLock allows one write at a time. Reads overlap with it.
	writeLock sync.Mutex
}

// apply what the comparison has found.
func (t *task) apply(ctx context.Context, from Source, to Target) (err error) {
	w := &writing{task: t}
	if w.from, err = from.Read(ctx, t.source); err != nil {
		return fmt.Errorf("cannot read the source: %w", err)
	}
	defer closeAfter(ctx, w.from, &err)
	if w.to, err = to.Write(ctx, t.wanted(), t.existing); err != nil {
		return fmt.Errorf("cannot prepare the collection in the target: %w", err)
	}
	defer closeAfter(ctx, w.to, &err)
	t.begin(StepWrite, t.report.Missing+len(t.different))
	missing := listOf(t.missing)
	if t.targetEmpty {
		missing = w.allMissing
	}
	if err := w.copy(ctx, missing, add); err != nil {
		return err
	}
	if err := w.copy(ctx, listOf(t.different), overwrite); err != nil || len(t.surplus) == 0 {
		return err
	}
	t.begin(StepDelete, len(t.surplus))
	return inBatches(&t.sourceReads, t.surplus, func(ids []string) error { return w.remove(ctx, ids) }, t.failure(sourceFails))
}

// allMissing lists the source. Its records can have changed since they were counted.
func (w *writing) allMissing(ctx context.Context, page func([]string) error) error {
	listed := 0
	err := w.from.IDs(ctx, func(ids []string) error {
		listed += len(ids)
		return page(ids)
	})
	if err == nil {
		w.advance(0, func() { w.report.Records, w.report.Missing = listed, listed })
	}
	return err
}

// copy reads one batch while it writes a second and verifies a third.
func (w *writing) copy(ctx context.Context, list lister, may intent) error {
	group, ctx := errgroup.WithContext(ctx)
	read, written := make(chan []Record), make(chan []Record)
	// What was read before a failure of the source is still written.
	var unread error
	group.Go(func() error {
		defer close(read)
		unread = list(ctx, func(ids []string) error {
			return inBatches(&w.sourceReads, ids, func(ids []string) error {
				records, err := w.from.Get(ctx, ids)
				if err != nil || len(records) == 0 {
					return err
				}
				return send(ctx, read, inOrder(records, ids))
			}, w.failure(sourceFails))
		})
		return nil
	})
	group.Go(func() error {
		defer close(written)
		for records := range read {
			accepted, err := w.write(ctx, records, may)
			if err == nil {
				err = send(ctx, written, accepted)
			}
			if err != nil {
				return fmt.Errorf("cannot write to the target: %w", err)
			}
		}
		return nil
	})
	group.Go(func() error {
		for records := range written {
			if err := w.verify(ctx, records, may); err != nil {
				return fmt.Errorf("cannot read the target back: %w", err)
			}
		}
		return nil
	})
	if err := group.Wait(); err != nil || unread == nil {
		return err //nolint:wrapcheck // Each goroutine adds the context.
	}
	return fmt.Errorf("cannot read the source: %w", unread)
}

// write returns the records that the target has accepted.
func (w *writing) write(ctx context.Context, records []Record, may intent) (accepted []Record, err error) {
	if may == add {
		return w.add(ctx, records)
	}
	err = w.readBack(ctx, w.to, records, func(wanted []Record, stored map[string]Record) error {
		done, err := w.correct(ctx, wanted, stored)
		accepted = append(accepted, done...)
		return err
	})
	return accepted, err
}

func (w *writing) add(ctx context.Context, records []Record) (accepted []Record, err error) {
	w.writeLock.Lock()
	defer w.writeLock.Unlock()
	err = inBatches(&w.writes, records, func(batch []Record) error {
		err := w.to.Add(ctx, batch)
		if err == nil {
			accepted = append(accepted, batch...)
		}
		return err
	}, func(record Record, err error) error { return w.failure(targetRefuse)(record.ID, err) })
	return accepted, err
}

// correct adds or replaces records, and returns those that the target has accepted.
func (w *writing) correct(ctx context.Context, wanted []Record, stored map[string]Record) ([]Record, error) {
	var absent []Record
	var changes []Change
	for _, record := range wanted {
		if old, found := stored[record.ID]; found {
			changes = append(changes, Change{Old: old, New: record})
		} else {
			absent = append(absent, record)
		}
	}
	accepted, err := w.add(ctx, absent)
	if err != nil {
		return nil, err
	}
	w.writeLock.Lock()
	defer w.writeLock.Unlock()
	err = inBatches(&w.writes, changes, func(batch []Change) error {
		if err := w.to.Replace(ctx, batch); err != nil {
			return err
		}
		for _, change := range batch {
			accepted = append(accepted, change.New)
		}
		return nil
	}, func(change Change, err error) error { return w.failure(targetRefuse)(change.New.ID, err) })
	return accepted, err
}

// verify written records. A wrong one is written once more, unless it can be the work of a client.
func (w *writing) verify(ctx context.Context, records []Record, may intent) error {
	return w.readBack(ctx, w.to, records, func(wanted []Record, stored map[string]Record) error {
		again, err := w.judge(wanted, stored, func(record, has Record, found bool) bool {
			return !found || may == overwrite || w.onlyInheritedLists(record, has)
		})
		if err != nil || len(again) == 0 {
			return err
		}
		if again, err = w.correct(ctx, again, stored); err != nil {
			return err
		}
		return w.readBack(ctx, w.to, again, func(wanted []Record, stored map[string]Record) error {
			_, err := w.judge(wanted, stored, func(Record, Record, bool) bool { return false })
			return err
		})
	})
}

// judge counts the verified records, and returns the wrong ones that deserve another write. The others have failed.
func (w *writing) judge(wanted []Record, stored map[string]Record, deserves func(record, has Record, found bool) bool) (
	again []Record, err error,
) {
	verified := 0
	defer func() { w.advance(verified, func() { w.report.Written += verified }) }()
	for _, record := range wanted {
		switch has, found := stored[record.ID]; {
		case found && w.same(record, has):
			verified++
		case deserves(record, has, found):
			again = append(again, record)
		case found:
			err = w.failure(notVerified)(record.ID, fmt.Errorf("the target returns %s", w.difference(record, has)))
		default:
			err = w.failure(notVerified)(record.ID, errors.New("the target has accepted it, but does not return it"))
		}
		if err != nil {
			return nil, err
		}
	}
	return again, nil
}

// difference names the part that differs, without the data.
func (w *writing) difference(wanted, stored Record) string {
	switch {
	case !SameTexts(wanted, stored):
		return "another document or URI"
	case !w.same(Record{Vector: wanted.Vector}, Record{Vector: stored.Vector}):
		return "another vector"
	}
	return "other metadata"
}

// remove records from the target that the source still does not have.
func (w *writing) remove(ctx context.Context, ids []string) error {
	records, err := w.from.Get(ctx, ids)
	if err != nil {
		return err
	}
	has := byID(records)
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { _, found := has[id]; return found })
	return inBatches(&w.writes, ids, func(ids []string) error {
		if err := w.to.Delete(ctx, ids); err != nil {
			return err
		}
		left, err := w.to.Get(ctx, ids)
		if err != nil {
			return err
		}
		w.advance(len(ids)-len(left), func() { w.report.Deleted += len(ids) - len(left) })
		for _, record := range left {
			if err := w.failure(notVerified)(record.ID, errors.New("the target returns it after its deletion")); err != nil {
				return err
			}
		}
		return nil
	}, w.failure("the target does not delete it"))
}
