package transfer

import (
	"cmp"
	"context"
	"math"
	"slices"
)

// A Suspicion is what the caller knows about damage in the source. The zero value suspects nothing.
type Suspicion struct {
	// Cause has the form of Collection.Suspect.
	Cause string
	// Collections are names in any database. Empty: all collections.
	Collections []string
}

func (s Suspicion) of(path Path) string {
	if !chosen(s.Collections, path.Name) {
		return ""
	}
	return s.Cause
}

// suspect keeps the first cause.
func (t *task) suspect(cause string) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.source.Suspect = cmp.Or(t.source.Suspect, cause)
}

// suspicion says why the source of the collection may be damaged. Empty: it is not suspect.
func (t *task) suspicion() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.source.Suspect
}

// onlyAdds says that the target keeps each record and each value of metadata that it has.
func (t *task) onlyAdds() bool { return t.options.OnlyMissing || t.suspicion() != "" }

// spareTarget takes all overwrites and deletions out of the plan of a suspect collection.
func (t *task) spareTarget() {
	if t.suspicion() == "" {
		return
	}
	t.ledger.set(kept, t.ledger.in(t.pending, different)...)
	t.surplus, t.lengthOnly = nil, 0
}

const causeLost = "the source cannot deliver it: its index has lost the vector, and returns zeros. " +
	"Upsert the record there again"

// withoutLost lets the records fail whose vectors the source has lost. One such record makes the collection suspect.
func (t *task) withoutLost(ctx context.Context, source Reader, records []Record) (whole []Record, err error) {
	checker, can := source.(VectorChecker)
	if !can {
		return records, nil
	}
	err = inBatches(&batchSize{}, records, func(batch []Record) error {
		lost, err := checker.LostVectors(ctx, batch)
		if err != nil {
			return err
		}
		for _, record := range batch {
			if slices.Contains(lost, record.ID) {
				t.suspect("its index has lost vectors")
				t.ledger.fail(record.ID, causeLost)
			} else {
				whole = append(whole, record)
			}
		}
		return nil
	}, func(record Record, err error) error {
		t.ledger.fail(record.ID, "the source cannot deliver it: cannot check its vector of zeros: "+err.Error())
		return nil
	})
	return whole, err
}

// countLengthOnly notes a change that only the user can judge. The cosine index of a single node stores lengths apart
// from directions, and no search shows a wrong length.
func (t *task) countLengthOnly(vector, old []float32) {
	if t.source.Distance != "cosine" || t.source.Distributed || !isOtherMultiple(vector, old) {
		return
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.lengthOnly++
}

// isOtherMultiple says whether a vector is the old one times any factor but 1, apart from rounding.
func isOtherMultiple(vector, old []float32) bool {
	var square, oldSquare, product float64
	for i := range min(len(vector), len(old)) {
		x, y := float64(vector[i]), float64(old[i])
		square, oldSquare, product = square+x*x, oldSquare+y*y, product+x*y
	}
	parallel := product*product >= (1-1e-9)*square*oldSquare
	return parallel && math.Abs(product-oldSquare) > 1e-4*oldSquare
}
