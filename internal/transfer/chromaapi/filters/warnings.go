package filters

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Warnings say how distributed Chroma differs, so they fit a copy in both directions. Each key whose values cause a
// difference has its own warning. The other keys differ only for some filters, and share a warning for each type.
func (s *Survey) Warnings() (warnings []string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var integers, floats, lists []string
	for _, key := range slices.Sorted(maps.Keys(s.keys)) {
		v := s.keys[key]
		switch found := v.warning(key); {
		case found != "":
			warnings = append(warnings, found)
		case v.single.integers.seen:
			integers = append(integers, key)
		case v.lists:
			lists = append(lists, key)
		}
		if v.single.floats.seen && !v.single.integers.seen { // No remedy for the values lets an integer find a float.
			floats = append(floats, key)
		}
	}
	if len(integers) > 0 {
		warnings = append(warnings, fmt.Sprintf("Filter %s only with integers from 0 to 4294967295. %s", quoted(integers),
			example(integers[0], "$gt", -1, misses, s.keys[integers[0]].single.integers.least)))
	}
	if len(floats) > 0 {
		warnings = append(warnings, fmt.Sprintf("Filter %s only with floats of up to 6 digits, like 3.0 instead of 3. %s",
			quoted(floats), missedFloat(floats[0], s.keys[floats[0]].single.floats.most)))
	}
	if len(lists) > 0 {
		warnings = append(warnings,
			fmt.Sprintf("Filter %s only with $contains and $not_contains. %s", quoted(lists), foundList(lists[0])))
	}
	if s.documents {
		warnings = append(warnings, "Search documents for fewer than three characters with $regex or $not_regex. "+
			`In distributed Chroma, where_document={"$contains": "AI"} misses all documents.`)
	}
	if s.nul {
		warnings = append(warnings, "A document has a NUL character. In distributed Chroma, $contains also finds "+
			"the text after it. Remove the character, or use $regex.")
	}
	return warnings
}

// Affected returns only the warnings about keys whose values cause a difference.
func (s *Survey) Affected() (warnings []string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, key := range slices.Sorted(maps.Keys(s.keys)) {
		if found := s.keys[key].warning(key); found != "" {
			warnings = append(warnings, found)
		}
	}
	return warnings
}

func (v *values) warning(key string) string {
	found := slices.Concat(v.ofIntegers(key), v.ofFloats(key), v.ofTypes(key))
	if len(found) == 0 {
		return ""
	}
	return fmt.Sprintf("The key %q has %s", key, strings.Join(found, " It also has "))
}

func (v *values) ofIntegers(key string) (found []string) {
	tooLarge := func(operator string, integer int64) string {
		return "integers beyond 32 bits. " + example(key, operator, integer&math.MaxUint32, alsoFinds, integer) +
			" Store them as strings, or in a larger unit, like seconds."
	}
	single, listed := v.single.integers, v.listed.integers
	if single.least < 0 {
		found = append(found, "negative integers. "+example(key, "$gte", 0, alsoFinds, single.least)+
			" Add an offset, so that no value and no filter is negative.")
	}
	switch {
	case single.most > math.MaxUint32:
		found = append(found, tooLarge("$eq", single.most))
	case listed.most > math.MaxUint32:
		found = append(found, tooLarge("$contains", listed.most))
	case listed.least < math.MinInt32, listed.most-listed.least > math.MaxUint32: // $contains needs no order.
		found = append(found, tooLarge("$contains", listed.least))
	}
	return found
}

func (v *values) ofFloats(key string) (found []string) {
	rounded, operator := v.single.rounded, "$eq"
	if !rounded.seen {
		rounded, operator = v.listed.rounded, "$contains"
	}
	if rounded.seen {
		found = append(found, "floats that need more than 32 bits. "+
			example(key, operator, decimal(twin(rounded.most)), alsoFinds, decimal(rounded.most))+
			" Round them to 6 digits, or store them as strings or as integers from 0 to 4294967295.")
	}
	if v.single.negativeZero || v.listed.negativeZero {
		if operator = "$contains"; v.single.negativeZero {
			operator = "$eq"
		}
		found = append(found, "a negative zero. "+example(key, operator, "0.0", misses, "-0.0"+untilIndexed)+" Store 0.0.")
	}
	return found
}

func (v *values) ofTypes(key string) (found []string) {
	const separate = " Use one key for each type."
	integers, floats := v.single.integers, v.single.floats
	if integers.seen && floats.seen {
		found = append(found, "both integers and floats. "+missedFloat(key, floats.most)+
			" Use one type in all values and filters, like 3.0 instead of 3.")
	}
	numeric := integers.seen || floats.seen
	switch {
	case numeric && v.strings:
		found = append(found, "numbers and strings. "+example(key, "$gt", 0, alsoFinds, "a string"+untilIndexed)+separate)
	case numeric && v.booleans:
		found = append(found, "numbers and booleans. "+example(key, "$lt", 0, alsoFinds, "a boolean"+untilIndexed)+separate)
	}
	if v.lists && (numeric || v.strings || v.booleans) {
		found = append(found, "lists and single values. "+foundList(key)+separate)
	}
	return found
}

// An effect is how the answer of distributed Chroma differs.
type effect string

const (
	misses    effect = "misses"
	alsoFinds effect = "also finds"
)

const untilIndexed = " until the record is indexed"

func example(key, operator string, operand any, does effect, value any) string {
	return fmt.Sprintf("In distributed Chroma, where={%q: {%q: %v}} %s %v.", key, operator, operand, does, value)
}

func missedFloat(key string, float float64) string {
	if float < 0 {
		return example(key, "$lt", 0, misses, decimal(float))
	}
	return example(key, "$gte", 0, misses, decimal(float))
}

func foundList(key string) string { return example(key, "$eq", "X", alsoFinds, "a list with X") }

// decimal writes a float so that Chroma does not take it for an integer.
func decimal(float float64) string {
	if size := math.Abs(float); size >= 1e16 || size > 0 && size < 1e-6 {
		return strconv.FormatFloat(float, 'e', -1, 64)
	}
	if float == math.Trunc(float) {
		return strconv.FormatFloat(float, 'f', 1, 64)
	}
	return strconv.FormatFloat(float, 'f', -1, 64)
}

func quoted(keys []string) string {
	all := make([]string, len(keys))
	for i, key := range keys {
		all[i] = strconv.Quote(key)
	}
	return strings.Join(all, ", ")
}
