package search

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// A neighbor is a record of an answer. Its distance is JSON.
type neighbor struct{ id, distance string }

// contents are an answer of Chroma to get. Each value stays JSON, so that the client gets Chroma's own text.
type contents struct {
	// positions of the records in the columns, by their IDs.
	positions map[string]int
	// columns include "ids".
	columns map[string][]string
}

func readContents(answer string, included []string) (found contents, valid bool) {
	fields, valid := fieldsOf(answer, "ids", columnEmbeddings, columnDocuments, columnURIs, columnMetadatas, "include")
	ids := buffer.Elements(fields["ids"])
	found = contents{positions: make(map[string]int, len(ids)), columns: map[string][]string{"ids": ids}}
	for i, id := range ids {
		found.positions[gjson.Parse(id).Str] = i
	}
	for _, column := range included {
		found.columns[column] = buffer.Elements(fields[column])
		valid = valid && len(found.columns[column]) == len(ids)
	}
	return found, valid
}

// respond with the contents of the neighbors, and with the headers of Chroma, which browsers need.
func (s *search) respond(ctx context.Context, neighbors [][]neighbor) (*http.Response, error) {
	chosen := map[string]bool{}
	for _, one := range slices.Concat(neighbors...) {
		chosen[one.id] = true
	}
	if len(chosen) > mostIDs {
		return nil, errDoubt
	}
	included := slices.DeleteFunc(columns(), func(c string) bool { return c == columnDistances || !s.includes(c) })
	conditions := s.checkOnlyConditions(len(chosen))
	if s.isValidated && len(chosen) > 0 {
		conditions = ""
	}
	get := getOf(slices.Collect(maps.Keys(chosen)), included, conditions)
	// With the size of the client's body, Chroma still refuses a search that is too large.
	answer, err := s.post(ctx, "get", get+strings.Repeat(" ", max(0, len(s.sent.text)-len(get))))
	if err != nil {
		return nil, err
	}
	found, valid := readContents(answer, included)
	switch {
	case !valid:
		return nil, errDoubt
	case !maps.EqualFunc(chosen, found.positions, func(bool, int) bool { return true }):
		return nil, errStale
	}
	size := 0
	s.write(neighbors, found, func(piece string) { size += len(piece) })
	response := *s.last
	response.Request, response.ContentLength = s.original, int64(size)
	response.Body = buffer.Streamed(func(put func(string)) { s.write(neighbors, found, put) }, s.releaseAnswer)
	response.Header.Set("Content-Length", strconv.Itoa(size))
	return &response, nil
}

// write the answer in Chroma's form, piece by piece.
func (q query) write(neighbors [][]neighbor, found contents, put func(string)) {
	separate := func(position int) {
		if position > 0 {
			put(",")
		}
	}
	table := func(column string) {
		put("[")
		for i, ofQuery := range neighbors {
			separate(i)
			put("[")
			for j, one := range ofQuery {
				if separate(j); column == columnDistances {
					put(one.distance)
				} else {
					put(found.columns[column][found.positions[one.id]])
				}
			}
			put("]")
		}
		put("]")
	}
	put(`{"ids":`)
	table("ids")
	for _, column := range columns() {
		if put(`,"` + column + `":`); q.includes(column) {
			table(column)
		} else {
			put("null")
		}
	}
	put(`,"include":` + listOf(q.include) + "}")
}
