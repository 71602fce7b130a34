package search

import (
	"encoding/json/jsontext"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/nearest"
)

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

// usualResults is what Chroma returns without n_results.
const usualResults = 10

// mostBrackets limit the depth of a request, because checking it takes stack for each level.
const mostBrackets = 10_000

// fieldsOf an object, as JSON. They are not valid if the object has a repeated or unknown field.
//
// This package uses gjson, because it skips a list of numbers without checking each one. With encoding/json/jsontext,
// the agent needed half as much CPU time again for a search.
func fieldsOf(object string, known ...string) (fields map[string]string, valid bool) {
	parsed := gjson.Parse(object)
	fields, valid = map[string]string{}, parsed.IsObject()
	parsed.ForEach(func(key, value gjson.Result) bool {
		_, isRepeated := fields[key.Str]
		isKnown := slices.Contains(known, key.Str)
		if valid = valid && isKnown && !isRepeated; isKnown {
			fields[key.Str] = value.Raw
		}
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

// A request is the body of a client's request, split into its fields.
type request struct {
	text   string
	fields map[string]string
	// isKnown says that it has only fields that this package knows.
	isKnown bool
	// ids, where and whereDocument are JSON. Empty: the field is missing or null.
	ids, where, whereDocument string
}

// otherFields of a request, beside those that select records.
func (k Kind) otherFields() []string {
	return map[Kind][]string{Query: {"query_embeddings", "n_results", "include"}, Get: {"limit", "offset", "include"}, Delete: {"limit"}}[k]
}

func split(text string, kind Kind) request {
	fields, isKnown := fieldsOf(text, append(kind.otherFields(), "ids", "where", "where_document")...)
	r := request{text: text, fields: fields, isKnown: isKnown}
	r.ids, r.where, r.whereDocument = orEmpty(fields["ids"]), orEmpty(fields["where"]), orEmpty(fields["where_document"])
	return r
}

func (r request) hasFilter() bool { return r.ids != "" || r.hasConditions() }

func (r request) hasConditions() bool { return r.where != "" || r.whereDocument != "" }

// isValid says that the request is JSON with known fields, and that its IDs are texts.
func (r request) isValid() bool {
	if !r.isKnown || strings.Count(r.text, "[")+strings.Count(r.text, "{") > mostBrackets || !gjson.Valid(r.text) {
		return false
	}
	ids := gjson.Parse(r.ids)
	valid, count := ids.IsArray() && jsontext.Value(r.ids).IsValid(), 0
	ids.ForEach(func(_, id gjson.Result) bool {
		count++
		valid = valid && id.Type == gjson.String && count <= mostIDs
		return valid
	})
	return valid || r.ids == ""
}

// distinctIDs counts the IDs of a valid request.
func (r request) distinctIDs() int {
	seen := map[string]bool{}
	for _, id := range gjson.Parse(r.ids).Array() {
		seen[id.Str] = true
	}
	return len(seen)
}

// conditions returns the fields with the filter, each after a comma. Two texts surround each filter.
func (r request) conditions(before, after string) (fields string) {
	if r.where != "" {
		fields += `,"where":` + before + r.where + after
	}
	if r.whereDocument != "" {
		fields += `,"where_document":` + before + r.whereDocument + after
	}
	return fields
}

// replacing returns the request with other IDs and conditions.
func (r request) replacing(ids []string, conditions string) string {
	var body strings.Builder
	body.WriteString(`{"ids":` + listOf(ids) + conditions)
	for _, name := range Get.otherFields() {
		if value, isSet := r.fields[name]; isSet {
			body.WriteString(`,"` + name + `":` + value)
		}
	}
	return body.String() + "}"
}

// getOf asks for some columns of records.
func getOf(ids, included []string, conditions string) string {
	return `{"ids":` + listOf(ids) + `,"include":` + listOf(included) + conditions + "}"
}

// getOfMatches asks for the IDs of some matches.
func (r request) getOfMatches(conditions string, limit int) string {
	body := `{"include":[],"limit":` + strconv.Itoa(limit) + conditions
	if r.ids != "" {
		body += `,"ids":` + r.ids
	}
	return body + "}"
}

func listOf(texts []string) string {
	list := []byte{'['}
	for i, text := range texts {
		if i > 0 {
			list = append(list, ',')
		}
		list, _ = jsontext.AppendQuote(list, text) // Chroma stores only valid UTF-8.
	}
	return string(append(list, ']'))
}

// A query has what a search asks for, beside its filter.
type query struct {
	vectors [][]float32
	// texts are the vectors as the client has sent them.
	texts   []string
	results int
	include []string
}

// query of a valid request, for vectors with a dimension. It is valid if Chroma would certainly accept it.
func (r request) query(dimension int) (q query, valid bool) {
	q.results, q.include = usualResults, []string{columnDocuments, columnMetadatas, columnDistances}
	if text := orEmpty(r.fields["n_results"]); text != "" {
		q.results, _ = strconv.Atoi(text) // Any other number counts as 0.
	}
	if text, isSet := r.fields["include"]; isSet {
		if q.include, valid = parseInclude(text); !valid {
			return q, false
		}
	}
	valid = nearest.EachVector(r.fields["query_embeddings"], dimension, func(vector []float32, text string) {
		q.vectors, q.texts = append(q.vectors, slices.Clone(vector)), append(q.texts, text)
	})
	return q, valid && len(q.vectors) > 0 && q.results > 0 && q.results <= math.MaxInt32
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
