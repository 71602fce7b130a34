package hnsw

import (
	"bufio"
	"encoding/binary"
	"io"
	"iter"
	"math"
	"os"
	"path/filepath"
	"slices"
)

// none is the number of no element.
const none = math.MaxUint32

// An oldElement is in an old index, or in a saved graph. Its links are positions among the old elements, and are valid until the next one is read.
type oldElement struct {
	key     uint64
	links   []uint32
	deleted bool
}

// oldElements end at the first one that cannot be read. Build then links the others itself.
type oldElements = iter.Seq[oldElement]

// storedElements reads the largest file of an index, whose elements have room for most links.
func storedElements(file io.Reader, most, dimension int) oldElements {
	return func(yield func(oldElement) bool) {
		from, element := bufio.NewReaderSize(file, 1<<20), make([]byte, 4*(1+most+dimension)+labelSize)
		links, vector := make([]uint32, most), make([]float32, dimension)
		for {
			if _, err := io.ReadFull(from, element); err != nil {
				return
			}
			for i := range links {
				links[i] = binary.LittleEndian.Uint32(element[4+4*i:])
			}
			for i := range vector {
				vector[i] = float(element, 1+most+i)
			}
			if !yield(oldElement{key: keyOf(vector), links: links[:min(int(binary.LittleEndian.Uint16(element)), most)], deleted: element[2]&1 == 1}) {
				return
			}
		}
	}
}

// reuse the links on level 0 that a saved graph or an old index has. After a power failure, most of them are good. Only the largest file of
// an index is read, and its elements are found by their vectors, because every file can be old or torn.
func (b *builder) reuse(old string) {
	if saved, err := os.Open(SavedGraph(old)); err == nil {
		defer saved.Close()
		b.graph.adoptAll(savedElements(saved))
	} else if stored, err := os.Open(filepath.Join(old, fileVectors)); err == nil {
		defer stored.Close()
		b.graph.adoptAll(storedElements(stored, 2*b.M, b.Dimension))
	}
}

// adoptAll old links. The elements that are not linked well need new links.
func (g *graph) adoptAll(elements oldElements) {
	keys := g.keys()
	var now []uint32 // The new elements by their old positions.
	for old := range elements {
		found, exists := keys[old.key]
		if !exists {
			found = none
		}
		delete(keys, old.key) // Equal vectors have one old element each.
		if now = append(now, found); found != none {
			for _, position := range old.links {
				add(g.list(found, 0), position)
			}
		}
	}
	for _, element := range now {
		if element != none {
			g.adopt(element, now)
		}
	}
	g.keepGoodLinks()
}

// keys returns the inserted elements by the keys of their vectors. A key of several different vectors leads to none.
func (g *graph) keys() map[uint64]uint32 {
	keys := make(map[uint64]uint32, g.count())
	for element := range g.count() {
		if g.chained[element] {
			continue
		}
		key := keyOf(g.exact(element))
		if _, taken := keys[key]; taken {
			keys[key] = none
		} else {
			keys[key] = element
		}
	}
	return keys
}

// adopt the list of an element, which has old positions. The element is linked if it has kept most of its links.
func (g *graph) adopt(element uint32, now []uint32) {
	list := g.list(element, 0)
	old := linksIn(list)
	list[0] = 0 // No link gets a later place than it had.
	for _, to := range old {
		if int(to) < len(now) && now[to] != none && now[to] != element && !slices.Contains(linksIn(list), now[to]) {
			add(list, now[to])
		}
	}
	kept := int(list[0])
	clear(list[1+kept:])
	g.linked[element] = kept > g.m/4 && 2*kept > len(old)
}

// keepGoodLinks drops all old links if they are too few or too bad for the searches that insert the other elements.
func (g *graph) keepGoodLinks() {
	incoming := g.incoming()
	var linked []uint32
	for element := range g.count() {
		g.linked[element] = g.linked[element] && int(incoming[element]) > g.m/4
		if g.linked[element] {
			linked = append(linked, element)
		}
	}
	if 3*len(linked) <= 2*len(g.linked) || !g.linksAreNear(linked) {
		clear(g.links)
		clear(g.linked)
		return
	}
	// A search on level 0 can begin at the entry.
	g.enterAt(func(element uint32) bool { return g.linked[element] })
	g.enterAt(func(element uint32) bool { return g.linked[element] && g.precise(element) })
}

// linksAreNear says whether most elements of a sample link to one of their nearest elements. The old index can be complete and still bad.
func (g *graph) linksAreNear(elements []uint32) bool {
	const samples, mostNearer = 32, 10
	good := 0
	for i := range samples {
		element, best := elements[i*len(elements)/samples], float32(math.Inf(1))
		for _, to := range linksIn(g.list(element, 0)) {
			best = min(best, g.distance(element, to))
		}
		nearer := 0
		for _, other := range elements {
			if other != element && g.distance(element, other) < best {
				nearer++
			}
		}
		if nearer < mostNearer {
			good++
		}
	}
	return 8*good >= 7*samples
}

// keyOf a vector, from the first bits of its values. Chroma rounds normalized vectors differently.
func keyOf(vector []float32) uint64 {
	key := uint64(len(vector))
	for _, value := range vector {
		key = (key ^ uint64((math.Float32bits(value)+1<<19)>>20)) * 0x100000001b3
	}
	return key
}
