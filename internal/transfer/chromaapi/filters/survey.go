// Package filters finds the metadata keys whose filters give other answers in distributed Chroma than on a single node.
//
// A single node compares numbers of 64 bits, and integers with floats. Distributed Chroma has one index for each type,
// with unsigned integers and floats of 32 bits. It indexes each element of a list like a single value. Until it has
// indexed a record, it orders the values by their type first: booleans, integers, floats, strings.
package filters

import (
	"bytes"
	"math"
	"strconv"
	"strings"
	"sync"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A Survey of the records of one collection. It keeps a few numbers for each key, and no text. The zero value is
// ready, and several goroutines can use it. Neither the order of the records nor a repeated one changes the result.
type Survey struct {
	mutex     sync.Mutex
	keys      map[string]*values
	documents bool
	// nul says that a document has this character, at which SQLite ends its search.
	nul bool
}

// The values of one key.
type values struct {
	single, listed           numbers
	strings, booleans, lists bool
}

type numbers struct {
	integers span[int64]
	floats   span[float64]
	// rounded floats are those with a twin.
	rounded      span[float64]
	negativeZero bool
}

// A span has the extremes of some numbers. Both are 0 until it has seen one.
type span[T int64 | float64] struct {
	seen        bool
	least, most T
}

func (s *span[T]) add(number T) {
	if !s.seen {
		*s = span[T]{seen: true, least: number, most: number}
	}
	s.least, s.most = min(s.least, number), max(s.most, number)
}

// Add a record, as a server has returned it.
func (s *Survey) Add(record transfer.Record) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if text := record.Document; text != nil && *text != "" {
		s.documents, s.nul = true, s.nul || strings.Contains(*text, "\x00")
	}
	if s.keys == nil {
		s.keys = map[string]*values{}
	}
	for key, value := range record.Metadata {
		if s.keys[key] == nil {
			s.keys[key] = &values{}
		}
		s.keys[key].add(value)
	}
}

func (v *values) add(value []byte) {
	if len(value) == 0 {
		return
	}
	switch value[0] {
	case '{', 'n': // No filter reads a sparse vector or null.
	case '"':
		v.strings = true
	case 't', 'f':
		v.booleans = true
	case '[':
		v.lists = true
		if bytes.ContainsAny(value, `"tf`) { // All elements have the same type.
			return
		}
		for element := range bytes.SplitSeq(bytes.Trim(value, "[]"), []byte(",")) {
			v.listed.add(bytes.TrimSpace(element))
		}
	default:
		v.single.add(value)
	}
}

func (n *numbers) add(text []byte) {
	if !bytes.ContainsAny(text, ".eE") {
		if integer, err := strconv.ParseInt(string(text), 10, 64); err == nil {
			n.integers.add(integer)
			return
		}
	}
	float, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return
	}
	n.floats.add(float)
	n.negativeZero = n.negativeZero || float == 0 && math.Signbit(float)
	if twin(float) != float {
		n.rounded.add(float)
	}
}

// twin is the shortest decimal that has the same 32 bits as a float. A price like 19.99 is its own twin. Of two floats
// that the index confuses, at least one is not, so the survey need not remember the values.
func twin(float float64) float64 {
	const infinite = 1e39
	short, _ := strconv.ParseFloat(strconv.FormatFloat(float64(float32(float)), 'e', -1, 32), 64) // It is a float.
	return max(-infinite, min(short, infinite))
}
