package agent

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/internal/filter"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The keys and values of generated records and filters, as JSON. Each key gets values of each type.
var (
	someKeys     = []string{`"a"`, `"é ☃"`, `"A"`, `"x.y\"'"`}
	someIntegers = []string{"0", "1", "-1", "4", "5", "-4", "1700000000000", "9007199254740992", "9007199254740993", "-9223372036854775808", "9223372036854775807"}
	someFloats   = []string{"0.0", "-0.0", "0.5", "-0.5", "4.0", "4.5", "4.25", "-4.5", "1e-7", "1700000000000.5", "9007199254740992e0", "1e20", "-1e20"}
	someTexts    = []string{`""`, `"a"`, `"A"`, `"4"`, `"true"`, `"é"`, `"e\u0301"`, `"😀"`, `"a\u0000b"`, `"a%"`, `"$and"`}
	someBools    = []string{"true", "false"}
	someWords    = []string{"cat", "Cat", "a_b", "100%", `back\\slash`, "naïve", "☃", `\n`, "x1", " ", "'", `\u0000`, "[a-c]+ #&~"}
	somePatterns = []string{
		`^cat`, `(?i)CAT\\b`, `\\d+%`, `a.b`, `[^a-z ]$`, `na.ve`, `^\\w+$`, `(cat|x1){2,}`, `(?m)^x`, `\\s`, `[[:upper:]]`, `\\p{Lu}`, `[a-z&&[^c]]at`, ``,
	}
)

// A filterModel has the values of each field of each record, by their IDs.
type filterModel map[string]map[filter.Field][]filter.Value

// filtering generates records and filters for one server.
type filtering struct {
	searching

	in    client.Collection
	model filterModel
	// hasLists is false for a server from before that feature.
	hasLists bool
}

func (f filtering) pick(among ...string) string { return among[f.IntN(len(among))] }

// values of one type, as JSON.
func (f filtering) values(count int) (values []string) {
	among := [][]string{someIntegers, someIntegers, someFloats, someFloats, someTexts, someBools}[f.IntN(6)]
	for range count {
		values = append(values, f.pick(among...))
	}
	return values
}

func (f filtering) decoded(text string) (decoded string) {
	must(f, json.Unmarshal([]byte(text), &decoded))
	return decoded
}

const filteredRecords = 900

// idOf a record, as JSON.
func idOf(number int) string {
	return fmt.Sprintf(`"%d%s"`, number, []string{"", `\"é`, `\u0000x`}[number%3])
}

// write records from one number to another. A later write changes the types of their values.
func (f filtering) write(from, to int) {
	var ids, vectors, documents, metadatas []string
	for i := from; i < to; i++ {
		id := idOf(i)
		record, pairs := f.model[f.decoded(id)], []string{fmt.Sprint(`"n":`, i)}
		if record == nil {
			record = map[filter.Field][]filter.Value{{Key: "n"}: {int64(i)}}
		}
		for _, key := range someKeys[f.IntN(2):] {
			field, text := filter.Field{Key: f.decoded(key)}, f.values(1)[0]
			if f.IntN(5) == 0 {
				continue
			}
			delete(record, field)
			delete(record, filter.Field{Place: filter.List, Key: field.Key})
			if f.hasLists && f.IntN(4) == 0 {
				field.Place, text = filter.List, "["+strings.Join(f.values(1+f.IntN(3)), ",")+"]"
			}
			value, err := chromadb.ParseValue(json.RawMessage(text))
			must(f, err)
			record[field], pairs = value.Items, append(pairs, key+":"+text)
		}
		document := "null"
		if f.IntN(6) > 0 {
			document = `"` + f.pick(someWords...) + f.pick(someWords...) + f.pick(someWords...) + `"`
			record[filter.Field{Place: filter.Document}] = []filter.Value{f.decoded(document)}
		}
		f.model[f.decoded(id)], ids, documents = record, append(ids, id), append(documents, document)
		vectors, metadatas = append(vectors, fmt.Sprintf("[%d,0]", i)), append(metadatas, "{"+strings.Join(pairs, ",")+"}")
	}
	join := func(items []string) string { return "[" + strings.Join(items, ",") + "]" }
	f.ids(f.proxy, "upsert", `"ids":`+join(ids)+`,"embeddings":`+join(vectors)+`,"documents":`+join(documents)+`,"metadatas":`+join(metadatas))
}

