package hnsw

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
)

// none is the number of no element.
const none = math.MaxUint32

// reuse the links on level 0 that an old index has. After a power failure, most of them are good. Only its largest file is read, and its
// elements are found by their vectors, because every file can be old or torn. The elements that are not linked well need new links.
func (b *builder) reuse(old string) error {
	file, err := os.Open(filepath.Join(old, fileVectors))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	links, vector, size := b.sizes()
	elements := func(each func(position int, element []byte)) error {
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		from, element := bufio.NewReaderSize(file, 1<<20), make([]byte, size)
		for position := 0; ; position++ {
			if _, err := io.ReadFull(from, element); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
				return nil
			} else if err != nil {
				return err
			}
			each(position, element)
		}
	}
	keys := b.graph.keys()
	var now []uint32 // The new elements by their old positions.
	if err := elements(func(_ int, element []byte) {
		key := keyOf(Decode(element[links : links+vector]))
		found, exists := keys[key]
		if !exists {
			found = none
		}
		delete(keys, key) // Equal vectors have one old element each.
		now = append(now, found)
	}); err != nil {
		return err
	}
	if err := elements(func(position int, element []byte) {
		if position < len(now) && now[position] != none {
			b.graph.adopt(now[position], element[:links], now)
		}
	}); err != nil {
		return err
	}
	b.graph.keepGoodLinks()
	return nil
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

// adopt the old list of an element. The element is linked if it has kept most of its links.
func (g *graph) adopt(element uint32, old []byte, now []uint32) {
	list, count := g.list(element, 0), min(int(binary.LittleEndian.Uint16(old)), 2*g.m)
	for i := range count {
		to := binary.LittleEndian.Uint32(old[4+4*i:])
		if int(to) < len(now) && now[to] != none && now[to] != element && !slices.Contains(linksIn(list), now[to]) {
			add(list, now[to])
		}
	}
	kept := int(list[0])
	g.linked[element] = kept > g.m/4 && 2*kept > count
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
