package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// mostRounds limits how often the engine goes back for records, because clients may never stop writing.
const mostRounds = 3

// getAll asks again for what an answer lacks, until a repeated question brings nothing. It drops what was not asked for.
func getAll(ctx context.Context, reader Reader, ids []string) (map[string]Record, error) {
	found := make(map[string]Record, len(ids))
	for first := true; len(ids) > 0; first = false {
		records, err := reader.Get(ctx, ids)
		if err != nil {
			return nil, err
		}
		answer, lacking := byID(records), []string(nil)
		for _, id := range ids {
			if record, has := answer[id]; has {
				found[id] = record
			} else {
				lacking = append(lacking, id)
			}
		}
		if !first && len(lacking) == len(ids) {
			break
		}
		ids = lacking
	}
	return found, nil
}

// read passes the records of listed IDs in their order, with the keys that they get in the target. Each other ID
// fails, or waits in undelivered.
func (t *task) read(ctx context.Context, source Reader, ids []string, use func([]Record) error) error {
	return inBatches(&t.sourceReads, ids, func(ids []string) error {
		found, err := getAll(ctx, source, ids)
		if err != nil {
			return err
		}
		return use(t.receive(ids, found))
	}, t.failInSource)
}

func (t *task) receive(ids []string, found map[string]Record) (records []Record) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, id := range ids {
		record, has := found[id]
		if !has {
			t.undelivered = append(t.undelivered, id)
			continue
		}
		var err error
		if record.Metadata, err = record.Metadata.renamed(t.options.RenameKeys); err != nil {
			t.ledger.fail(id, err.Error())
			t.foundUnfit(fmt.Sprintf("The record %q does not fit: %v.", id, err))
			continue
		}
		records = append(records, record)
	}
	return records
}

// readBack passes records to a judge, beside what the target has under their IDs.
func (t *task) readBack(ctx context.Context, target Reader, records []Record, judge judgement) error {
	return inBatches(&t.targetReads, records, func(desired []Record) error {
		stored, err := getAll(ctx, target, idsOf(desired))
		if err != nil {
			return err
		}
		return judge(desired, stored)
	}, func(record Record, err error) error {
		return t.failInTarget(record.ID, "the target cannot deliver it: "+err.Error())
	})
}

type judgement func(desired []Record, stored map[string]Record) error

// catchUp lists the source again, and passes the IDs that are new or were not delivered. It ends when there are none.
func (t *task) catchUp(ctx context.Context, source Reader, work func(ids []string) error) error {
	for round := 1; ; round++ {
		again, added, err := t.relist(ctx, source)
		if err != nil || len(again)+len(added) == 0 {
			return err
		}
		if round == mostRounds {
			for _, id := range again {
				_ = t.failInSource(id, errors.New("it lists the ID, but does not return the record"))
			}
			return nil
		}
		if err := work(slices.Concat(again, t.ledger.enter(added))); err != nil {
			return err
		}
	}
}

// relist returns the undelivered IDs that the source still lists, and its new IDs. The other undelivered IDs are gone.
func (t *task) relist(ctx context.Context, source Reader) (again, added []string, err error) {
	unlisted := make(map[string]bool, len(t.undelivered))
	for _, id := range t.undelivered {
		unlisted[id] = true
	}
	t.undelivered = nil
	listed := 0
	if err := source.IDs(ctx, func(ids []string) error {
		listed += len(ids)
		for _, id := range ids {
			if unlisted[id] {
				delete(unlisted, id)
				again = append(again, id)
			}
		}
		added = append(added, t.ledger.in(ids, unknown, surplus, gone)...)
		return nil
	}); err != nil {
		return nil, nil, fmt.Errorf("cannot list the records of the source again: %w", err)
	}
	for id := range unlisted {
		t.ledger.set(gone, id)
	}
	t.found.SourceChanged = t.found.SourceChanged || len(added) > 0 || listed != t.ledger.listed
	return again, added, nil
}
