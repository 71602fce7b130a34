package transfer

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"slices"
)

// A Record of a collection. Vald has only the ID, the vector and the timestamp.
type Record struct {
	ID     string
	Vector []float32
	// Document and URI are nil if the record has none, which differs from an empty text.
	Document, URI *string
	Metadata      Metadata
	// Timestamp is Vald's, in nanoseconds since 1970. No comparison reads it.
	Timestamp int64
}

// Identical says whether two records have the same bits and texts.
func Identical(a, b Record) bool {
	return SameTexts(a, b) &&
		slices.EqualFunc(a.Vector, b.Vector, func(x, y float32) bool { return math.Float32bits(x) == math.Float32bits(y) }) &&
		maps.EqualFunc(a.Metadata, b.Metadata, func(x, y json.RawMessage) bool { return bytes.Equal(x, y) })
}

// SameTexts says whether two records have the same document and URI.
func SameTexts(a, b Record) bool {
	same := func(x, y *string) bool { return x == y || x != nil && y != nil && *x == *y }
	return same(a.Document, b.Document) && same(a.URI, b.URI)
}

// ErrTooLarge says that a call had too many records or bytes.
var ErrTooLarge = errors.New("too large")

// ErrGone says that a collection was deleted after it was listed.
var ErrGone = errors.New("the collection was deleted")

// A RecordError says that a system works, but fails for at least one record of a call. Any other error ends the work on
// the collection.
type RecordError struct{ Cause error }

func (e RecordError) Error() string { return e.Cause.Error() }
func (e RecordError) Unwrap() error { return e.Cause }

// VectorBytes returns the components as floats of 32 bits, the lowest byte first.
func VectorBytes(vector []float32) []byte {
	out := make([]byte, 0, 4*len(vector))
	for _, component := range vector {
		out = binary.LittleEndian.AppendUint32(out, math.Float32bits(component))
	}
	return out
}

// VectorOf is the inverse of VectorBytes.
func VectorOf(encoded []byte) []float32 {
	out := make([]float32, len(encoded)/4)
	for i := range out {
		out[i] = math.Float32frombits(binary.LittleEndian.Uint32(encoded[4*i:]))
	}
	return out
}
