package hnsw

import "slices"

// link an element to a new one. A full list keeps the best links.
func (s *searcher) link(from, to uint32, level int) {
	lock := s.lock(from)
	lock.Lock()
	defer lock.Unlock()
	list := s.list(from, level)
	if slices.Contains(linksIn(list), to) || add(list, to) {
		return
	}
	s.elements, s.full = append(append(s.elements[:0], linksIn(list)...), to), s.full[:0]
	for i, distance := range s.measure(from, s.elements) {
		s.full = append(s.full, candidate{element: s.elements[i], distance: distance})
	}
	slices.SortFunc(s.full, byDistance)
	list[0] = 0
	for _, element := range s.choose(from, s.full, level, len(list)-1) {
		add(list, element)
	}
}

// slack is the factor by which a candidate must be nearer to a chosen element to be dropped. On level 0, the additional links lead searches
// out of tight groups. On the levels above, they would fill the short lists, and displace the links between groups.
func slack(level int) float32 {
	if level > 0 {
		return 1
	}
	return 1.06
}

// choose links from an element to near ones in different directions. It drops candidates that are clearly nearer to a chosen element. They are
// sorted by distance. The result is valid until the next choice.
//
// Directions come from gaps. By inner products, one long vector would be nearer to all candidates, and be the only link.
func (s *searcher) choose(element uint32, candidates []candidate, level, most int) []uint32 {
	s.elements, s.chosen = s.elements[:0], s.chosen[:0]
	for _, c := range candidates {
		s.elements = append(s.elements, c.element)
	}
	if len(candidates) < most {
		return s.elements
	}
	open, limits, gaps, factor := s.elements, s.limits, s.distances, slack(level)
	s.gapsTo(limits, s.products, element, open)
	for len(open) > 0 {
		s.chosen = append(s.chosen, open[0])
		if len(s.chosen) == most {
			break
		}
		s.gapsTo(gaps, s.products, open[0], open[1:])
		if len(s.chosen) >= s.m/2 { // The server cuts a full list down without slack, and elements can lose all links to them.
			factor = 1
		}
		kept := 0
		for i, other := range open[1:] {
			limit := limits[1+i]
			open[kept], limits[kept] = other, limit
			kept += oneIf(factor*gaps[i] >= limit)
		}
		open = open[:kept]
	}
	for i := 0; len(s.chosen) < min(most, s.leastLinks()); i++ {
		if !slices.Contains(s.chosen, candidates[i].element) {
			s.chosen = append(s.chosen, candidates[i].element)
		}
	}
	return s.chosen
}

// newLinks is the most links that a new element chooses. It uses some of the space that level 0 has for later links, which gains more
// recall than a longer search for candidates. With a small m, it uses all: so few links would leave the recall to chance.
func (g *graph) newLinks(level int) int {
	if level > 0 {
		return g.m
	}
	return max(g.m+g.m/2, min(2*g.m, 16))
}

// leastLinks of an element, even if they lead in the same direction. From a short vector, all that have a large product lie in one.
func (g *graph) leastLinks() int {
	if g.space == "ip" {
		return max(g.m, 4)
	}
	return 4
}
