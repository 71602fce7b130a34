package exact

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// records are an answer of Chroma to get. Each value stays JSON, so that the client gets Chroma's own text.
type records struct {
	// list is the JSON of all ids.
	list    string
	ids     []string
	columns map[string][]string
}

// readRecords from an answer that has some columns. If it has vectors, it tells visit each one with its ID.
func readRecords(
	text string, included []string, dimension int, visit func(id string, vector []float32),
) (found records, valid bool) {
	fields, valid := fieldsOf(text, "ids", columnEmbeddings, columnDocuments, columnURIs, columnMetadatas, "include")
	found = records{list: fields["ids"], ids: elementsOf(fields["ids"]), columns: map[string][]string{}}
	for _, column := range included {
		var values []string
		if column != columnEmbeddings {
			values = elementsOf(fields[column])
		} else if !eachVector(fields[column], dimension, func(vector []float32, text string) {
			if values = append(values, text); len(values) <= len(found.ids) {
				visit(found.ids[len(values)-1], vector)
			}
		}) {
			return found, false
		}
		found.columns[column], valid = values, valid && len(values) == len(found.ids)
	}
	return found, valid && strings.HasPrefix(found.list, "[")
}

func elementsOf(list string) (elements []string) {
	gjson.Parse(list).ForEach(func(_, value gjson.Result) bool {
		elements = append(elements, value.Raw)
		return true
	})
	return elements
}

// getOf asks for some columns of records, whose IDs are JSON.
func getOf(ids, included []string) string {
	return `{"ids":[` + strings.Join(ids, ",") + `],"include":` + listOf(included) + "}"
}

func listOf(names []string) string {
	if len(names) == 0 {
		return "[]"
	}
	return `["` + strings.Join(names, `","`) + `"]`
}

// A ranking collects the distances of the matches of a query, and then the contents of the nearest.
type ranking struct {
	query

	measure measure
	ids     []string
	// distances has a row for each match, and in it a value for each query vector. A row is nil until it is measured.
	distances [][]float32
	neighbors [][]neighbor
	// columns have the values of the chosen records, by their IDs.
	columns map[string]map[string]string
}

func (q query) newRanking(ids []string, space string) *ranking {
	return &ranking{query: q, measure: newMeasure(space, q.vectors), ids: ids, distances: make([][]float32, len(ids))}
}

// add the vector of a match.
func (r *ranking) add(match int, vector []float32) { r.distances[match] = r.measure.distances(vector) }

// unmeasured returns the IDs of the matches without a vector.
func (r *ranking) unmeasured() (ids []string) {
	for match, row := range r.distances {
		if row == nil {
			ids = append(ids, r.ids[match])
		}
	}
	return ids
}

// addVectors from an answer to get.
func (r *ranking) addVectors(answer string) (valid bool) {
	positions := make(map[string]int, len(r.ids))
	for match, id := range r.ids {
		positions[id] = match
	}
	_, valid = readRecords(answer, []string{columnEmbeddings}, len(r.vectors[0]), func(id string, vector []float32) {
		if match, isMatch := positions[id]; isMatch {
			r.add(match, vector)
		}
	})
	return valid
}

// choose the nearest matches, and return their positions by their IDs. It is not valid unless each match has distances.
func (r *ranking) choose() (chosen map[string]int, valid bool) {
	isUnusable := func(row []float32) bool {
		return row == nil || slices.ContainsFunc(row, func(distance float32) bool { return !isFinite(distance) })
	}
	if slices.ContainsFunc(r.distances, isUnusable) {
		return nil, false
	}
	r.neighbors, chosen = nearest(r.distances, len(r.vectors), r.results), map[string]int{}
	for _, ofQuery := range r.neighbors {
		for _, one := range ofQuery {
			chosen[r.ids[one.match]] = one.match
		}
	}
	return chosen, true
}

// contents are the columns that the answer needs of Chroma. The vectors show whether a record has changed meanwhile.
func (r *ranking) contents() []string {
	return slices.DeleteFunc(columns(), func(c string) bool {
		return c == columnDistances || c != columnEmbeddings && !r.includes(c)
	})
}

func (r *ranking) getOfContents(chosen map[string]int) string {
	return getOf(slices.Collect(maps.Keys(chosen)), r.contents())
}

// addContents from an answer to getOfContents, and say whether Chroma's vectors of the chosen records have the same
// distances. For cosine, Chroma returns a vector with other last digits than it has got.
func (r *ranking) addContents(answer string, chosen map[string]int) (unchanged bool) {
	const tolerance = 1e-5
	confirmed := 0
	found, valid := readRecords(answer, r.contents(), len(r.vectors[0]), func(id string, vector []float32) {
		isClose := func(a, b float32) bool { return max(a-b, b-a) <= tolerance }
		match, isChosen := chosen[id]
		if isChosen && slices.EqualFunc(r.distances[match], r.measure.distances(vector), isClose) {
			confirmed++
		}
	})
	if !valid || confirmed != len(chosen) {
		return false
	}
	r.columns = map[string]map[string]string{}
	for column, values := range found.columns {
		r.columns[column] = make(map[string]string, len(values))
		for i, value := range values {
			r.columns[column][found.ids[i]] = value
		}
	}
	return true
}

// write the answer in Chroma's form, piece by piece.
func (r *ranking) write(put func(string)) {
	separate := func(position int) {
		if position > 0 {
			put(",")
		}
	}
	table := func(value func(neighbor) string) {
		put("[")
		for i, ofQuery := range r.neighbors {
			separate(i)
			put("[")
			for j, one := range ofQuery {
				separate(j)
				put(value(one))
			}
			put("]")
		}
		put("]")
	}
	put(`{"ids":`)
	table(func(n neighbor) string { return r.ids[n.match] })
	for _, column := range columns() {
		put(`,"` + column + `":`)
		switch values := r.columns[column]; {
		case !r.includes(column):
			put("null")
		case column == columnDistances:
			table(func(n neighbor) string { return floatText(n.distance) })
		default:
			table(func(n neighbor) string { return values[r.ids[n.match]] })
		}
	}
	put(`,"include":` + listOf(r.include) + "}")
}

// floatText has a point, because Python would otherwise read an integer.
func floatText(value float32) string {
	text := strconv.FormatFloat(float64(value), 'f', -1, 32)
	if !strings.Contains(text, ".") {
		text += ".0"
	}
	return text
}
