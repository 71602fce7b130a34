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

// Size of a finished index, in elements.
type Size struct{ Records, Deleted int64 }

// Fit of an index to a position in the log. It is faster than Open, because it keeps no IDs.
func (s Server) Fit(folder string, dimension int, position int64) (Fit, Size) {
	x, err := s.load(folder, dimension, position != 0, ids{onlyCount: true})
	switch {
	case errors.Is(err, ErrNone) && (s != ServerStrict || Blank(folder, dimension)):
		return FitFinished, Size{}
	case err != nil || !x.Finished() || !x.At(position) || !s.Accepts(x, position):
		return FitFaulty, Size{}
	}
	size := Size{Records: int64(x.items), Deleted: int64(x.header.Elements - x.items)} //nolint:gosec // readHeader limits the elements.
	if size.Records == 1 || size.Deleted > 0 {
		return FitMayLackUpdates, size
	}
	return FitFinished, size
}
