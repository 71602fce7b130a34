package filter

import (
	"encoding/json/jsontext"
	"errors"
	"io"
	"reflect"
	"strconv"
	"strings"
)

// ErrInvalid says that Chroma 1.5 refuses a filter, or that it is unclear how Chroma reads it, as with a key that is there twice.
var ErrInvalid = errors.New("invalid filter")

// deepest is the depth of JSON that Chroma's parser reads. Each operand takes at least one of SQLite's variables, and it has no more.
const deepest, mostOperands = 128, 32_766

// Parse the fields where and where_document of a request, which are JSON. An empty text stands for a missing field.
func Parse(where, whereDocument string, parseFloat ParseFloat) (both Filter, err error) {
	for i, text := range []string{where, whereDocument} {
		if text == "" || text == "null" {
			continue
		}
		p := parser{decoder: jsontext.NewDecoder(strings.NewReader(text)), parseFloat: parseFloat, ofDocument: i == 1}
		both.Parts = append(both.Parts, p.filter())
		if _, err := p.decoder.ReadToken(); p.failed || !errors.Is(err, io.EOF) {
			return Filter{}, ErrInvalid
		}
	}
	if len(both.Parts) == 1 {
		return both.Parts[0], nil
	}
	return both, nil
}

// A parser reads nothing more once it has failed.
type parser struct {
	decoder    *jsontext.Decoder
	parseFloat ParseFloat
	ofDocument bool
	failed     bool
	// operands and patterns count those that it has read.
	operands, patterns int
	// numbers are those of the current condition.
	numbers []string
}

func (p *parser) require(holds bool) { p.failed = p.failed || !holds }

// read a token of a kind, and return its text.
func (p *parser) read(kind jsontext.Kind) string {
	if p.require(p.isNext(kind) && p.decoder.StackDepth() < deepest); p.failed {
		return ""
	}
	token, err := p.decoder.ReadToken()
	p.require(err == nil)
	return token.String()
}

func (p *parser) isNext(kind jsontext.Kind) bool { return !p.failed && p.decoder.PeekKind() == kind }

// list calls a function for each item.
func (p *parser) list(readItem func()) {
	for p.read('['); !p.failed && !p.isNext(']'); {
		readItem()
	}
	p.read(']')
}

func (p *parser) filter() (f Filter) {
	p.read('{')
	switch key := p.read('"'); {
	case key == "$and", key == "$or":
		f.Any = key == "$or"
		p.list(func() { f.Parts = append(f.Parts, p.filter()) })
	case p.ofDocument:
		f.Condition = p.ofText(key, p.read('"'))
	case strings.HasPrefix(key, "$"):
		p.failed = true
	case !p.isNext('{'):
		f.Condition = p.comparison(key, "$eq")
	default:
		p.read('{')
		f.Condition = p.comparison(key, p.read('"'))
		p.read('}')
	}
	p.read('}')
	return f
}

// ofText returns a condition on the document.
func (p *parser) ofText(operator, operand string) *Condition {
	name, negated := strings.CutPrefix(operator, "$not_")
	c := &Condition{Place: Document, Operator: Substring, Operands: []Value{operand}, Negated: negated}
	if !negated {
		name = strings.TrimPrefix(operator, "$")
	}
	if p.require(name != operator && (name == "contains" || name == "regex")); name == "regex" {
		c.Operator = Pattern
		if p.patterns++; p.patterns <= mostPatterns {
			c.pattern = newPattern(operand)
		}
	}
	return c
}

// comparison reads the operand of an operator.
func (p *parser) comparison(key, operator string) *Condition {
	c := &Condition{Key: key, Negated: operator == "$ne" || operator == "$nin" || operator == "$not_contains"}
	defer func() { c.numbers, p.numbers = p.numbers, nil }()
	switch operator {
	case "$contains", "$not_contains", "$regex", "$not_regex":
		if key == "#document" {
			return p.ofText(operator, p.read('"'))
		}
		p.require(strings.HasSuffix(operator, "contains"))
		c.Place, c.Operands = List, []Value{p.value()}
	case "$eq", "$ne":
		c.Operands = []Value{p.value()}
	case "$in", "$nin":
		c.Operands = p.set()
	default:
		c.Operator = map[string]Operator{"$lt": Less, "$lte": AtMost, "$gt": Greater, "$gte": AtLeast}[operator]
		p.require(c.Operator != Equal && p.isNext('0'))
		c.Operands = []Value{p.value()}
		return c
	}
	if p.failed {
		return c
	}
	c.equals = make(map[Value]bool, len(c.Operands))
	for _, operand := range c.Operands {
		c.equals[canonical(operand)] = true
	}
	return c
}

// set reads the operands of $in. The first one decides their type. After a float, Chroma turns integers into floats.
func (p *parser) set() (values []Value) {
	p.list(func() {
		value := p.value()
		if values == nil {
			values = []Value{value}
			return
		}
		_, ofFloats := values[0].(float64)
		if integer, isInteger := value.(int64); isInteger && ofFloats {
			value = float64(integer)
		}
		p.require(sameType(values[0], value))
		values = append(values, value)
	})
	p.require(values != nil)
	return values
}

func sameType(a, b Value) bool { return reflect.TypeOf(a) == reflect.TypeOf(b) }

func (p *parser) value() Value {
	p.operands++
	p.require(p.operands <= mostOperands)
	switch {
	case p.isNext('t'), p.isNext('f'):
		return p.read(p.decoder.PeekKind()) == "true"
	case p.isNext('0'):
		text := p.read('0')
		p.numbers = append(p.numbers, text)
		if integer, err := strconv.ParseInt(text, 10, 64); err == nil && text != "-0" {
			return integer
		}
		// Chroma refuses an integer that needs all 64 bits, and takes a larger one for a float.
		_, uintErr := strconv.ParseUint(text, 10, 64)
		float, err := p.parseFloat(text)
		p.require(err == nil && uintErr != nil)
		return float
	default:
		return p.read('"')
	}
}
