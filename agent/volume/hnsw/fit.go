package hnsw

import "errors"

// A Fit is what the sizes and headers of its files say about an index.
type Fit int

// The fits of an index.
const (
	// FitFaulty: the files do not fit together, or not to the position in the log.
	FitFaulty Fit = iota
	// FitFinished: there is no index, or a finished one for the position.
	FitFinished
	// FitMayLackUpdates: the index is finished, but can have old vectors. The server writes an updated element to the disk only if its
	// search for neighbors finds another record. That fails for the only record, and where all links lead to deleted elements.
	FitMayLackUpdates
)

// Fit of an index to a position in the log, and the number of its records. It is faster than Open, because it keeps no IDs.
func (s Server) Fit(folder string, dimension int, position int64) (fit Fit, records int64) {
	x, err := s.load(folder, dimension, position != 0, ids{onlyCount: true})
	switch {
	case errors.Is(err, ErrNone) && (s != ServerStrict || Blank(folder, dimension)):
		return FitFinished, 0
	case err != nil || !x.Finished() || !x.At(position) || !s.Accepts(x, position):
		return FitFaulty, 0
	}
	records = int64(x.items) //nolint:gosec // A finished index has no more records than elements, which readHeader limits.
	if x.items == 1 || x.items < x.header.Elements {
		return FitMayLackUpdates, records
	}
	return FitFinished, records
}
