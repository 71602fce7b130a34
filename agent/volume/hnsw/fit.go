package hnsw

import "errors"

// A Fit is what the sizes and headers of its files say about an index.
type Fit int

const (
	// FitNot: the files do not fit together, or not to the position in the log.
	FitNot Fit = iota
	// FitFinished: there is no index, or a finished one for the position.
	FitFinished
	// FitFewRecords: the index is finished, but can have old vectors. The server writes an updated element to the disk only if its search for
	// neighbours finds another record. That fails for the only record, and for a few among many deleted ones.
	FitFewRecords
)

// fewRecords are so few that each start can compare their vectors.
const fewRecords = 1000

// Fit of an index to a position in the log. It is faster than Open, because it keeps no IDs.
func (s Server) Fit(folder string, dimension int, position int64) Fit {
	x, err := s.load(folder, dimension, position != 0, ids{onlyCount: true})
	switch {
	case errors.Is(err, ErrNone) && (s != ServerStrict || Blank(folder, dimension)):
		return FitFinished
	case err != nil || !x.Finished() || !x.At(position) || !s.Accepts(x, position):
		return FitNot
	case x.items == 1 || x.items <= min(fewRecords, x.header.Elements/2):
		return FitFewRecords
	}
	return FitFinished
}
