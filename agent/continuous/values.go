package continuous

import (
	"encoding/binary"
	"math"
)

// The types of SQLite.
const (
	typeNull    = 'n'
	typeInteger = 'i'
	typeReal    = 'r'
	typeText    = 't'
	typeBlob    = 'b'
)

// appendValues of SQLite with their types. JSON would change texts that are no UTF-8, and the last digits of numbers.
func appendValues(to []byte, values ...any) []byte {
	for _, value := range values {
		switch value := value.(type) {
		case int64:
			to = binary.AppendVarint(append(to, typeInteger), value)
		case float64:
			to = binary.BigEndian.AppendUint64(append(to, typeReal), math.Float64bits(value))
		case string:
			to = append(binary.AppendVarint(append(to, typeText), int64(len(value))), value...)
		case []byte:
			to = append(binary.AppendVarint(append(to, typeBlob), int64(len(value))), value...)
		default:
			to = append(to, typeNull)
		}
	}
	return to
}

func parseValues(text []byte) (values []any, err error) {
	for len(text) > 0 {
		of, rest := text[0], text[1:]
		number, length := binary.Varint(rest)
		fits := length > 0 && number >= 0 && number <= int64(len(rest)-length)
		switch {
		case of == typeNull:
			values, text = append(values, nil), rest
		case of == typeInteger && length > 0:
			values, text = append(values, number), rest[length:]
		case of == typeReal && len(rest) >= 8:
			values, text = append(values, math.Float64frombits(binary.BigEndian.Uint64(rest))), rest[8:]
		case of == typeText && fits:
			values, text = append(values, string(rest[length:][:number])), rest[length:][number:]
		case of == typeBlob && fits:
			values, text = append(values, rest[length:][:number]), rest[length:][number:]
		default:
			return nil, errDamaged
		}
	}
	return values, nil
}
