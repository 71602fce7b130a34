package hnsw

import (
	"math"
	"math/rand/v2"
	"sync"
)

// graph links each element to near elements in different directions. Every element is on level 0. Each level above has one of m elements
// of the level below, for the long distances. Several goroutines insert elements at the same time.
type graph struct {
	*points
	groups

	// m sets the size of the lists. The links of a new element are chosen from the nearest ef elements.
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

// leastEF is the least number of candidates for links. With fewer, the recall is a matter of luck, and the build is hardly faster.
const leastEF = 40

// newGraph returns a graph that has only its entry, and the levels of all elements. It has more links than the server would
// choose, so it reaches the same recall with fewer candidates.
func newGraph(p *points, m, ef int) *graph {
	g := &graph{
		points: p, groups: findGroups(p), m: m, ef: max(2*m, ef*3/5, leastEF),
		links: onHugePages[uint32](len(p.sizes) * (1 + 2*m)), upper: map[uint32][][]uint32{}, linked: make([]bool, len(p.sizes)),
	}
	random := rand.New(rand.NewPCG(0, 0)) //nolint:gosec // The levels are no secret.
	for element := range p.count() {
		if g.chained[element] {
			continue
		}
		for range int(-math.Log(1-random.Float64()) * levelFactor(m)) {
			g.upper[element] = append(g.upper[element], make([]uint32, 1+m))
		}
		if g.chained[g.entry] || g.levels(element) > g.levels(g.entry) {
			g.entry = element
		}
	}
	// From an extreme vector, all others can have the same distance.
	g.enterAt(func(element uint32) bool { return !g.chained[element] && g.precise(element) })
	return g
}

// enterAt exchanges the levels of the entry and of the first suitable element, unless the entry is suitable.
func (g *graph) enterAt(suitable func(element uint32) bool) {
	for element := uint32(0); element < g.count() && !suitable(g.entry); element++ {
		if suitable(element) {
			g.upper[element], g.upper[g.entry] = g.upper[g.entry], g.upper[element]
			g.entry = element
		}
	}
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
