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
	for _, element := range s.choose(s.full, len(list)-1) {
		add(list, element)
	}
}

// choose links to near elements in different directions: none that is nearer to a chosen element. The candidates are sorted by distance.
// The result is valid until the next choice.
func (s *searcher) choose(candidates []candidate, most int) []uint32 {
	open, limits := s.elements[:0], s.limits[:0]
	for _, c := range candidates {
		open, limits = append(open, c.element), append(limits, c.distance)
	}
	s.elements, s.limits, s.chosen = open, limits, s.chosen[:0]
	if len(candidates) < most {
		s.chosen = append(s.chosen, open...)
		return s.chosen
	}
	for len(open) > 0 {
		next := open[0]
		if s.chosen = append(s.chosen, next); len(s.chosen) == most {
			break
		}
		kept := 0
		for i, distance := range s.measure(next, open[1:]) {
			limit := limits[1+i]
			open[kept], limits[kept] = open[1+i], limit
			kept += oneIf(distance >= limit)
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

// newLinks is the most links that a new element chooses. With a small m, it uses the space that level 0 has for later links: so few links
// would leave the recall to chance.
func (g *graph) newLinks(level int) int {
	if level > 0 {
		return g.m
	}
	return max(g.m, min(2*g.m, 8))
}

// leastLinks of an element, even if they lead in the same direction. With inner products, one long vector is nearer to all candidates, and
// would be the only link.
func (g *graph) leastLinks() int {
	if g.space == "ip" {
		return max(3*g.m/2, 4)
	}
	return 4
}
