package hnsw

import (
	"maps"
	"math"
	"slices"
)

// groups are the elements that a search cannot tell apart. They are not inserted, but chained to the finished graph: equal vectors would
// fill their lists with each other and trap searches, and a distance of NaN destroys the order of the server's results.
type groups struct {
	// twins of an element have the same vector.
	twins map[uint32][]uint32
	// strays have NaN in their vectors.
	strays []uint32
	// chained says for each element whether it is a twin or a stray.
	chained []bool
}

func findGroups(p *points) groups {
	g, first := groups{twins: map[uint32][]uint32{}, chained: make([]bool, p.count())}, make(map[uint64]uint32, p.count())
	for element := range p.count() {
		vector := p.exact(element)
		if !p.precise(element) && slices.ContainsFunc(vector, isNaN) {
			g.strays, g.chained[element] = append(g.strays, element), true
			continue
		}
		key := p.hashOf(vector)
		if other, exists := first[key]; exists && slices.EqualFunc(vector, p.exact(other), p.same) {
			g.twins[other], g.chained[element] = append(g.twins[other], element), true
		} else {
			first[key] = element
		}
	}
	if len(g.strays) > 0 && len(first) == 0 {
		g.chained[g.strays[0]], g.strays = false, g.strays[1:] // The graph needs an entry.
	}
	return g
}

func (p *points) hashOf(vector []float32) (hash uint64) {
	for _, value := range vector {
		hash = (hash ^ hash>>32 ^ uint64(math.Float32bits(p.significant(value)))) * 0x9e3779b97f4a7c15
	}
	return hash
}

func (p *points) same(a, b float32) bool { return p.significant(a) == p.significant(b) }

// significant returns 0 for a value that changes no distance: its square underflows, or it vanishes beside the others of a normalized vector.
func (p *points) significant(value float32) float32 {
	if size := math.Abs(float64(value)); size < 1e-23 || size < 1e-12 && p.space == "cosine" {
		return 0
	}
	return value
}

// chainGroups makes the twins and the strays reachable on level 0.
func (s *searcher) chainGroups() {
	for _, element := range slices.Sorted(maps.Keys(s.twins)) {
		twins := s.twins[element]
		s.chain(element, twins, s.nearest(element, candidate{element: element, distance: float32(math.Inf(-1))}, 0, min(len(twins), s.ef)))
	}
	s.linkToZero()
	if len(s.strays) > 0 {
		s.chain(s.leastLinked(), s.strays, nil)
	}
}

// chain elements behind a head. Each links to the next ones, so that an update of one record does not break the chain.
//
// A search keeps a fixed number of elements, and twins displace the near elements from it. So they take over the links of those.
func (g *graph) chain(head uint32, elements []uint32, near []candidate) {
	for i, element := range elements {
		list := g.list(element, 0)
		for _, next := range elements[i+1 : min(i+1+min(3, g.m/2), len(elements))] {
			add(list, next)
		}
		if len(near) == 0 {
			continue
		}
		for _, to := range linksIn(g.list(near[i%len(near)].element, 0)) {
			if int(list[0]) < len(list)-2 { // The last place is for splice.
				add(list, to)
			}
		}
	}
	g.splice(head, elements[0])
}

// linkToZero adds links from all over the graph to the zero vector. Its product with every query is 0, so no search can move towards it.
func (g *graph) linkToZero() {
	if g.space != "cosine" && g.space != "ip" {
		return
	}
	for zero := range g.count() {
		if g.chained[zero] || g.precise(zero) || !isZero(g.exact(zero)) {
			continue
		}
		for element := uint32(0); element < g.count(); element += 4 {
			if list := g.list(element, 0); element != zero && !g.chained[element] && !slices.Contains(linksIn(list), zero) {
				add(list, zero)
			}
		}
	}
}

// leastLinked is the element with the fewest links to it, among those with space for a link. Searches seldom get there.
func (g *graph) leastLinked() uint32 {
	least, incoming := g.entry, g.incoming()
	for element := range g.count() {
		if !g.chained[element] && g.hasSpace(element) && incoming[element] < incoming[least] {
			least = element
		}
	}
	return least
}
