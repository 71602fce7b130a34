package transfer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// Metadata keeps each value as JSON, in which 1.0 stays a float and a large integer keeps its digits.
type Metadata map[string]json.RawMessage

// HasSparse says whether a value is a sparse vector. No other value is an object.
func (m Metadata) HasSparse() bool { return m.hasValue('{') }

// HasList says whether a value is a list.
func (m Metadata) HasList() bool { return m.hasValue('[') }

func (m Metadata) hasValue(first byte) bool {
	for _, value := range m {
		if len(value) > 0 && value[0] == first {
			return true
		}
	}
	return false
}

// within says whether another metadata has all keys with the same values.
func (m Metadata) within(other Metadata) bool {
	for key, value := range m {
		if !sameJSON(value, other[key]) {
			return false
		}
	}
	return true
}

// renamed returns the metadata with new names for some keys. It refuses to lose a value.
func (m Metadata) renamed(names map[string]string) (Metadata, error) {
	if len(names) == 0 || len(m) == 0 {
		return m, nil
	}
	out := make(Metadata, len(m))
	for key, value := range m {
		if name, chosen := names[key]; chosen {
			key = name
		}
		if out[key] != nil {
			return m, fmt.Errorf("its metadata would have the key %q twice. Choose another name with --rename-key", key)
		}
		out[key] = value
	}
	return out, nil
}

// FloatTolerance is the share by which a float in metadata may differ. Chroma's parser of JSON rounds, and a single node
// parses each value twice.
const FloatTolerance = 0x1p-49

// SameMetadata says whether keys, types and values are the same, apart from the FloatTolerance.
func SameMetadata(a, b Metadata) bool { return len(a) == len(b) && a.within(b) }

func sameJSON(a, b json.RawMessage) bool {
	if bytes.Equal(a, b) {
		return true
	}
	decode := func(text []byte) (value any, ok bool) {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		err := decoder.Decode(&value)
		return value, err == nil
	}
	x, xOK := decode(a)
	y, yOK := decode(b)
	return xOK && yOK && sameValue(x, y)
}

func sameValue(a, b any) bool {
	switch x := a.(type) {
	case []any:
		y, ok := b.([]any)
		return ok && slices.EqualFunc(x, y, sameValue)
	case map[string]any:
		y, ok := b.(map[string]any)
		return ok && maps.EqualFunc(x, y, sameValue)
	case json.Number:
		y, ok := b.(json.Number)
		return ok && (x == y || closeFloats(x, y))
	}
	return a == b
}

func closeFloats(a, b json.Number) bool {
	isFloat := func(n json.Number) bool { return strings.ContainsAny(string(n), ".eE") }
	x, xErr := a.Float64()
	y, yErr := b.Float64()
	return isFloat(a) && isFloat(b) && xErr == nil && yErr == nil && math.Abs(x-y) <= FloatTolerance*math.Abs(x)
}
