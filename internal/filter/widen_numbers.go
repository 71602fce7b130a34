package filter

import (
	"math"
	"slices"
	"strconv"
)

// Distributed Chroma judges a record in one of two ways, and a widened condition must find it in both:
//
//   - Its index has the lowest 32 bits of each integer, without a sign, and each float rounded to 32 bits. An operand is cut in the same way,
//     and finds only numbers of its own type.
//   - Until a record is indexed, its numbers are exact. But they are ordered by their type first: booleans, integers, floats, strings.

const (
	// wrap is the distance between integers that the index confuses.
	wrap = 1 << 32
	// In the index, both operands stand for the lowest negative integer of 32 bits. Before that, one is below almost all integers, and one above.
	belowNegatives, aboveIntegers = math.MinInt64 + wrap/2, math.MaxInt64 - wrap/2 + 1
	// largestFloat is a little less than the true one, which Chroma's parser could round to infinity.
	largestFloat = 1.797693134862e308
)

// numbersEqual asks for each operand in both types.
func (w *widening) numbersEqual(c *Condition) string {
	own, twins := slices.Clone(c.numbers), []string(nil)
	_, ofFloats := c.Operands[0].(float64)
	for _, operand := range c.Operands {
		twin, _ := converted(operand)
		if order, _ := Compare(operand, twin); order == 0 {
			twins = append(twins, twinText(twin, List))
		}
	}
	if c.equals[int64(0)] && ofFloats { // The two zeros differ until they are indexed.
		own = append(own, "0.0", "-0.0")
	} else if c.equals[int64(0)] {
		twins = append(twins, "-0.0")
	}
	if slices.Contains(w.keysWithOneIndex, c.Key) {
		twins = nil
	}
	return anyOf(In(c.Key, own), In(c.Key, twins))
}

// A span has the numbers between two ends. An open end is the last integer, and an infinite float.
type span struct {
	key             string
	least, most     int64
	lowest, highest float64
}

// numbersWithin returns the filter for all numbers that satisfy some comparisons of one key.
func (w *widening) numbersWithin(ends []*Condition) string {
	s := span{key: ends[0].Key, least: math.MinInt64, most: math.MaxInt64, lowest: math.Inf(-1), highest: math.Inf(1)}
	for _, c := range ends {
		s = s.within(c)
	}
	// Most keys have the type of the operand. An index of the other type is empty then, so a second end costs nothing in it. That end
	// keeps out the records of the first type that are not indexed yet.
	_, ofFloats := ends[0].Operands[0].(float64)
	integers, isAll := s.integers(ofFloats)
	floats := s.floats(!ofFloats)
	w.isLoose = w.isLoose || isAll && !ofFloats
	switch {
	case !slices.Contains(w.keysWithOneIndex, s.key):
		return anyOf(integers, floats)
	case ofFloats:
		return floats
	}
	return integers
}

// within returns the part of a span that satisfies a comparison, and a little more for floats.
func (s span) within(c *Condition) span {
	integer, isInteger := c.Operands[0].(int64)
	float, _ := c.Operands[0].(float64)
	if isInteger {
		float = float64(integer)
	} else {
		integer = truncated(float)
	}
	// The margin covers the errors of that conversion and of Chroma's parser, and the other zero.
	margin, excludes := math.Abs(float)*1e-15+1e-300, c.accepts(integer) == No
	if c.Operator == Greater || c.Operator == AtLeast {
		if excludes && integer < math.MaxInt64 {
			integer++
		}
		s.least, s.lowest = max(s.least, integer), max(s.lowest, float-margin)
		return s
	}
	if excludes && integer > math.MinInt64 {
		integer--
	}
	s.most, s.highest = min(s.most, integer), min(s.highest, float+margin)
	return s
}

// integers returns the filter for them, and says whether it finds each integer.
func (s span) integers(needsBothEnds bool) (_ string, isAll bool) {
	atLeast := func(least int64) string { return comparison(s.key, "$gte", strconv.FormatInt(least, 10)) }
	atMost := func(most int64) string { return comparison(s.key, "$lte", strconv.FormatInt(most, 10)) }
	between := func(least, most int64) string { return AllOf(atLeast(least), atMost(most)) }
	from := func(least int64) string {
		if needsBothEnds {
			return between(least, math.MaxInt64)
		}
		return atLeast(least)
	}
	isSmall := func(end int64) bool { return end >= -wrap/2 && end < wrap }
	switch lastWrap := s.most &^ (wrap - 1); {
	case s.least > s.most:
		return Nothing, false
	case lastWrap <= s.least:
		return between(s.least, s.most), false
	case uint64(s.most-s.least) < wrap: //nolint:gosec // The difference is positive, also if it overflows.
		return anyOf(between(s.least, lastWrap-1), between(lastWrap, s.most)), false
	// With one small end, the index must show where an integer lies. So these cases can miss an integer beyond 32 bits.
	case s.most == math.MaxInt64 && s.least >= 0 && isSmall(s.least):
		return from(s.least), false
	case s.least == math.MinInt64 && s.most >= 0 && isSmall(s.most):
		return anyOf(atMost(s.most), from(aboveIntegers)), false
	case s.least == math.MinInt64 && isSmall(s.most):
		return between(belowNegatives, s.most), false
	}
	return atMost(math.MaxInt64), true
}

// floats returns the filter for them. It includes both ends, because the index can round a float to its end.
func (s span) floats(needsBothEnds bool) string {
	end := func(operator string, value float64) string {
		return comparison(s.key, operator, strconv.FormatFloat(max(-largestFloat, min(value, largestFloat)), 'e', -1, 64))
	}
	switch {
	case s.lowest > s.highest:
		return Nothing
	case s.highest > largestFloat:
		return end("$gte", s.lowest)
	case math.IsInf(s.lowest, -1) && !needsBothEnds:
		return end("$lte", s.highest)
	}
	return AllOf(end("$gte", s.lowest), end("$lte", s.highest))
}
