// Package filters generates records with values of each type, and filters for them.
package filters

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// The keys and values of generated records and filters, as JSON. Each key gets values of each type.
//
//nolint:gochecknoglobals // They never change.
var (
	someKeys     = []string{`"a"`, `"é ☃"`, `"A"`, `"x.y\"'"`}
	someIntegers = strings.Fields(`0 1 -1 4 5 -4 4294967295 4294967300 1700000000000 1700000000001 1701000000000 1800000000000
		9007199254740992 9007199254740993 -9223372036854775808 9223372036854775807`)
	someFloats   = strings.Fields(`0.0 -0.0 0.5 -0.5 4.0 4.5 4.25 -4.5 1e-7 0.123456788 0.123456789 1700000000000.5 9007199254740992e0 1e20 -1e20`)
	someTexts    = []string{`""`, `"a"`, `"A"`, `"4"`, `"true"`, `"é"`, `"e\u0301"`, `"😀"`, `"a\u0000b"`, `"a%"`, `"$and"`}
	someBools    = []string{"true", "false"}
	someWords    = []string{"cat", "Cat", "a_b", "100%", `back\\slash`, "naïve", "☃", `\n`, "x1", " ", "'", `\u0000`, "[a-c]+ #&~"}
	somePatterns = []string{
		`^cat`, `(?i)CAT\\b`, `\\d+%`, `a.b`, `[^a-z ]$`, `na.ve`, `^\\w+$`, `(cat|x1){2,}`, `(?m)^x`, `\\s`, `[[:upper:]]`, `\\p{Lu}`, `[a-z&&[^c]]at`, ``,
	}
)

// A Generator writes records and filters, and knows which of them match.
type Generator struct {
	*rand.Rand

	// Model has the values of each field of each record, by their IDs.
	Model map[string]map[filter.Field][]filter.Value

	t testing.TB
	// hasLists is false for a server from before that feature.
	hasLists bool
}

// New returns a generator without records.
func New(tb testing.TB, random *rand.Rand, hasLists bool) Generator {
	tb.Helper()
	return Generator{Rand: random, Model: map[string]map[filter.Field][]filter.Value{}, t: tb, hasLists: hasLists}
}

func (g Generator) pick(among ...string) string { return among[g.IntN(len(among))] }

// values of one type, as JSON.
func (g Generator) values(count int) (values []string) {
	among := [][]string{someIntegers, someIntegers, someFloats, someFloats, someTexts, someBools}[g.IntN(6)]
	for range count {
		values = append(values, g.pick(among...))
	}
	return values
}

func (g Generator) decoded(text string) (decoded string) {
	must(g.t, json.Unmarshal([]byte(text), &decoded))
	return decoded
}

// Records is the most that a generator writes.
const Records = 900

// idOf a record, as JSON.
func idOf(number int) string {
	return fmt.Sprintf(`"%d%s"`, number, []string{"", `\"é`, `\u0000x`}[number%3])
}

// Upsert returns the fields of a request that writes the records from one number to another. A later one changes the types of their values.
// The vector of a record is its number.
func (g Generator) Upsert(from, to int) string {
	var ids, vectors, documents, metadatas []string
	for i := from; i < to; i++ {
		id := idOf(i)
		record, pairs := g.Model[g.decoded(id)], []string{fmt.Sprint(`"n":`, i)}
		if record == nil {
			record = map[filter.Field][]filter.Value{{Key: "n"}: {int64(i)}}
		}
		for _, key := range someKeys[g.IntN(2):] {
			field, text := filter.Field{Key: g.decoded(key)}, g.values(1)[0]
			if g.IntN(5) == 0 {
				continue
			}
			delete(record, field)
			delete(record, filter.Field{Place: filter.List, Key: field.Key})
			if g.hasLists && g.IntN(4) == 0 {
				field.Place, text = filter.List, "["+strings.Join(g.values(1+g.IntN(3)), ",")+"]"
			}
			value, err := chromadb.ParseValue(json.RawMessage(text))
			must(g.t, err)
			record[field], pairs = value.Items, append(pairs, key+":"+text)
		}
		document := "null"
		if g.IntN(6) > 0 {
			document = `"` + g.pick(someWords...) + g.pick(someWords...) + g.pick(someWords...) + `"`
			record[filter.Field{Place: filter.Document}] = []filter.Value{g.decoded(document)}
		}
		g.Model[g.decoded(id)], ids, documents = record, append(ids, id), append(documents, document)
		vectors, metadatas = append(vectors, fmt.Sprintf("[%d,0]", i)), append(metadatas, "{"+strings.Join(pairs, ",")+"}")
	}
	join := func(items []string) string { return "[" + strings.Join(items, ",") + "]" }
	return `"ids":` + join(ids) + `,"embeddings":` + join(vectors) + `,"documents":` + join(documents) + `,"metadatas":` + join(metadatas)
}

