package hnsw

import (
	"cmp"
	"errors"
	"hash/fnv"
	"io"
	"slices"
)

// A kind of value in a pickle.
type kind uint8

const (
	kindOther kind = iota
	kindText
	kindNumber
	kindDictionary
	kindMark
)

// A value in a pickle. The text of a dictionary is its key in the outer dictionary.
type value struct {
	text   string
	number uint64
	kind   kind
}

// A machine runs the operations of a pickle. It keeps no dictionary but the labels, because an index can have millions of records.
type machine struct {
	stack, memo []value
	found       ids
	// unknown says that the pickle has something that Chroma does not write.
	unknown bool
}

// run an operation, and say whether Chroma writes it in this place.
func (m *machine) run(op byte, argument []byte) bool {
	top := len(m.stack) - 1
	switch op {
	case opProtocol, opFrame:
		return true
	case opNone, opEmptyTuple:
		return m.push(value{})
	case opMark:
		return m.push(value{kind: kindMark})
	case opString, opShortString:
		return m.push(value{kind: kindText, text: m.text(argument)})
	case opByte, opShort, opInt, opLong: // The only negative number is the position of an empty index, which nothing uses.
		return m.push(value{kind: kindNumber, number: littleEndian(argument)})
	case opGet, opLongGet:
		i := littleEndian(argument)
		return i < uint64(len(m.memo)) && m.push(m.memo[i])
	case opEmptyDict:
		if top >= 0 && m.stack[top].kind == kindText {
			return m.push(value{kind: kindDictionary, text: m.stack[top].text})
		}
		return m.push(value{kind: kindDictionary})
	case opSetItem:
		return top >= 2 && m.set(top-2, m.stack[top-1:])
	case opSetItems:
		mark := top
		for mark >= 0 && m.stack[mark].kind != kindMark {
			mark--
		}
		return mark >= 1 && m.set(mark-1, m.stack[mark+1:])
	case opMemoize:
		m.memo = append(m.memo, m.stack[max(0, top):]...)
		return top >= 0
	case opGlobal, opNewObject, opBuild: // Each makes one value of two. The server ignores the class too.
		m.stack = m.stack[:max(0, top-1)]
		return top >= 1 && m.push(value{})
	}
	return false
}

// The keys of the outer dictionary that the machine reads.
const (
	keyLabels     = "id_to_label"
	keyIDs        = "label_to_id"
	keyPositions  = "id_to_seq_id"
	keyTotal      = "total_elements_added"
	keyCheckpoint = "checkpoint_seq_id"
	keyLegacy     = "max_seq_id"
	keyDimension  = "dimensionality"
)

// text of an argument. If the IDs are only counted, they all get the same text, which needs no memory.
func (m *machine) text(argument []byte) string {
	switch string(argument) {
	case "", keyLabels, keyPositions, keyTotal, keyCheckpoint, keyLegacy, keyDimension:
	default:
		if m.found.onlyCount {
			return "other"
		}
	}
	return string(argument)
}

func (m *machine) push(v value) bool {
	m.stack = append(m.stack, v)
	return true
}

// set items, as keys and values in turn, in the dictionary at a place of the stack.
func (m *machine) set(place int, items []value) bool {
	dictionary := m.stack[place]
	if dictionary.kind != kindDictionary || len(items)%2 != 0 {
		return false
	}
	for item := range slices.Chunk(items, 2) {
		if !m.found.set(dictionary.text, item[0], item[1]) {
			return false
		}
	}
	m.stack = m.stack[:place+1]
	return true
}

// set an item of a dictionary, and say whether it has the types that Chroma writes.
func (x *ids) set(dictionary string, key, v value) bool {
	if x.labels == nil && (dictionary == keyLabels || dictionary == "" && key.text == keyLabels && v.kind == kindDictionary) {
		x.labels = map[string]uint32{}
	}
	switch dictionary {
	case keyLabels:
		x.items++
		if !x.onlyCount {
			x.labels[key.text] = uint32(v.number) //nolint:gosec // The next statement refuses larger numbers.
			x.pairs += hashOfPair(key.text, v.number)
		}
		return key.kind == kindText && v.kind == kindNumber && v.number < maxElements
	case keyIDs:
		x.pairs -= hashOfPair(v.text, key.number)
	case keyPositions:
		x.position = max(x.position, v.number)
	case "":
		return x.setOuter(key.text, v)
	}
	return true
}

// setOuter is set for the outer dictionary.
func (x *ids) setOuter(key string, v value) bool {
	switch key {
	case keyCheckpoint:
		x.checkpoint = v.number
	case keyLegacy:
		x.legacy = v.number
	case keyDimension:
		x.dimension = v.number
	case keyTotal:
		x.total = v.number
		return v.kind == kindNumber
	}
	return true
}

func hashOfPair(id string, label uint64) uint64 {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(id)) // A hash does not fail.
	return hash.Sum64() * (2*label + 1)
}

// result at the end of a pickle.
func (m *machine) result(rest io.ByteReader) (ids, error) {
	// The server refuses a pickle with bytes after its end.
	if _, err := rest.ReadByte(); !errors.Is(err, io.EOF) {
		return ids{}, cmp.Or(err, errPickle)
	}
	if m.unknown || m.found.labels == nil || len(m.stack) != 1 {
		return ids{}, ErrUnknown
	}
	return m.found, nil
}
