package filter

import (
	"cmp"
	"math"
	"strconv"
)

// beyondIntegers is the first float64 that no int64 reaches. Its negative is an int64.
const beyondIntegers = 1 << 63

// Compare two numbers by arithmetic. A conversion to float64 would take 2^53 + 1 for 2^53.
func Compare(a, b Value) (order int, areNumbers bool) {
	switch x := a.(type) {
	case int64:
		switch y := b.(type) {
		case int64:
			return cmp.Compare(x, y), true
		case float64:
			return compareMixed(x, y), true
		}
	case float64:
		switch y := b.(type) {
		case int64:
			return -compareMixed(y, x), true
		case float64:
			return cmp.Compare(x, y), true
		}
	}
	return 0, false
}

func compareMixed(integer int64, float float64) int {
	if float >= beyondIntegers {
		return -1
	}
	whole := truncated(float)
	return cmp.Or(cmp.Compare(integer, whole), cmp.Compare(float64(whole), float))
}

// truncated returns the int64 that Rust makes of a float: it cuts the fraction, and stops at the limits.
func truncated(float float64) int64 {
	if float >= beyondIntegers {
		return math.MaxInt64
	}
	return int64(max(float, -beyondIntegers))
}

// canonical returns the same value for 4 and 4.0, so that both are one key of a map.
func canonical(value Value) Value {
	if float, isFloat := value.(float64); isFloat && compareMixed(truncated(float), float) == 0 {
		return truncated(float)
	}
	return value
}

// A ParseFloat function reads a float as a server does, so that a filter finds the value that the same text has stored.
type ParseFloat func(text string) (float64, error)

// NearestFloat is the ParseFloat of a server that rounds only once.
func NearestFloat(text string) (float64, error) { return strconv.ParseFloat(text, 64) } //nolint:wrapcheck // The parser replaces it.
