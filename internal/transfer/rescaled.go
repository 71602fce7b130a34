package transfer

import "context"

const causeRescaled = "the source has zeros or a multiple of the target's vector, as a damaged index does. " +
	"If the source is right, delete the record in the target, and copy again"

// holdRescaled returns the IDs whose vectors differ only in their lengths. They have failed, or wait for settleRescaled.
func (t *task) holdRescaled(ctx context.Context, source Reader, desired []Record, stored map[string]Record) []string {
	checker, can := source.(VectorChecker)
	if !can || t.options.OnlyMissing {
		return nil
	}
	var changes []VectorChange
	for _, record := range desired {
		if has, found := stored[record.ID]; found && !t.sameVector(record, has) {
			changes = append(changes, VectorChange{ID: record.ID, Vector: record.Vector, InTarget: has.Vector})
		}
	}
	ids, damaged, err := checker.Rescaled(ctx, changes)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, id := range ids {
		switch {
		case err != nil:
			t.ledger.fail(id, "cannot check the length of its vector in the source: "+err.Error())
		case damaged:
			t.ledger.fail(id, causeRescaled)
		default:
			t.rescaled = append(t.rescaled, id)
		}
	}
	return ids
}

// settleRescaled ends a comparison, and returns the IDs to write.
func (t *task) settleRescaled() []string {
	t.failRescaledAfterFailure()
	ids := t.ledger.in(t.rescaled, uncompared)
	t.ledger.set(different, ids...)
	return ids
}

// failRescaledAfterFailure of any record. Nothing proves a single length, but an index loses many at a time.
func (t *task) failRescaledAfterFailure() {
	if t.ledger.counts().Failed == 0 {
		return
	}
	for _, id := range t.ledger.in(t.rescaled, uncompared, different) {
		t.ledger.fail(id, causeRescaled)
	}
}