func (g Generator) joined(depth int, condition func() string) string {
	if depth == 0 || g.IntN(2) == 0 {
		return condition()
	}
	parts := make([]string, 1+g.IntN(3))
	for i := range parts {
		parts[i] = g.joined(depth-1, condition)
	}
	return `{"` + g.pick("$and", "$or") + `":[` + strings.Join(parts, ",") + `]}`
}

func (g Generator) onMetadata() string {
	key := g.pick(someKeys...)
	operator, operand := g.pick("$eq", "$ne"), g.values(1)[0]
	switch kind := g.IntN(10); {
	case kind < 1:
		return `{` + key + `:` + operand + `}`
	case kind < 3:
		operator, operand = g.pick("$in", "$nin"), "["+strings.Join(g.values(1+g.IntN(3)), ",")+"]"
	case kind < 5:
		operator, operand = g.pick("$lt", "$lte", "$gt", "$gte"), g.pick(slices.Concat(someIntegers, someFloats)...)
	case kind < 6:
		key, operator, operand = `"n"`, g.pick("$lt", "$lte", "$gt", "$gte"), fmt.Sprint(g.IntN(len(g.Model)), g.pick("", ".5"))
	case kind < 8 && g.hasLists:
		operator = g.pick("$contains", "$not_contains")
	}
	return `{` + key + `:{"` + operator + `":` + operand + `}}`
}

func (g Generator) onDocument() string {
	if g.IntN(2) == 0 {
		return `{"` + g.pick("$regex", "$not_regex") + `":"` + g.pick(somePatterns...) + `"}`
	}
	return `{"` + g.pick("$contains", "$not_contains") + `":"` + g.pick(someWords...) + g.pick("", "", "c") + `"}`
}

// Matches of a filter by the evaluator, in the order of their numbers, and the records for which it cannot tell.
func (g Generator) Matches(of Filter) (matches, unknown []string) {
	parsed := g.parsed(of)
	ids := g.All()
	truths, _ := parsed.Evaluate(len(ids), func(field filter.Field, records []int, visit func(int, filter.Value)) error {
		for _, record := range records {
			for _, value := range g.Model[ids[record]][field] {
				visit(record, value)
			}
		}
		return nil
	})
	for i, truth := range truths {
		switch truth {
		case filter.Yes:
			matches = append(matches, ids[i])
		case filter.Unknown:
			unknown = append(unknown, ids[i])
		case filter.No:
		}
	}
	return matches, unknown
}

// All returns the IDs in the order of their numbers.
func (g Generator) All() (ids []string) {
	for i := range Records {
		if id := g.decoded(idOf(i)); g.Model[id] != nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// A Filter has two fields of a request, as JSON.
type Filter struct{ Where, WhereDocument string }

// Fields of a request with the filter.
func (f Filter) Fields() string { return `"where":` + f.Where + `,"where_document":` + f.WhereDocument }

// Filter returns a new one.
func (g Generator) Filter() Filter {
	switch g.IntN(5) {
	case 0:
		return Filter{"null", g.joined(1, g.onDocument)}
	case 1:
		return Filter{g.joined(2, g.onMetadata), g.joined(1, g.onDocument)}
	}
	return Filter{g.joined(2, g.onMetadata), "null"}
}

func (g Generator) parsed(of Filter) filter.Filter {
	parsed, err := filter.Parse(of.Where, of.WhereDocument, filter.NearestFloat)
	must(g.t, err)
	return parsed
}

// Forget deleted records.
func (g Generator) Forget(ids []string) {
	for _, id := range ids {
		delete(g.Model, id)
	}
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
