package hnsw

import "slices"

// Connected says whether searches can find the records. A few of them lose all links when others are deleted. Many do after a power
// failure, but also among equal vectors. With inner products, a healthy index loses the short vectors, which no search wants. Verify must have
// succeeded.
func (x *Index) Connected(products bool) bool {
	if x.hasDeadEnd() {
		return false
	}
	lost, most := x.unreached(), len(x.positions)/50
	if len(lost) <= most || !products {
		return len(lost) <= most
	}
	square := func(position uint32) float64 {
		values, _ := x.Vectors(false).stored(Element(position + 1))
		return squareOf(values)
	}
	squares := make([]float64, 0, len(x.positions))
	for _, position := range x.positions {
		squares = append(squares, square(position))
	}
	slices.Sort(squares)
	return len(slices.DeleteFunc(lost, func(position uint32) bool { return square(position) < squares[len(squares)*3/4] })) <= most
}

// unreached returns the positions of the records that a search on level 0 cannot find from the entry point.
func (x *Index) unreached() (lost []uint32) {
	reached := make([]bool, x.header.Elements)
	reach(x.links, int(x.header.MaxLinks0)+1, x.header.EntryPoint, reached) //nolint:gosec // readHeader limits the links.
	for _, position := range x.positions {
		if !reached[position] {
			lost = append(lost, position)
		}
	}
	return lost
}

// hasDeadEnd says whether a search can begin at a deleted element from which no links lead to a record. That search returns nothing.
// The server links new records to no deleted element but the entry point, so this happens after a collection was emptied.
func (x *Index) hasDeadEnd() bool {
	width := int(x.header.MaxLinks0) + 1 //nolint:gosec // readHeader limits the links.
	leadsToRecord, visitedBy := make([]bool, x.header.Elements), make([]uint32, x.header.Elements)
	for _, position := range x.positions {
		leadsToRecord[position] = true
	}
	for _, start := range x.starts {
		next := []uint32{start}
		for ; len(next) > 0 && !leadsToRecord[next[0]]; next = next[1:] {
			for _, to := range linksIn(x.links[int(next[0])*width:]) {
				if visitedBy[to] != start+1 {
					visitedBy[to], next = start+1, append(next, to)
				}
			}
		}
		if len(next) == 0 {
			return true
		}
		leadsToRecord[start] = true // Later searches end here, which keeps them short.
	}
	return false
}
