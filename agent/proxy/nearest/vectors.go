package nearest

import (
	"math"
	"strconv"
)

// EachVector reads a list of vectors from valid JSON, and says whether each has the dimension and only finite numbers.
// It gives visit the same slice each time. A general decoder would take longer than Chroma's own search.
func EachVector(text string, dimension int, visit func(vector []float32, text string)) (valid bool) {
	vector := make([]float32, dimension)
	at, valid := after(text, 0, '[')
	if _, isEmpty := after(text, at, ']'); !valid || isEmpty {
		return valid
	}
	for isNext := true; isNext; at, isNext = after(text, at, ',') {
		start, opening := at, byte('[')
		for i := range vector {
			if at, valid = after(text, at, opening); !valid {
				return false
			}
			if vector[i], at, valid = number(text, at); !valid {
				return false
			}
			opening = ','
		}
		if at, valid = after(text, at, ']'); !valid {
			return false
		}
		visit(vector, text[start:at])
	}
	_, valid = after(text, at, ']')
	return valid
}

// after returns the position after a character and the spaces around it, if that character is next.
func after(text string, at int, character byte) (next int, found bool) {
	next = afterSpaces(text, at)
	if next == len(text) || text[next] != character {
		return at, false
	}
	return afterSpaces(text, next+1), true
}

func afterSpaces(text string, at int) int {
	for at < len(text) && text[at] <= ' ' {
		at++
	}
	return at
}

// mostDigits and their power of ten are exact in a float64.
const mostDigits = 15

// number reads a number at a position. Like Chroma, it rounds to a float64 first.
func number(text string, start int) (_ float32, end int, valid bool) {
	end, sign := start, 1.0
	if end < len(text) && text[end] == '-' {
		end, sign = end+1, -1
	}
	first, value, decimals := end, uint64(0), 0
	for ; end < len(text) && text[end]-'0' <= 9; end++ {
		value = 10*value + uint64(text[end]-'0')
	}
	digits := end - first
	if end < len(text) && text[end] == '.' {
		point := end + 1
		for end = point; end < len(text) && text[end]-'0' <= 9; end++ {
			value = 10*value + uint64(text[end]-'0')
		}
		decimals = end - point
	}
	if digits+decimals > mostDigits || end < len(text) && text[end]|' ' == 'e' {
		return longNumber(text, start, end)
	}
	return float32(sign * float64(value) / math.Pow10(decimals)), end, digits > 0
}

// longNumber has many digits, or an exponent that begins at a position.
func longNumber(text string, start, end int) (_ float32, _ int, valid bool) {
	for end < len(text) && text[end] > ' ' && text[end] != ',' && text[end] != ']' {
		end++
	}
	value, err := strconv.ParseFloat(text[start:end], 64)
	return float32(value), end, err == nil && isFinite(float32(value))
}

func isFinite(value float32) bool { return value-value == 0 } // The difference is NaN for NaN and infinity.
