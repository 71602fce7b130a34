package exact

import (
	"hash/maphash"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// A query is a search with a filter, as a client has sent it.
type query struct {
	// ids, where and whereDocument are JSON, which only Chroma interprets. Empty: the field is missing or null.
	ids, where, whereDocument string
	vectors                   [][]float32
	results                   int
	include                   []string
}

// The columns of an answer, in Chroma's order.
const (
	columnEmbeddings = "embeddings"
	columnDocuments  = "documents"
	columnURIs       = "uris"
	columnMetadatas  = "metadatas"
	columnDistances  = "distances"
)

func columns() []string {
	return []string{columnEmbeddings, columnDocuments, columnURIs, columnMetadatas, columnDistances}
}

// Chroma returns usualResults without n_results. It may refuse more than mostResults.
const usualResults, mostResults = 10, 10_000

// mostBrackets limit the depth of a request, because checking it takes stack for each level.
const mostBrackets = 5000

// fieldsOf an object, as JSON. They are not valid if the object has a field twice, or one that is not known.
//
// This package uses gjson, because it skips a list of numbers without checking each one. With encoding/json/jsontext,
// BenchmarkSearch took 1.65 ms of CPU time instead of 1.1 ms, and 81 µs instead of 48 µs without a filter.
func fieldsOf(object string, known ...string) (fields map[string]string, valid bool) {
	parsed := gjson.Parse(object)
	fields, valid = map[string]string{}, parsed.IsObject()
	parsed.ForEach(func(key, value gjson.Result) bool {
		_, isRepeated := fields[key.Str]
		fields[key.Str], valid = value.Raw, valid && !isRepeated && slices.Contains(known, key.Str)
		return true
	})
	return fields, valid
}

func orEmpty(value string) string {
	if value == "null" {
		return ""
	}
	return value
}

// A request is the body of a search, split into its fields.
type request struct {
	text   string
	fields map[string]string
	// isKnown says that it has only fields that this package knows.
	isKnown bool
}

func split(text string) request {
	fields, isKnown := fieldsOf(text, "ids", "where", "where_document", "query_embeddings", "n_results", "include")
	return request{text: text, fields: fields, isKnown: isKnown}
}

func (r request) filter() query {
	return query{
		ids: orEmpty(r.fields["ids"]), where: orEmpty(r.fields["where"]), whereDocument: orEmpty(r.fields["where_document"]),
	}
}

func (q query) hasFilter() bool { return q.ids != "" || q.hasConditions() }

func (q query) hasConditions() bool { return q.where != "" || q.whereDocument != "" }

// parse a request for vectors with a dimension. It is valid if Chroma would certainly accept all but its filter.
func (r request) parse(dimension int) (q query, valid bool) {
	if !r.isKnown || strings.Count(r.text, "[")+strings.Count(r.text, "{") > mostBrackets || !gjson.Valid(r.text) {
		return q, false
	}
	q = r.filter()
	q.results, q.include = usualResults, []string{columnDocuments, columnMetadatas, columnDistances}
	if text := orEmpty(r.fields["n_results"]); text != "" {
		q.results, _ = strconv.Atoi(text) // Any other number counts as 0.
	}
	if text, isSet := r.fields["include"]; isSet {
		if q.include, valid = parseInclude(text); !valid {
			return q, false
		}
	}
	valid = eachVector(r.fields["query_embeddings"], dimension, func(vector []float32, _ string) {
		q.vectors = append(q.vectors, slices.Clone(vector))
	})
	return q, valid && len(q.vectors) > 0 && q.results > 0 && q.results <= mostResults
}

func parseInclude(text string) (include []string, valid bool) {
	list := gjson.Parse(text)
	valid = list.IsArray()
	list.ForEach(func(_, column gjson.Result) bool {
		include = append(include, column.Str)
		valid = valid && slices.Contains(columns(), column.Str) && len(include) <= len(columns())
		return valid
	})
	return include, valid
}

func (q query) includes(column string) bool { return slices.Contains(q.include, column) }

// distinctIDs counts the IDs in the filter, until they are too many for an exact search.
func (q query) distinctIDs() int {
	seen := map[string]bool{}
	gjson.Parse(q.ids).ForEach(func(_, id gjson.Result) bool {
		seen[id.Str] = true
		return len(seen) <= mostMatches
	})
	return len(seen)
}

// getOfMatches asks for the IDs of some matches.
func (q query) getOfMatches(limit int) string {
	var body strings.Builder
	body.WriteString(`{"include":[],"limit":` + strconv.Itoa(limit))
	for _, field := range [][2]string{{"ids", q.ids}, {"where", q.where}, {"where_document", q.whereDocument}} {
		if field[1] != "" {
			body.WriteString(`,"` + field[0] + `":` + field[1])
		}
	}
	return body.String() + "}"
}

// keys of the filter in a collection: one for the filter itself, and one for all filters that differ only in values.
func (q query) keys(seed maphash.Seed, collection string) (filter, shape uint64) {
	var hash maphash.Hash
	hash.SetSeed(seed)
	text := "[" + q.where + "," + q.whereDocument + "]"
	_, _ = hash.WriteString(collection) // A hash never fails.
	if q.ids != "" {
		_ = hash.WriteByte(0)
	}
	for _, beforeValue := range strings.SplitAfter(text, `":`) {
		if name, isKey := strings.CutSuffix(beforeValue, `":`); isKey {
			_, _ = hash.WriteString(name[strings.LastIndexByte(name, '"')+1:])
		}
	}
	shape = hash.Sum64()
	_, _ = hash.WriteString(text + q.ids)
	return hash.Sum64(), shape
}
