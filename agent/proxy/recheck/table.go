package recheck

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// The columns of an answer.
const (
	columnIDs        = "ids"
	columnEmbeddings = "embeddings"
	columnDocuments  = "documents"
	columnURIs       = "uris"
	columnMetadatas  = "metadatas"
	columnDistances  = "distances"
)

var errUnreadable = errors.New("cannot read the answer of the frontend")

// A table has the records of a get, or those of one vector of a query, by column. Each value stays JSON, so the client gets Chroma's own text.
type table map[string][]string

// tableIn reads the answer to a get.
func tableIn(text string) table {
	found := table{}
	gjson.Parse(text).ForEach(func(column, values gjson.Result) bool {
		if column.Str != fieldInclude && values.IsArray() {
			found[column.Str] = buffer.Elements(values.Raw)
		}
		return true
	})
	return found
}

// tablesIn reads the answer to a query or a search.
func tablesIn(text string) []table {
	nested := tableIn(text)
	tables := make([]table, len(nested[columnIDs]))
	for i := range tables {
		tables[i] = table{}
		for column, lists := range nested {
			if i < len(lists) {
				tables[i][column] = buffer.Elements(lists[i])
			}
		}
	}
	return tables
}

func (t table) len() int { return len(t[columnIDs]) }

// only returns the table with some of its rows.
func (t table) only(rows []int) table {
	out := make(table, len(t))
	for column, values := range t {
		if len(values) == t.len() {
			out[column] = make([]string, len(rows))
			for i, row := range rows {
				out[column][i] = values[row]
			}
		}
	}
	return out
}

// first returns the table with at most some rows.
func (t table) first(count int) table {
	out := make(table, len(t))
	for column, values := range t {
		out[column] = values[:min(count, len(values))]
	}
	return out
}

// columnOf returns the column that has a field, or nothing if the test needs none.
func columnOf(field filter.Field) string {
	switch {
	case field.Place == filter.Document:
		return columnDocuments
	case field.Place == filter.Answered, field == filter.Field{Key: filter.KeyID}:
		return ""
	}
	return columnMetadatas
}

// passing returns the records of a table that match the rest of a filter.
func (x *exchange) passing(of selection, found table) (table, error) {
	truths, err := of.Rest.Evaluate(found.len(), func(field filter.Field, rows []int, visit func(int, filter.Value)) error {
		if field.Place == filter.Answered {
			return x.visitAnswered(field.Key, found, rows, visit)
		}
		return found.visit(field, rows, visit)
	})
	if slices.Contains(truths, filter.Unknown) {
		return nil, refusal("Distributed Chroma would take this $regex to match all records if it can match an empty text. " +
			"Require at least one character, and avoid flags like (?x), sets in sets, and \\<.")
	}
	var rows []int
	for row, truth := range truths {
		if truth == filter.Yes {
			rows = append(rows, row)
		}
	}
	return found.only(rows), err
}

// visit the values that some records have in a field.
func (t table) visit(field filter.Field, rows []int, visit func(int, filter.Value)) error {
	column := cmp.Or(columnOf(field), columnIDs)
	values := t[column]
	if len(values) != t.len() {
		return errUnreadable
	}
	for _, row := range rows {
		value := gjson.Parse(values[row])
		if column == columnMetadatas {
			value = member(value, field.Key)
		}
		if value.IsArray() == (field.Place == filter.List) {
			for _, one := range value.Array() {
				visit(row, valueOf(one))
			}
		}
	}
	return nil
}

// member takes a key as text, whereas a path of gjson has operators.
func member(object gjson.Result, key string) (found gjson.Result) {
	object.ForEach(func(name, value gjson.Result) bool {
		if name.Type == gjson.String && name.Str == key {
			found = value
		}
		return !found.Exists()
	})
	return found
}

// valueOf returns nil for a sparse vector, which no condition accepts.
func valueOf(value gjson.Result) filter.Value {
	switch {
	case value.Type == gjson.String:
		return value.Str
	case value.IsBool():
		return value.Bool()
	case value.Type != gjson.Number:
		return nil
	}
	if integer, err := strconv.ParseInt(value.Raw, 10, 64); err == nil {
		return integer
	}
	return value.Num
}

// visitAnswered asks the frontend which of some records match a filter.
func (x *exchange) visitAnswered(where string, of table, rows []int, visit func(int, filter.Value)) error {
	ids := of.only(rows)[columnIDs]
	found, err := x.post("get", fields{fieldIDs: list(ids), fieldWhere: where, fieldInclude: "[]"}.String(), x.lists)
	defer found.release()
	matches := map[string]bool{}
	for _, id := range tableIn(found.text)[columnIDs] {
		matches[id] = true
	}
	for i, id := range ids {
		if matches[id] {
			visit(rows[i], true)
		}
	}
	return err
}

// write an answer in Chroma's form, with the columns that the client wants. That of a query has a list for each table.
func write(kind Kind, tables []table, wanted []string, put func(string)) {
	values := func(of table, column string) {
		put("[")
		for i, value := range of[column] {
			if i > 0 {
				put(",")
			}
			put(value)
		}
		put("]")
	}
	columns, before := []string{columnIDs, columnEmbeddings, columnDocuments, columnURIs, columnMetadatas}, "{"
	if kind == Query {
		columns = append(columns, columnDistances)
	}
	for _, column := range columns {
		put(before + `"` + column + `":`)
		switch before = ","; {
		case column != columnIDs && !slices.Contains(wanted, column):
			put("null")
		case kind != Query:
			values(tables[0], column)
		default:
			put("[")
			for i, one := range tables {
				put(strings.Repeat(",", min(i, 1)))
				values(one, column)
			}
			put("]")
		}
	}
	put(`,"include":` + includeList(wanted) + "}")
}

// respondWith the records of tables that are pieces of the answer.
func (a answer) respondWith(kind Kind, wanted []string, tables ...table) *http.Response {
	return a.respond(func(put func(string)) { write(kind, tables, wanted, put) })
}
