package transfer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"
)

// An intent says what a write may do with a record that the target has.
type intent int

const (
	// add leaves it unchanged. A client can have written it since the comparison.
	add intent = iota
	overwrite
)

// copy reads one batch while it writes a second and verifies a third.
func (w *writing) copy(ctx context.Context, may intent, list lister) error {
	group, ctx := errgroup.WithContext(ctx)
	toWrite, toVerify := make(chan []Record), make(chan []Record)
	// What was read before a failure of the source is still written.
	var unread error
	group.Go(func() error {
		defer close(toWrite)
		unread = list(ctx, func(ids []string) error {
			return w.read(ctx, w.from, ids, func(records []Record) error {
				whole, err := w.withoutLost(ctx, w.from, records)
				if err != nil {
					return err
				}
				w.progress.advance(len(records) - len(whole))
				return send(ctx, toWrite, whole)
			})
		})
		return nil
	})
	group.Go(func() error {
		defer close(toVerify)
		for records := range toWrite {
			accepted, err := w.write(ctx, w.withoutUnfit(records), may)
			if err == nil {
				err = send(ctx, toVerify, accepted)
			}
			if err != nil {
				return fmt.Errorf("cannot write to the target: %w", err)
			}
		}
		return nil
	})
	group.Go(func() error {
		for records := range toVerify {
			if err := w.verify(ctx, records, may); err != nil {
				return fmt.Errorf("cannot read the target back: %w", err)
			}
			w.progress.advance(len(records))
		}
		return nil
	})
	if err := group.Wait(); err != nil || unread == nil {
		return err //nolint:wrapcheck // Each goroutine adds the context.
	}
	return fmt.Errorf("cannot read the source: %w", unread)
}

// withoutUnfit lets the records fail that the target cannot hold. A record can have changed since the comparison.
func (w *writing) withoutUnfit(records []Record) []Record {
	return slices.DeleteFunc(records, func(record Record) bool {
		what := w.cannotHold(record)
		if what != "" {
			w.ledger.fail(record.ID, "the target cannot hold "+what)
		}
		return what != ""
	})
}

// write returns the records that the target has accepted.
func (w *writing) write(ctx context.Context, records []Record, may intent) (accepted []Record, err error) {
	if may == add {
		return w.correct(ctx, records, nil)
	}
	if w.onlyAdds() { // The source has become suspect since the comparison.
		w.ledger.set(kept, idsOf(records)...)
		return nil, nil
	}
	err = w.readBack(ctx, w.to, records, func(desired []Record, stored map[string]Record) error {
		done, err := w.correct(ctx, desired, stored)
		accepted = append(accepted, done...)
		return err
	})
	return accepted, err
}

// correct adds or replaces records, and returns those that the target has accepted.
func (w *writing) correct(ctx context.Context, desired []Record, stored map[string]Record) ([]Record, error) {
	var absent, present, accepted []Record
	for _, record := range desired {
		if _, found := stored[record.ID]; found {
			present = append(present, record)
		} else {
			absent = append(absent, record)
		}
	}
	w.writeLock.Lock()
	defer w.writeLock.Unlock()
	each := func(records []Record, write func([]Record) error) error {
		return inBatches(&w.writes, records, func(batch []Record) error {
			err := write(batch)
			if err == nil {
				accepted = append(accepted, batch...)
			}
			return err
		}, func(record Record, err error) error {
			return w.failInTarget(record.ID, "the target does not accept it: "+err.Error())
		})
	}
	if err := each(absent, func(batch []Record) error { return w.to.Add(ctx, batch) }); err != nil {
		return nil, err
	}
	err := each(present, func(batch []Record) error {
		changes := make([]Change, len(batch))
		for i, record := range batch {
			changes[i] = Change{Old: stored[record.ID], New: record}
		}
		return w.to.Replace(ctx, changes)
	})
	return accepted, err
}

// verify reads written records back. A wrong one is written once more, unless it can be the work of a client.
func (w *writing) verify(ctx context.Context, records []Record, may intent) error {
	return w.readBack(ctx, w.to, records, func(desired []Record, stored map[string]Record) error {
		var final, again []Record
		for _, record := range desired {
			switch has, found := stored[record.ID]; {
			case found && w.same(record, has):
				w.settle(record.ID, written)
			case found && w.options.OnlyMissing && record.Timestamp > 0 && has.Timestamp > record.Timestamp:
				w.keep(record.ID) // An added record keeps its time, so a client has written this one.
			case !found || may == overwrite || w.onlyInheritedLists(record, has):
				again = append(again, record)
			default:
				final = append(final, record)
			}
		}
		if err := w.judge(final, stored); err != nil || len(again) == 0 {
			return err
		}
		again, err := w.correct(ctx, again, stored)
		if err != nil {
			return err
		}
		return w.readBack(ctx, w.to, again, w.judge)
	})
}

// judge ends each record as written or failed. A failure names the part that differs, without the data.
func (w *writing) judge(desired []Record, stored map[string]Record) error {
	for _, record := range desired {
		fault := "returns other metadata"
		switch has, found := stored[record.ID]; {
		case !found:
			fault = "has accepted it, but does not return it"
		case w.same(record, has):
			w.settle(record.ID, written)
			continue
		case !SameTexts(record, has):
			fault = "returns another document or URI"
		case !w.sameVector(record, has):
			fault = "returns another vector"
		}
		if _, found := stored[record.ID]; found {
			w.mutex.Lock()
			w.found.StoredWrongly = true
			w.mutex.Unlock()
		}
		if err := w.failInTarget(record.ID, "it is not verified: the target "+fault); err != nil {
			return err
		}
	}
	return nil
}

// onlyInheritedLists says whether a stored record is right except for additional lists in its metadata. Without our
// agent, Chroma 1.5 leaves the lists of a deleted collection in its tables, and a new record inherits them.
func (w *writing) onlyInheritedLists(desired, stored Record) bool {
	stored.Metadata = maps.Clone(stored.Metadata)
	for key, value := range stored.Metadata {
		if desired.Metadata[key] == nil && (Metadata{key: value}).HasList() {
			delete(stored.Metadata, key)
		}
	}
	return w.same(desired, stored)
}