func (f filtering) joined(depth int, condition func() string) string {
	if depth == 0 || f.IntN(2) == 0 {
		return condition()
	}
	parts := make([]string, 1+f.IntN(3))
	for i := range parts {
		parts[i] = f.joined(depth-1, condition)
	}
	return `{"` + f.pick("$and", "$or") + `":[` + strings.Join(parts, ",") + `]}`
}

func (f filtering) onMetadata() string {
	key := f.pick(someKeys...)
	operator, operand := f.pick("$eq", "$ne"), f.values(1)[0]
	switch kind := f.IntN(10); {
	case kind < 1:
		return `{` + key + `:` + operand + `}`
	case kind < 3:
		operator, operand = f.pick("$in", "$nin"), "["+strings.Join(f.values(1+f.IntN(3)), ",")+"]"
	case kind < 5:
		operator, operand = f.pick("$lt", "$lte", "$gt", "$gte"), f.pick(slices.Concat(someIntegers, someFloats)...)
	case kind < 6:
		key, operator, operand = `"n"`, f.pick("$lt", "$lte", "$gt", "$gte"), fmt.Sprint(f.IntN(len(f.model)), f.pick("", ".5"))
	case kind < 8 && f.hasLists:
		operator = f.pick("$contains", "$not_contains")
	}
	return `{` + key + `:{"` + operator + `":` + operand + `}}`
}

func (f filtering) onDocument() string {
	if f.IntN(2) == 0 {
		return `{"` + f.pick("$regex", "$not_regex") + `":"` + f.pick(somePatterns...) + `"}`
	}
	return `{"` + f.pick("$contains", "$not_contains") + `":"` + f.pick(someWords...) + f.pick("", "", "c") + `"}`
}

// ids sends the fields of a request, and returns the IDs of the answer.
func (f filtering) ids(url, operation, fields string) []string {
	f.Helper()
	status, text := f.send(http.MethodPost, url+"/api/v2"+routeOf(f.in, operation), token, "{"+fields+"}")
	var answer struct{ IDs json.RawMessage }
	if status/100 != 2 || json.Unmarshal([]byte(text), &answer) != nil {
		f.Fatalf("%s %.300s: %d %s", operation, fields, status, text)
	}
	var ids []string
	if list := string(answer.IDs); operation == "query" {
		must(f, json.Unmarshal([]byte(list[1:len(list)-1]), &ids))
	} else if list != "" {
		must(f, json.Unmarshal(answer.IDs, &ids))
	}
	return ids
}

