package filter

import (
	"encoding/json/jsontext"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Distributed Chroma cannot tell a list from a single value, and keeps only 32 bits of a number. So it gets a wider filter,
// and the agent tests the records that it returns. docs/development/distributed.md has the design.

// KeyID stands for the ID of a record in a filter of distributed Chroma.
const KeyID = "#id"

// The filters that all records match, and that none does.
const (
	everything = `{"$and":[]}`
	Nothing    = `{"$or":[]}`
)

// A Widened filter has the same matches as the original one, if they are the records that match both Where and Rest.
type Widened struct {
	// Where is the field where for distributed Chroma. It also has the conditions on documents.
	Where string
	// Rest is what a returned record must be tested for. It has no conditions if Chroma's answer is right.
	Rest Filter
	// Loose says that Where is likely to return records that do not match.
	Loose bool
}

// Widen a filter for distributed Chroma. A number is looked up among both integers and floats, unless the schema of its key has only one of these indexes.
func (f Filter) Widen(keysWithOneIndex []string) Widened {
	w := widening{keysWithOneIndex: keysWithOneIndex}
	where := w.filter(f)
	return Widened{Where: where, Rest: f.rest(), Loose: w.isLoose}
}

type widening struct {
	keysWithOneIndex []string
	isLoose          bool
}

func (w *widening) filter(f Filter) string {
	if f.Condition != nil {
		return w.condition(f.Condition)
	}
	var parts []string
	var ranges [][]*Condition
	for _, part := range f.Parts {
		c := part.Condition
		if f.Any || c == nil || !c.isRange() {
			parts = append(parts, w.filter(part))
		} else if at := slices.IndexFunc(ranges, func(other []*Condition) bool { return other[0].Key == c.Key }); at >= 0 {
			ranges[at] = append(ranges[at], c)
		} else {
			ranges = append(ranges, []*Condition{c})
		}
	}
	// Only both ends together say where the 32 bits of a large integer lie.
	for _, ends := range ranges {
		parts = append(parts, w.numbersWithin(ends))
	}
	if f.Any {
		return anyOf(parts...)
	}
	return AllOf(parts...)
}

func (c *Condition) isRange() bool { return c.Place == Metadata && c.Operator != Equal }

func (w *widening) condition(c *Condition) string {
	switch {
	case c.isExact():
		return c.exactText(c.Negated)
	// Chroma would leave out each record that it finds for the positive condition, also a wrong one.
	case c.Negated, c.Place == Document:
		w.isLoose = true
		return everything
	case c.isRange():
		return w.numbersWithin([]*Condition{c})
	case c.numbers != nil:
		return w.numbersEqual(c)
	}
	return comparison(c.Key, "$in", operandList(c.Operands))
}

// isExact says whether Chroma answers the exactText of a condition rightly. Its index of documents lacks the character NUL,
// and it takes a pattern that needs no character for one that all records match.
func (c *Condition) isExact() bool {
	text, isText := c.Operands[0].(string)
	switch {
	case c.Place != Document:
		return c.Field == Field{Key: KeyID} && isText
	case c.Operator == Pattern:
		return !mayMatchNothing(text)
	}
	return text != "" && !strings.Contains(text, "\x00")
}

// exactText uses a pattern for a short text, because the index of documents has only pieces of three characters.
func (c *Condition) exactText(negated bool) string {
	if c.Place != Document {
		return comparison(KeyID, map[bool]string{false: "$in", true: "$nin"}[negated], operandList(c.Operands))
	}
	text, _ := c.Operands[0].(string) // The parser has checked the type.
	operator := "regex"
	if c.Operator == Substring && utf8.RuneCountInString(text) < 3 {
		text = regexp.QuoteMeta(text)
	} else if c.Operator == Substring {
		operator = "contains"
	}
	if negated {
		operator = "not_" + operator
	}
	return comparison("#document", "$"+operator, quoted(text))
}

// rest leaves out the parts that all returned records match.
func (f Filter) rest() (rest Filter) {
	switch {
	case !slices.ContainsFunc(f.Conditions(), func(c *Condition) bool { return !c.isExact() }):
		return Filter{}
	case f.Any || f.Condition != nil:
		return f.delegatingPatterns()
	}
	for _, part := range f.Parts {
		rest.Parts = append(rest.Parts, part.rest())
	}
	return rest
}

// delegatingPatterns lets the server judge each pattern that it answers rightly, because only it knows all of their syntax.
func (f Filter) delegatingPatterns() Filter {
	if c := f.Condition; c != nil && c.Operator == Pattern && c.isExact() {
		return Filter{Condition: &Condition{
			Place: Answered, Key: c.exactText(false), Operands: []Value{true}, equals: map[Value]bool{true: true}, Negated: c.Negated,
		}}
	}
	f.Parts = slices.Clone(f.Parts)
	for i, part := range f.Parts {
		f.Parts[i] = part.delegatingPatterns()
	}
	return f
}

// AllOf joins filters, which are JSON.
func AllOf(filters ...string) string { return joinedWith("$and", everything, Nothing, filters) }

func anyOf(filters ...string) string { return joinedWith("$or", Nothing, everything, filters) }

// joinedWith leaves out the neutral filters. Chroma computes each part, also after one that decides the result.
func joinedWith(operator, neutral, deciding string, filters []string) string {
	filters = slices.DeleteFunc(slices.Clone(filters), func(one string) bool { return one == neutral })
	switch {
	case slices.Contains(filters, deciding):
		return deciding
	case len(filters) == 1:
		return filters[0]
	}
	return `{"` + operator + `":[` + strings.Join(filters, ",") + `]}`
}

// In returns the filter for a key with one of some values, which are JSON.
func In(key string, values []string) string {
	if len(values) == 0 {
		return Nothing
	}
	return comparison(key, "$in", "["+strings.Join(values, ",")+"]")
}

func comparison(key, operator, operand string) string {
	return `{` + quoted(key) + `:{"` + operator + `":` + operand + `}}`
}

func quoted(text string) string {
	out, _ := jsontext.AppendQuote(nil, text) // The parser has checked its encoding.
	return string(out)
}

// operandList is for strings and booleans.
func operandList(operands []Value) string {
	texts := make([]string, len(operands))
	for i, operand := range operands {
		switch value := operand.(type) {
		case string:
			texts[i] = quoted(value)
		case bool:
			texts[i] = strconv.FormatBool(value)
		}
	}
	return "[" + strings.Join(texts, ",") + "]"
}
