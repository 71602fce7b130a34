// Package filter says which records match a filter of Chroma, with the meaning that Chroma documents.
//
// Each condition asks whether a record has a value of some kind in one field, or has none. For example, {"page": {"$ne": 3}}
// matches a record that has no page equal to 3, so also a record without a page.
//
// These answers differ on purpose from those of Chroma 1.5.9 on a single node:
//
//   - Numbers compare by arithmetic. Chroma compares a stored 4 with 4.5 as if both were 4, and finds no 4 in the list [4.0, 4.5].
//     Corrected rewrites a filter so that Chroma gives the right answer too.
//   - A document does not end at the character NUL.
package filter

import (
	"cmp"
	"slices"
	"strings"
)

// A Filter is a condition, or joins other filters. The zero value matches all records.
type Filter struct {
	// Condition is nil if the filter has Parts.
	Condition *Condition
	// Any says that one of the parts must match, instead of all.
	Any   bool
	Parts []Filter
}

// A Place of values in a record.
type Place int

// The places. A key of the metadata has either one value or a list.
const (
	Metadata Place = iota
	List
	Document
	// Answered is no part of a record. Its key is a filter, and a record has the value true there if the server says that it matches.
	Answered
)

// A Field of a record. The Document has no key.
type Field struct {
	Place Place
	Key   string
}

// A Value is a string, a bool, an int64 or a float64.
type Value = any

// An Operator compares a stored value with the operands.
type Operator int

// The operators. Only Equal can have several operands, and needs one of them.
const (
	Equal Operator = iota
	Less
	AtMost
	Greater
	AtLeast
	Substring
	Pattern
)

// A Condition matches a record that has an accepted value in a field. A negated condition matches all other records.
type Condition struct {
	Field

	Operator Operator
	Operands []Value
	Negated  bool

	// equals has the canonical operands of Equal.
	equals  map[Value]bool
	pattern pattern
	// numbers are the operands as the client has written them, if they are numbers.
	numbers []string
}

// A Truth is Unknown where only Chroma can tell, as for some regular expressions.
type Truth int8

// The truths, in an order in which "and" is the minimum, and "or" the maximum.
const (
	No Truth = iota
	Unknown
	Yes
)

func truthOf(holds bool) Truth {
	if holds {
		return Yes
	}
	return No
}

// accepts says whether a stored value satisfies the operator. Negated plays no part here.
func (c *Condition) accepts(value Value) Truth {
	text, isText := value.(string)
	switch c.Operator {
	case Equal:
		return truthOf(c.equals[canonical(value)])
	case Substring:
		part, _ := c.Operands[0].(string) // The parser has checked the type.
		return truthOf(isText && strings.Contains(text, part))
	case Pattern:
		return min(truthOf(isText), c.pattern.matches(text))
	default:
		order, isNumber := Compare(value, c.Operands[0])
		return truthOf(isNumber && c.Operator.admits(order))
	}
}

// admits says whether a stored number satisfies the operator, given its order compared with the operand.
func (o Operator) admits(order int) bool {
	if order == 0 {
		return o == Equal || o == AtMost || o == AtLeast
	}
	return order < 0 && (o == Less || o == AtMost) || order > 0 && (o == Greater || o == AtLeast)
}

// Conditions of a filter, in the order of its text.
func (f Filter) Conditions() (all []*Condition) {
	if f.Condition != nil {
		return []*Condition{f.Condition}
	}
	for _, part := range f.Parts {
		all = append(all, part.Conditions()...)
	}
	return all
}

// A Read function tells visit each value that some records have in a field. A record is its position in a list.
type Read func(field Field, records []int, visit func(record int, value Value)) error

// Evaluate a filter for a number of records. It reads one field after the other, and only for the records that are still
// undecided. The documents come last, because they are large.
func (f Filter) Evaluate(count int, read Read) ([]Truth, error) {
	var fields []Field
	ofField := map[Field][]*Condition{}
	for _, c := range f.Conditions() {
		if ofField[c.Field] == nil {
			fields = append(fields, c.Field)
		}
		ofField[c.Field] = append(ofField[c.Field], c)
	}
	slices.SortStableFunc(fields, func(a, b Field) int { return cmp.Compare(a.Place, b.Place) })
	found := map[*Condition][]Truth{}
	truths := f.decide(count, found)
	for _, field := range fields {
		var undecided []int
		for record, truth := range truths {
			if truth == Unknown {
				undecided = append(undecided, record)
			}
		}
		if undecided == nil {
			break
		}
		conditions := ofField[field]
		columns := make([][]Truth, len(conditions))
		for i, c := range conditions {
			columns[i] = make([]Truth, count)
			found[c] = columns[i]
		}
		err := read(field, undecided, func(record int, value Value) {
			for i, c := range conditions {
				columns[i][record] = max(columns[i][record], c.accepts(value))
			}
		})
		if err != nil {
			return nil, err
		}
		// A record that was not read seems to lack the field. That cannot change a truth that the other fields have decided.
		truths = f.decide(count, found)
	}
	return truths, nil
}

// decide the truths of some records, given whether each has an accepted value. A condition that was not read is Unknown.
func (f Filter) decide(count int, found map[*Condition][]Truth) []Truth {
	if c := f.Condition; c != nil {
		truths := slices.Repeat([]Truth{Unknown}, count)
		for record, has := range found[c] {
			if truths[record] = has; c.Negated {
				truths[record] = Yes - has
			}
		}
		return truths
	}
	truths := slices.Repeat([]Truth{truthOf(!f.Any)}, count)
	for _, part := range f.Parts {
		for record, truth := range part.decide(count, found) {
			if f.Any {
				truths[record] = max(truths[record], truth)
			} else {
				truths[record] = min(truths[record], truth)
			}
		}
	}
	return truths
}
