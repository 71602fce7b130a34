package valdclient

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// A message is an encoded protocol buffer. Its methods append one field.
type message []byte

func (m message) bytes(number protowire.Number, value []byte) message {
	return protowire.AppendBytes(protowire.AppendTag(m, number, protowire.BytesType), value)
}

func (m message) integer(number protowire.Number, value int64) message {
	return protowire.AppendVarint(protowire.AppendTag(m, number, protowire.VarintType), uint64(value)) //nolint:gosec // Two's complement.
}

func (m message) float(number protowire.Number, value float32) message {
	return protowire.AppendFixed32(protowire.AppendTag(m, number, protowire.Fixed32Type), math.Float32bits(value))
}

func (m message) floats(number protowire.Number, values []float32) message {
	packed := make([]byte, 0, floatSize*len(values))
	for _, value := range values {
		packed = protowire.AppendFixed32(packed, math.Float32bits(value))
	}
	return m.bytes(number, packed)
}

const floatSize = 4

// fields are the values of a message by their numbers, without tags and lengths.
type fields map[protowire.Number][][]byte

func (m message) fields() (fields, error) {
	out := fields{}
	for len(m) > 0 {
		number, kind, length := protowire.ConsumeField(m)
		if length < 0 {
			return nil, fmt.Errorf("cannot decode the answer: %w", protowire.ParseError(length))
		}
		_, _, tag := protowire.ConsumeTag(m)
		value := m[tag:length]
		if kind == protowire.BytesType {
			value, _ = protowire.ConsumeBytes(value)
		}
		out[number], m = append(out[number], value), m[length:]
	}
	return out, nil
}

// last returns the value that counts for a field that is not repeated.
func (f fields) last(number protowire.Number) message {
	if all := f[number]; len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

func (f fields) integer(number protowire.Number) int64 {
	value, _ := protowire.ConsumeVarint(f.last(number))
	return int64(value) //nolint:gosec // Two's complement.
}

func (f fields) float(number protowire.Number) float32 {
	bits, _ := protowire.ConsumeFixed32(f.last(number))
	return math.Float32frombits(bits)
}

// floats accepts packed and single values.
func (f fields) floats(number protowire.Number) (out []float32, err error) {
	for _, packed := range f[number] {
		if len(packed)%floatSize != 0 {
			return nil, errors.New("cannot decode the answer: a vector ends within a number")
		}
		out = slices.Grow(out, len(packed)/floatSize)
		for ; len(packed) > 0; packed = packed[floatSize:] {
			out = append(out, math.Float32frombits(binary.LittleEndian.Uint32(packed)))
		}
	}
	return out, nil
}

// codec lets gRPC carry messages that are already encoded.
type codec struct{}

func (codec) Name() string { return "proto" }

func (codec) Marshal(value any) ([]byte, error) {
	encoded, ok := value.(message)
	if !ok {
		return nil, fmt.Errorf("cannot send a %T", value)
	}
	return encoded, nil
}

func (codec) Unmarshal(data []byte, into any) error {
	encoded, ok := into.(*message)
	if !ok {
		return fmt.Errorf("cannot receive a %T", into)
	}
	*encoded = append(message(nil), data...)
	return nil
}
