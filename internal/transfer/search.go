package transfer

import "context"

// A Searcher is a Reader or a Writer that answers searches with its own index.
type Searcher interface {
	// Search returns the nearest records first, and none for an empty index. A Writer finds what it has written.
	Search(ctx context.Context, query Query) ([]Neighbour, error)
}

// A Query asks for the records that are nearest to a vector.
type Query struct {
	Vector []float32
	Limit  int
	// Among has the IDs that matter to the caller. A system that cannot filter by IDs ignores them.
	Among []string
}

// A Neighbour is one result of a search.
type Neighbour struct {
	ID       string  `json:"id"`
	Distance float64 `json:"distance"`
}
