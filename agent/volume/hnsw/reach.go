package hnsw

import (
	"context"
	"slices"
)

// reach marks all elements that a search on level 0 can find from an element, and returns their number. The links are lists of one
// width, each with the number of its links first.
func reach(links []uint32, width int, from uint32, reached []bool) int {
	if reached[from] {
		return 0
	}
	reached[from] = true
	next, found := []uint32{from}, 0
	for ; len(next) > 0; found++ {
		list := links[int(next[len(next)-1])*width:]
		next = next[:len(next)-1]
		for _, to := range linksIn(list) {
			if !reached[to] {
				reached[to] = true
				next = append(next, to)
			}
		}
	}
	return found
}

// connect the inserted elements that no other element links to. With few links, and with inner products, hnswlib leaves many.
func (s *searcher) connect(ctx context.Context) error {
	width, reached := 1+2*s.m, slices.Clone(s.chained)
	if len(reached) == 0 {
		return nil
	}
	reach(s.links, width, s.entry, reached)
	tail := uint32(none)
	for element := range s.count() {
		if reached[element] {
			continue
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		near := s.nearest(element, candidate{element: s.entry, distance: s.distance(element, s.entry)}, 0, leastEF)
		if free := slices.IndexFunc(near, func(c candidate) bool { return s.hasSpace(c.element) }); free >= 0 {
			s.splice(near[free].element, element)
		} else {
			// Searches need all links of the near elements, so only one of them gives a link up.
			if tail == none {
				tail = near[len(near)-1].element
			}
			s.splice(tail, element)
			tail = element
		}
		reach(s.links, width, element, reached)
	}
	return nil
}

// bridge the places where searches end in the wrong group of vectors. The elements of the upper levels are the sample of queries.
func (s *searcher) bridge() {
	const short = 10 // A short search finds the most dead ends.
	for element := range s.count() {
		if s.levels(element) == 0 || element == s.entry {
			continue
		}
		found, own := s.nearest(element, s.descend(element, 0), 0, short), linksIn(s.list(element, 0))
		if slices.ContainsFunc(found, func(c candidate) bool { return slices.Contains(own, c.element) }) {
			continue
		}
		if free := slices.IndexFunc(found, func(c candidate) bool { return s.hasSpace(c.element) }); free >= 0 {
			s.link(found[free].element, element, 0)
		}
	}
}

// splice links an element to one that nothing reaches yet. In a full list, that one takes the place of the last link, and links to what
// was there.
func (g *graph) splice(from, to uint32) {
	list, own := g.list(from, 0), g.list(to, 0)
	if add(list, to) {
		return
	}
	last := list[len(list)-1]
	list[len(list)-1] = to
	if !slices.Contains(linksIn(own), last) && !add(own, last) {
		own[len(own)-1] = last
	}
}

// incoming counts the links to each element on level 0.
func (g *graph) incoming() []uint32 {
	counts := make([]uint32, g.count())
	for element := range g.count() {
		for _, to := range linksIn(g.list(element, 0)) {
			counts[to]++
		}
	}
	return counts
}

func (g *graph) hasSpace(element uint32) bool { return len(linksIn(g.list(element, 0))) < 2*g.m }

func linksIn(list []uint32) []uint32 { return list[1 : 1+list[0]] }

// add a link to a list if it has space.
func add(list []uint32, element uint32) bool {
	count := list[0] + 1
	if int(count) == len(list) {
		return false
	}
	list[0], list[count] = count, element
	return true
}
