package hnsw

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
)

// Vectors of the records in an index, as they were written. The zero value has none.
type Vectors struct {
	index *Index
	// cosine indexes have normalized vectors, and their lengths in length.bin.
	cosine bool
}

// Vectors can be read between Verify and Close.
func (x *Index) Vectors(cosine bool) Vectors { return Vectors{index: x, cosine: cosine} }

// An Element of an index has the vector of a record. The zero value is no element.
type Element uint32

// Find the element of a record, if it is whole and not deleted.
func (v Vectors) Find(id string) Element {
	if v.index == nil {
		return 0
	}
	return v.OfLabel(v.index.Labels[id])
}

// OfLabel is Find for a known label.
func (v Vectors) OfLabel(label uint32) Element {
	if position, exists := v.index.positions[label]; exists {
		return Element(position + 1)
	}
	return 0
}

// stored returns the values of an element as the index has them, and their factor. The factor is 0 if length.bin lacks it.
func (v Vectors) stored(element Element) (values []byte, factor float32) {
	if element == 0 {
		return nil, 0
	}
	x, position := v.index, element-1
	values = x.elements[uint64(position)*x.header.ElementSize:][x.header.VectorOffset:x.header.LabelOffset]
	switch {
	case !v.cosine:
		return values, 1
	case 4*int(position)+4 > len(x.lengths):
		return values, 0
	}
	return values, float(x.lengths, int(position))
}

// Has says whether the index has the vector of an element. Without its length, searches still find the element.
func (v Vectors) Has(element Element) bool {
	values, factor := v.stored(element)
	// The first length.bin of an index has whatever the server's memory had. A negative length would reverse the vector.
	if values == nil || factor < 0 {
		return false
	}
	// The length 0 is right for a vector that is too short. The server has then failed to normalize it.
	if factor != 0 || math.Abs(squareOf(values)-1) > 1e-3 {
		return true
	}
	// The exception is the length 1e-30, which clients hit only with a single value. A power failure leaves zeros until the end of a page.
	start := min(4*int(element-1), len(v.index.lengths))
	page := v.index.lengths[start:min(start/pageSize*pageSize+pageSize, len(v.index.lengths))]
	return !zeros(page) && len(slices.DeleteFunc(Decode(values), func(value float32) bool { return value == 0 })) == 1
}

// HasShort says whether an element is this vector, whose length is 0 for the server. The server adds 1e-30 to the length before it divides.
// So a vector of just that length looks like one whose length is lost, and only the log can tell them apart.
func (v Vectors) HasShort(element Element, vector []byte) bool {
	values, factor := v.stored(element)
	if values == nil || factor != 0 || len(values) != len(vector) {
		return false
	}
	for i := range len(values) / 4 {
		if !(math.Abs(float64(float(values, i))-1e30*float64(float(vector, i))) <= 1e-5) {
			return false
		}
	}
	return true
}

// Read a vector that the index Has, in the encoding of the log.
func (v Vectors) Read(element Element) []byte {
	values, factor := v.stored(element)
	if !v.cosine {
		return bytes.Clone(values)
	}
	if factor == 0 { // The server has divided by this number. With 0, the vector would lose the direction by which searches find it.
		factor = 1e-30
	}
	vector := Decode(values)
	for i := range vector {
		vector[i] *= factor
	}
	return Encode(vector)
}

// Equal says whether the index has this vector, in the encoding of the log, for an element.
func (v Vectors) Equal(element Element, vector []byte) bool {
	values, factor := v.stored(element)
	if !v.cosine || len(values) != len(vector) {
		return bytes.Equal(values, vector)
	}
	// Normalization rounds the values.
	tolerance := 1e-5 * factor
	for i := 0; i+4 <= len(values); i += 4 {
		difference := float(values[i:], 0)*factor - float(vector[i:], 0)
		if !(difference <= tolerance && -difference <= tolerance) || tolerance > math.MaxFloat32 {
			return !normalizable(vector)
		}
	}
	return true
}

// normalizable says whether the server can compute the length of a vector with 32 bits. Otherwise a healthy index has other values.
func normalizable(vector []byte) bool {
	square := squareOf(vector)
	return square == 0 || square > 1e-30 && square < 1e38
}

func squareOf(vector []byte) (sum float64) {
	for i := range len(vector) / 4 {
		sum += float64(float(vector, i)) * float64(float(vector, i))
	}
	return sum
}

func float(text []byte, i int) float32 {
	return math.Float32frombits(binary.LittleEndian.Uint32(text[4*i:]))
}

// Decode a vector of 32-bit floats.
func Decode(text []byte) []float32 {
	vector := make([]float32, len(text)/4)
	for i := range vector {
		vector[i] = float(text, i)
	}
	return vector
}

// Encode a vector as 32-bit floats.
func Encode(vector []float32) []byte { return encode(make([]byte, 0, 4*len(vector)), vector) }

func encode(text []byte, vector []float32) []byte {
	for _, value := range vector {
		text = binary.LittleEndian.AppendUint32(text, math.Float32bits(value))
	}
	return text
}
