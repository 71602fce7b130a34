package hnsw

import (
	"math"
	"math/rand/v2"
	"slices"
	"sync"
)

// graph links each element to near elements in different directions. Every element is on level 0. Each level above has one of m elements
// of the level below, for the long distances. Several goroutines insert elements at the same time.
type graph struct {
	*points

	// m links of a new element are chosen from the nearest ef elements.
	m, ef int
	// entry is the element on the highest level, where each search begins.
	entry uint32
	// links on level 0: for each element a list with the number of its links, and space for 2m links, as in the files.
	links []uint32
	// linked elements have good links on level 0 from an old index.
	linked []bool
	// upper has the lists of the higher levels, with space for m links. Most elements have none.
	upper map[uint32][][]uint32
	// locks of the lists. Elements share them.
	locks [1 << 12]sync.Mutex
}

// newGraph returns a graph that has only its entry, and the levels of all elements.
func newGraph(p *points, m, ef int) *graph {
	g := &graph{points: p, m: m, ef: max(m, ef), links: make([]uint32, len(p.sizes)*(1+2*m)), upper: map[uint32][][]uint32{}, linked: make([]bool, len(p.sizes))}
	random := rand.New(rand.NewPCG(0, 0))       //nolint:gosec // The levels are no secret.
	for element := range uint32(len(p.sizes)) { //nolint:gosec // An index has fewer than 2^32 elements.
		for range int(-math.Log(1-random.Float64()) * levelFactor(m)) {
			g.upper[element] = append(g.upper[element], make([]uint32, 1+m))
		}
		if g.levels(element) > g.levels(g.entry) {
			g.entry = element
		}
	}
	return g
}

// insertionOrder is random, because successive records are often similar, and two elements that are inserted at the same time cannot
// link to each other. The elements of the upper levels come first, because searches begin there.
func (g *graph) insertionOrder() []uint32 {
	order := make([]uint32, len(g.sizes))
	for i := range order {
		order[i] = uint32(i)
	}
	random := rand.New(rand.NewPCG(0, 1)) //nolint:gosec // The order is no secret.
	random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	upper := 0
	for i, element := range order {
		if g.levels(element) > 0 {
			order[upper], order[i] = element, order[upper]
			upper++
		}
	}
	return order
}

func levelFactor(m int) float64 { return 1 / math.Log(float64(m)) }

// levels of an element above level 0.
func (g *graph) levels(element uint32) int { return len(g.upper[element]) }

func (g *graph) list(element uint32, level int) []uint32 {
	if level > 0 {
		return g.upper[element][level-1]
	}
	width := 1 + 2*g.m
	return g.links[int(element)*width:][:width]
}

func (g *graph) lock(element uint32) *sync.Mutex { return &g.locks[int(element)%len(g.locks)] }

// link an element to a new one. A full list keeps the best links.
func (g *graph) link(from, to uint32, level int) {
	lock := g.lock(from)
	lock.Lock()
	defer lock.Unlock()
	list := g.list(from, level)
	if slices.Contains(list[1:1+list[0]], to) || add(list, to) {
		return
	}
	all := make([]candidate, 0, len(list))
	for _, element := range list[1:] {
		all = append(all, candidate{element: element, distance: g.distance(from, element)})
	}
	all = append(all, candidate{element: to, distance: g.distance(from, to)})
	slices.SortFunc(all, byDistance)
	replaceLinks(list, g.choose(all, len(list)-1))
}

// write all links of an element.
func (g *graph) write(element uint32, level int, links []candidate) {
	lock := g.lock(element)
	lock.Lock()
	defer lock.Unlock()
	replaceLinks(g.list(element, level), links)
}

func replaceLinks(list []uint32, links []candidate) {
	list[0] = uint32(len(links)) //nolint:gosec // A list has few links.
	for i, c := range links {
		list[1+i] = c.element
	}
}

// choose links to near elements in different directions: none that is nearer to a chosen element. The candidates are sorted by distance,
// and are overwritten.
func (g *graph) choose(candidates []candidate, most int) []candidate {
	if len(candidates) < most {
		return candidates
	}
	chosen := candidates[:0]
	for _, c := range candidates {
		if len(chosen) == most {
			break
		}
		if !slices.ContainsFunc(chosen, func(other candidate) bool { return g.distance(c.element, other.element) < c.distance }) {
			chosen = append(chosen, c)
		}
	}
	return chosen
}
