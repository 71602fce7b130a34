package hnsw

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
)

// pageSize is the unit in which a power failure loses data.
const pageSize = 4096

// Verify reads every element and its links. Damage says that the server could crash, or mix up records. Vectors still reads the elements
// that are whole.
func (x *Index) Verify() error {
	x.Close()
	var errs [3]error
	var upper []byte
	x.elements, errs[0] = x.mapFile(fileVectors)
	x.lengths, errs[1] = x.mapFile(fileLengths)
	upper, errs[2] = x.mapFile(fileLinks)
	defer unmap(upper)
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	graph := cmp.Or(x.missingFile, x.verifyElements(), x.verifyUpperLevels(upper))
	x.torn = graph != nil
	return cmp.Or(graph, x.verifyLabels())
}

// Torn says that Verify has found parts of the graph missing, on which the server crashes. Wrong labels do not crash it.
func (x *Index) Torn() bool { return x.torn }

// verifyElements reads all of data_level0.bin, and returns the first damage.
func (x *Index) verifyElements() (first error) {
	h := x.header
	count := min(h.Elements, uint64(len(x.elements))/h.ElementSize)
	if count < h.Elements {
		first = damaged("%s ends at element %d", fileVectors, count)
	}
	width := 1 + h.MaxLinks0
	x.positions, x.links = make(map[uint32]uint32, count), make([]uint32, count*width)
	lostUntil := uint64(0) // The end of the last page that a power failure has filled with zeros.
	for position := range count {
		start := position * h.ElementSize
		element := x.elements[start:][:h.ElementSize]
		label := binary.LittleEndian.Uint64(element[h.LabelOffset:])
		if label == 0 || label >= maxElements {
			first = cmp.Or(first, damaged("%s has an impossible label at element %d", fileVectors, position))
			lostUntil = (start + h.LabelOffset + pageSize) / pageSize * pageSize
			continue
		}
		links, valid := x.linksOf(element, h.MaxLinks0)
		if _, twice := x.positions[uint32(label)]; twice || !valid {
			first = cmp.Or(first, damaged("%s has an impossible link or label at element %d", fileVectors, position))
		}
		list := x.links[position*width:]
		for link := range slices.Chunk(links, 4) {
			list[0]++
			list[list[0]] = binary.LittleEndian.Uint32(link)
		}
		torn := lostUntil > start+h.VectorOffset && zeros(element[:min(lostUntil-start, h.LabelOffset)])
		if deleted := element[2]&1 == 1; !deleted && !torn {
			x.positions[uint32(label)] = uint32(position)
		}
	}
	return first
}

func zeros(text []byte) bool { return !slices.ContainsFunc(text, func(b byte) bool { return b != 0 }) }

// verifyLabels: each ID has an element of its own, each element that is not deleted has an ID, and the next record gets a new label.
func (x *Index) verifyLabels() error {
	named := make([]bool, len(x.links)/int(1+x.header.MaxLinks0)) //nolint:gosec // readHeader limits the links.
	for _, label := range x.Labels {
		position, exists := x.positions[label]
		if !exists || named[position] || uint64(label) > x.total {
			return damaged("%s has labels twice, too high ones, or ones that %s lacks", fileIDs, fileVectors)
		}
		named[position] = true
	}
	if unnamed := len(x.positions) - len(x.Labels); unnamed > 0 {
		return damaged("%s has no ID for %d elements", fileIDs, unnamed)
	}
	return nil
}

// verifyUpperLevels reads link_lists.bin: for each element the size of its lists in bytes, then a list for each upper level.
func (x *Index) verifyUpperLevels(text []byte) error {
	h, size := x.header, 4+4*x.header.MaxLinks
	lists := map[uint32][]byte{} // Most elements have none.
	for element := range h.Elements {
		if len(text) < 4 || uint64(binary.LittleEndian.Uint32(text)) > uint64(len(text[4:])) {
			return damaged("%s ends at element %d", fileLinks, element)
		}
		total := uint64(binary.LittleEndian.Uint32(text))
		if total%size != 0 {
			return damaged("%s has an impossible size for element %d", fileLinks, element)
		}
		if total > 0 {
			lists[uint32(element)] = text[4:][:total]
		}
		text = text[4+total:]
	}
	levels := func(element uint32) int { return len(lists[element]) / int(size) } //nolint:gosec // readHeader limits the links.
	if x.headerState == headerTorn || len(text) > 0 || h.Elements > h.Capacity ||
		uint64(h.EntryPoint) >= h.Elements || levels(h.EntryPoint) != int(h.MaxLevel) {
		return damaged("%s and %s do not fit together", fileHeader, fileLinks)
	}
	for element, all := range lists {
		x.starts = append(x.starts, element)
		x.aboveEntry = x.aboveEntry || levels(element) > int(h.MaxLevel)
		for level := range levels(element) {
			links, valid := x.linksOf(all[uint64(level)*size:], h.MaxLinks)
			for link := range slices.Chunk(links, 4) {
				valid = valid && levels(binary.LittleEndian.Uint32(link)) > level
			}
			if !valid {
				return damaged("%s has a link to an element that its level lacks", fileLinks)
			}
		}
	}
	return nil
}

// linksOf a list: the number of links in two bytes, two bytes of marks, and the positions of the linked elements.
func (x *Index) linksOf(list []byte, most uint64) (links []byte, valid bool) {
	count := uint64(binary.LittleEndian.Uint16(list))
	if count > most {
		return nil, false
	}
	links = list[4 : 4+4*count]
	for i := 0; i < len(links); i += 4 {
		if uint64(binary.LittleEndian.Uint32(links[i:])) >= x.header.Elements {
			return nil, false
		}
	}
	return links, true
}
