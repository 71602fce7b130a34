package hnsw

import (
	"cmp"
	"slices"
)

// candidate for a link.
type candidate struct {
	distance float32
	element  uint32
	followed bool
}

func byDistance(a, b candidate) int { return cmp.Compare(a.distance, b.distance) }

// searcher inserts elements into the graph. Each goroutine has its own.
type searcher struct {
	*graph

	// seen has the number of the last search that saw the element.
	seen   []uint8
	search uint8
	found  []candidate

	// These slices only save allocations.
	full              []candidate
	elements, chosen  []uint32
	distances, limits []float32
	products          []int32
}

func (g *graph) searcher() *searcher {
	most := min(g.ef, len(g.sizes)) + 2*g.m + 1 // Enough for the candidates of a search, or for a full list and one more.
	return &searcher{
		graph: g, seen: make([]uint8, len(g.sizes)),
		distances: make([]float32, most), limits: make([]float32, most), products: make([]int32, most),
	}
}

// insert an element. It has all its own links before other elements link to it.
func (s *searcher) insert(element uint32) {
	lowest := 0
	if s.linked[element] {
		lowest = 1
	}
	if element == s.entry || s.chained[element] || s.levels(element) < lowest {
		return
	}
	near := s.descend(element, s.levels(element))
	chosen := make([][]uint32, s.levels(element)+1)
	for level := s.levels(element); level >= lowest; level-- {
		found := s.nearest(element, near, level, s.ef)
		near = found[0]
		chosen[level] = slices.Clone(s.choose(element, found, level, s.newLinks(level)))
		for _, to := range chosen[level] {
			s.link(element, to, level)
		}
	}
	for level, links := range chosen {
		for _, to := range links {
			s.link(to, element, level)
		}
	}
}

// descend from the entry towards an element as the server does, and return where the search on a level begins.
func (s *searcher) descend(element uint32, to int) candidate {
	near := candidate{element: s.entry, distance: s.distance(element, s.entry)}
	for level := s.levels(s.entry); level > to; level-- {
		near = s.nearest(element, near, level, 1)[0]
	}
	return near
}

// nearest elements to an element on a level, sorted by distance, at most ef. The result is valid until the next search.
func (s *searcher) nearest(element uint32, from candidate, level, ef int) []candidate {
	s.search++
	if s.search == 0 {
		clear(s.seen)
		s.search = 1
	}
	s.seen[element], s.seen[from.element] = s.search, s.search
	from.followed = false
	s.found = append(s.found[:0], from)
	for next := 0; next < len(s.found); {
		if s.found[next].followed {
			next++
			continue
		}
		s.found[next].followed = true
		fresh := s.follow(s.found[next].element, level)
		for i, distance := range s.measure(element, fresh) {
			if len(s.found) < ef || distance < s.found[ef-1].distance {
				next = min(next, s.keep(candidate{element: fresh[i], distance: distance}, ef))
				prefetch(s.links, 1+2*s.m, fresh[i:i+1])
			}
		}
	}
	return s.found
}

// keep a candidate among the nearest ef, and return its position. The processor cannot predict the comparisons of a binary search, so
// this one has no branches.
func (s *searcher) keep(c candidate, ef int) int {
	at := 0
	for size := len(s.found); size > 1; size -= size / 2 {
		at += size / 2 * oneIf(s.found[at+size/2].distance <= c.distance)
	}
	at += oneIf(s.found[at].distance <= c.distance)
	if len(s.found) < ef {
		s.found = append(s.found, c)
	}
	copy(s.found[at+1:], s.found[at:])
	s.found[at] = c
	return at
}

// oneIf compiles to an instruction without a branch.
func oneIf(condition bool) int {
	if condition {
		return 1
	}
	return 0
}

// follow the links of an element to those that this search has not seen.
func (s *searcher) follow(element uint32, level int) []uint32 {
	lock := s.lock(element)
	lock.Lock()
	s.elements = append(s.elements[:0], linksIn(s.list(element, level))...)
	lock.Unlock()
	fresh, seen, search, count := s.elements, s.seen, s.search, 0
	for _, to := range fresh {
		fresh[count] = to
		count += oneIf(seen[to] != search)
		seen[to] = search
	}
	return fresh[:count]
}

// measure the distances from an element to others. The result is valid until the next call.
func (s *searcher) measure(element uint32, others []uint32) []float32 {
	s.distancesTo(s.distances[:len(others)], s.products, element, others)
	return s.distances[:len(others)]
}
