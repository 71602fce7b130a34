package filters_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi/filters"
)

// A column has the values of one key in JSON, with spaces between them.
type column struct{ key, values string }

// columns are the edge cases. Those that end in "fixed" follow the remedy for the one before.
func columns() []column {
	return []column{
		{"integers", `0 7 2147483648 4294967295`},
		{"negative", `-3 0 9`},
		{"negative fixed", `997 1000 1009`},
		{"milliseconds", `1700000000000 1701000000000 1800000000000`},
		{"milliseconds fixed", `1700000000 1701000000 1800000000`},
		{"large", `0 4294967296`},
		{"large fixed", `"0" "4294967296"`},
		{"extremes", `-9223372036854775808 0 9223372036854775807`},
		{"floats", `-2.5 0.0 0.1 3.0 19.99 16777216.0`},
		{"negative floats", `-2.5 -0.1`},
		{"seconds", `1700000000.5 1700000001.5`},
		{"seconds fixed", `1700000000 1700000001`},
		{"digits", `0.123456789 0.123456788 0.1234581`},
		{"digits fixed", `0.123457 0.123457 0.123458`},
		{"huge", `1e50 1e60`},
		{"tiny", `0.0 1e-60`},
		{"zeros", `-0.0 0.0`},
		{"prices", `3 4.5`},
		{"prices fixed", `3.0 4.5`},
		{"years", `1999 "unknown"`},
		{"scores", `0.5 "unknown"`},
		{"flags", `1 true`},
		{"strings", `"" "a" "A" "-3" "東京" "a\u0000b" "%"`}, //nolint:gosmopolitan // Characters of three bytes.
		{"booleans", `true false`},
		{"answers", `true "true"`},
		{"tags", `["a","b"] ["b","1,4294967297,2"]`},
		{"tag or tags", `["a","b"] "a"`},
		{"list of booleans", `[true] [true,false]`},
		{"list of negative", `[-3,0] [9]`},
		{"list of both ends", `[-1] [4294967295]`},
		{"list of large", `[7] [1,4294967303]`},
		{"list of very negative", `[-1] [-4294967297]`},
		{"list of floats", `[0.1,19.99] [3.0]`},
		{"list of seconds", `[1700000000.5] [1700000001.5]`},
		{"list of zeros", `[-0.0] [0.0]`},
		{"lists of each type", `[3] [3.0,4.5] ["a"]`},
	}
}

func (c column) warnings() string {
	var survey filters.Survey
	for value := range strings.FieldsSeq(c.values) {
		survey.Add(transfer.Record{Metadata: transfer.Metadata{c.key: json.RawMessage(value)}})
	}
	return strings.Join(survey.Warnings(), " ")
}

// elements of a list, or nil.
func elements(value string) (all []json.RawMessage) {
	_ = json.Unmarshal([]byte(value), &all)
	return all
}

// ownFilters have each value of the column, with each operator for its type.
func (c column) ownFilters() (all []string) {
	add := func(operand string, operators ...string) {
		for _, operator := range operators {
			all = append(all, fmt.Sprintf("where={%q: {%q: %s}}", c.key, operator, operand))
		}
	}
	for value := range strings.FieldsSeq(c.values) {
		for _, element := range elements(value) {
			add(string(element), "$contains", "$not_contains")
		}
		if value[0] != '[' {
			add(value, "$eq", "$ne")
			add("["+value+"]", "$in", "$nin")
		}
		if !strings.ContainsAny(value, `["tf`) {
			add(value, "$lt", "$lte", "$gt", "$gte")
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// An example in a warning.
type example struct{ filter, effect, value string }

var examplePattern = regexp.MustCompile(`(where=\{.*?\}\}) (misses|also finds) (.*?)\.( |$)`)

func (c column) examples() (all []example) {
	text := c.warnings()
	if list := elements(strings.Fields(c.values)[0]); list != nil {
		text = strings.ReplaceAll(text, "X", string(list[0]))
	}
	for _, match := range examplePattern.FindAllStringSubmatch(text, -1) {
		all = append(all, example{filter: match[1], effect: match[2], value: match[3]})
	}
	return all
}

func documents() column {
	return column{values: `"AI" "OpenAI" "openai" "東京都" "100%_a" "" "one\u0000two"`} //nolint:gosmopolitan // Characters of three bytes.
}

func documentFilters() (all []string) {
	for _, text := range []string{"AI", "東京", "東京都", "Open", "0%_", "one", "two"} { //nolint:gosmopolitan // Characters of three bytes.
		for _, operator := range []string{"$contains", "$not_contains", "$regex", "$not_regex"} {
			all = append(all, fmt.Sprintf("where_document={%q: %q}", operator, text))
		}
	}
	return all
}
