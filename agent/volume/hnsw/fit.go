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
	// FitFewRecords: the index is finished, but can have old vectors. The server writes an updated element to the disk only if its search for
	// neighbors finds another record. That fails for the only record, and for a few among many deleted ones.
	FitFewRecords
)

// hasFewRecords says whether an index has one record, or at least as many deleted ones. The limit keeps large collections out of each start.
func hasFewRecords(records, elements uint64) bool {
	const limit = 1000
	return records == 1 || records <= min(limit, elements/2)
}

// Fit of an index to a position in the log. It is faster than Open, because it keeps no IDs.
func (s Server) Fit(folder string, dimension int, position int64) Fit {
	x, err := s.load(folder, dimension, position != 0, ids{onlyCount: true})
	switch {
	case errors.Is(err, ErrNone) && (s != ServerStrict || Blank(folder, dimension)):
		return FitFinished
	case err != nil || !x.Finished() || !x.At(position) || !s.Accepts(x, position):
		return FitFaulty
	case hasFewRecords(x.items, x.header.Elements):
		return FitFewRecords
	}
	return FitFinished
}