// matches of a filter by the evaluator, in the order of their numbers, and the records for which it cannot tell.
func (f filtering) matches(where, whereDocument string) (matches, unknown []string) {
	parsed, err := filter.Parse(where, whereDocument, filter.NearestFloat)
	must(f, err)
	ids := f.all()
	truths, _ := parsed.Evaluate(len(ids), func(field filter.Field, records []int, visit func(int, filter.Value)) error {
		for _, record := range records {
			for _, value := range f.model[ids[record]][field] {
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

// all returns the IDs in the order of their numbers.
func (f filtering) all() (ids []string) {
	for i := range filteredRecords {
		if id := f.decoded(idOf(i)); f.model[id] != nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// intendedDifference finds the filters for which Chroma alone may differ from the evaluator: those with a fraction, with a number that
// one of the two types cannot hold, or with a number in a list. It also differs for a substring, if that or the document has a NUL.
var intendedDifference = regexp.MustCompile(`\.[1-9]|e-7|e20|9007199254740993|contains":[-\d]`)

// compare the evaluator with Chroma, and with each way through the proxy, for one filter. It says whether Chroma alone is wrong.
func (f filtering) compare(deletes bool) (isCorrected bool) {
	where, whereDocument := "null", "null"
	if kind := f.IntN(5); kind > 0 {
		if where = f.joined(2, f.onMetadata); kind == 1 {
			whereDocument = f.joined(1, f.onDocument)
		}
	} else {
		whereDocument = f.joined(1, f.onDocument)
	}
	fields := `"where":` + where + `,"where_document":` + whereDocument
	corrected, _ := io.ReadAll(filter.Server{HasPatterns: true}.Corrected(strings.NewReader(fields)))
	all := f.ids(f.direct, "get", string(corrected)+`,"include":[]`)
	same := func(what string, want, got []string) {
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
			f.Fatalf("%s of %s: -want, +got:\n%s", what, fields, diff)
		}
	}
	matches, unknown := f.matches(where, whereDocument)
	same("Chroma's answer to the corrected form", matches, slices.DeleteFunc(slices.Clone(all), func(id string) bool { return slices.Contains(unknown, id) }))
	alone := f.ids(f.direct, "get", fields+`,"include":[]`)
	withoutNUL := func(ids []string) []string {
		return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
			return strings.Contains(fmt.Sprint(f.model[id][filter.Field{Place: filter.Document}]), "\x00")
		})
	}
	if !intendedDifference.MatchString(where) && !strings.Contains(whereDocument, `\u0000`) {
		same("Chroma's own answer", withoutNUL(all), withoutNUL(alone))
	}
	same("a page", all[min(2, len(all)):min(52, len(all))], f.ids(f.proxy, "get", fields+`,"offset":2,"limit":50`))
	// The vector of a record is its number, so the nearest are the first. The index finds them all.
	results := []int{3, 10, 500}[f.IntN(3)]
	same("a search", all[:min(results, len(all))], f.ids(f.proxy, "query", fields+fmt.Sprint(`,"query_embeddings":[[-1,0]],"n_results":`, results)))
	// The agent then sends an empty list of IDs, which must not stand for all records.
	if others := slices.DeleteFunc(f.all(), func(id string) bool { return slices.Contains(all, id) }); deletes && len(others) > 0 {
		other, _ := json.Marshal(others[:1])
		f.ids(f.proxy, "delete", fields+`,"ids":`+string(other))
		same("the rest after a delete of an ID that does not match", f.all(), f.ids(f.direct, "get", `"include":[]`))
	}
	if deletes && len(all) < len(f.model)/8 {
		f.ids(f.proxy, "delete", fields)
		maps.DeleteFunc(f.model, func(id string, _ map[filter.Field][]filter.Value) bool { return slices.Contains(all, id) })
		same("the rest after a delete", f.all(), f.ids(f.direct, "get", `"include":[]`))
	}
	return !slices.Equal(all, alone)
}

// TestFiltersAgreeWithTheEvaluator has a second collection with the same keys and IDs, which no answer may show.
func TestFiltersAgreeWithTheEvaluator(t *testing.T) {
	const fast = "--only-corrections=false"
	for name, test := range map[string]struct {
		version, flag string
		at            level.Level
		hasLists      bool
	}{
		"Chroma":          {version, fast, level.Merge, true},
		"OnlyCorrections": {version, "--only-corrections", level.All, true},
		"VecturaDB":       {server.VecturaDB, fast, level.All, true},
		"1.3":             {"1.3.0", fast, level.All, false},
		"1.0":             {"1.0.21", fast, level.All, false},
	} {
		t.Run(name, func(t *testing.T) {
			skip.Below(t, test.at)
			f := filtering{searching: startSearching(t, test.version, t.TempDir(), test.flag), hasLists: test.hasLists}
			for _, name := range []string{"other", "own"} {
				in, err := client.New(f.direct).CreateCollection(t.Context(), client.Collection{Name: name})
				must(t, err)
				f.in, f.model = in, filterModel{}
				f.write(0, filteredRecords)
			}
			f.write(0, 300)
			corrected, rounds := 0, 150
			if level.Includes(level.All) {
				rounds = 600
			}
			for round := range rounds {
				if f.compare(round > rounds-40) {
					corrected++
				}
			}
			t.Logf("Chroma alone was wrong for %d of %d filters, and the agent has answered %d searches", corrected, rounds, f.answeredByAgent())
			if f.answeredByAgent() < rounds/3 {
				t.Error("the agent has answered too few")
			}
		})
	}
}
