package recheck

import (
	"cmp"
	"encoding/json/jsontext"
	json "encoding/json/v2"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// The fields of requests that several files name.
const (
	fieldIDs, fieldWhere, fieldWhereDocument = "ids", "where", "where_document"
	fieldLimit, fieldOffset, fieldInclude    = "limit", "offset", "include"
)

// unlimited is the limit of a request without one.
const unlimited = math.MaxInt32

// fields of an object. Each value is JSON, and an empty one stands for a missing field.
type fields map[string]string

func parseFields(object string) (fields, error) {
	var raw map[string]jsontext.Value
	if err := json.Unmarshal([]byte(object), &raw); err != nil {
		return nil, fmt.Errorf("cannot read the request: %w", err)
	}
	all := make(fields, len(raw))
	for name, value := range raw {
		all[name] = string(value)
	}
	return all, nil
}

// with returns the fields with some of them replaced.
func (f fields) with(others fields) fields {
	all := maps.Clone(f)
	maps.Copy(all, others)
	return all
}

func (f fields) String() string {
	var members []string
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if key, _ := jsontext.AppendQuote(nil, name); f[name] != "" { // The parser has checked its encoding.
			members = append(members, string(key)+":"+f[name])
		}
	}
	return "{" + strings.Join(members, ",") + "}"
}

func list(values []string) string { return "[" + strings.Join(values, ",") + "]" }

func orEmpty(value string) string {
	if value == "null" {
		return ""
	}
	return value
}

// hasFilter looks at each field, including duplicates. The IDs of a query count as a filter, because Chroma can overlook these records.
func hasFilter(body string, kind Kind) (found bool) {
	gjson.Parse(body).ForEach(func(key, value gjson.Result) bool {
		found = value.Type != gjson.Null && (key.Str == fieldWhere || key.Str == fieldWhereDocument || key.Str == fieldIDs && kind == Query)
		return !found
	})
	return found
}

// A selection of records: those with some IDs that match a filter.
type selection struct {
	filter.Widened

	// ids are JSON. Empty: any record.
	ids string
	// text is the client's filter. Several filters can have the same wider one.
	text string
}

func parseSelection(ids, where, whereDocument string, keysWithOneIndex []string) (selection, error) {
	parsed, err := filter.Parse(where, whereDocument, chromadb.ServerFloat)
	return selection{Widened: parsed.Widen(keysWithOneIndex), ids: orEmpty(ids), text: where + "\n" + whereDocument}, err
}

func (s selection) isExact() bool { return len(s.Rest.Conditions()) == 0 }

// candidates returns the fields that select all matches, and maybe other records.
func (s selection) candidates() fields {
	return fields{fieldIDs: s.ids, fieldWhere: s.Where, fieldWhereDocument: ""}
}

// only returns the fields that select some matches. The filter stays, because a client can have changed a record since its test.
func (s selection) only(ids []string) fields {
	if len(ids) == 0 { // Chroma could take an empty list for all records.
		return fields{fieldIDs: "", fieldWhere: filter.Nothing}
	}
	return fields{fieldIDs: list(ids), fieldWhere: s.Where}
}

// including returns the field include with some columns, and with those that the test reads.
func (s selection) including(columns ...string) string {
	columns = slices.Clone(columns)
	for _, c := range s.Rest.Conditions() {
		if column := columnOf(c.Field); column != "" && !slices.Contains(columns, column) {
			columns = append(columns, column)
		}
	}
	return includeList(columns)
}

func includeList(columns []string) string {
	text, _ := json.Marshal(columns) //nolint:errchkjson // They are decoded JSON.
	return string(text)
}

// firstAsk is the number of candidates that is likely to have some matches. A negated condition mostly leaves out few records.
func (s selection) firstAsk(wanted int) int {
	if s.Loose {
		return min(wanted+wanted/8+16, unlimited)
	}
	return wanted
}

// A request is a get, a query or a delete.
type request struct {
	selection

	fields                 fields
	limit, offset, results int
	// include is nil if the client wants Chroma's default.
	include []string
}

func parseRequest(body string, keysWithOneIndex []string) (r request, err error) {
	if r.fields, err = parseFields(body); err != nil {
		return r, err
	}
	if r.selection, err = parseSelection(r.fields[fieldIDs], r.fields[fieldWhere], r.fields[fieldWhereDocument], keysWithOneIndex); err != nil {
		return r, err
	}
	count := func(name string, usual uint32) int {
		if text := orEmpty(r.fields[name]); text != "" {
			err = cmp.Or(err, json.Unmarshal([]byte(text), &usual))
		}
		return int(min(usual, unlimited))
	}
	const usualResults = 10
	r.limit, r.offset, r.results = count(fieldLimit, unlimited), count(fieldOffset, 0), count("n_results", usualResults)
	if text := r.fields[fieldInclude]; text != "" {
		err = cmp.Or(err, json.Unmarshal([]byte(text), &r.include))
	}
	return r, err
}

// with returns the client's request with the wider filter, and with some other fields replaced.
func (r request) with(others fields) string {
	return r.fields.with(r.candidates()).with(others).String()
}

// columns returns those that the client wants.
func (r request) columns(kind Kind) []string {
	switch {
	case r.include != nil:
		return r.include
	case kind == Query:
		return []string{columnDocuments, columnMetadatas, columnDistances}
	}
	return []string{columnDocuments, columnMetadatas}
}
