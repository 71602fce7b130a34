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
	ids     []string
	columns map[string][]string
}

// readRecords with vectors of a dimension, and tell visit each vector.
func readRecords(text string, dimension int, visit func([]float32)) (found records, valid bool) {
	fields, valid := fieldsOf(text, "ids", columnEmbeddings, columnDocuments, columnURIs, columnMetadatas, "include")
	found = records{ids: elementsOf(fields["ids"]), columns: map[string][]string{}}
	var vectors []string
	valid = valid && eachVector(fields[columnEmbeddings], dimension, func(vector []float32, text string) {
		vectors = append(vectors, text)
		visit(vector)
	})
	found.columns[columnEmbeddings] = vectors
	for _, column := range []string{columnDocuments, columnURIs, columnMetadatas} {
		if orEmpty(fields[column]) != "" {
			found.columns[column] = elementsOf(fields[column])
		}
	}
	for _, values := range found.columns {
		valid = valid && len(values) == len(found.ids)
	}
	return found, valid
}

// matchesIn an answer to get. Its IDs come first, so this reads no vector.
func matchesIn(answer string) int { return int(gjson.Get(answer, "ids.#").Int()) }

func elementsOf(list string) (elements []string) {
	gjson.Parse(list).ForEach(func(_, value gjson.Result) bool {
		elements = append(elements, value.Raw)
		return true
	})
	return elements
}

// A ranking has the nearest matches of each query vector.
type ranking struct {
	query
	matches   records
	neighbors [][]neighbor
}

// rank the matches in an answer to getOfMatches.
func (q query) rank(answer string, in Collection) (_ ranking, valid bool) {
	var distances []float32
	m := newMeasure(in.Space, q.vectors)
	matches, valid := readRecords(answer, in.Dimension, func(vector []float32) {
		distances = m.appendDistances(distances, vector)
	})
	// Without conditions, Chroma's search fails for an ID that does not exist.
	lacksID := !q.hasConditions() && len(matches.ids) != q.distinctIDs()
	if !valid || lacksID || slices.ContainsFunc(distances, func(d float32) bool { return !isFinite(d) }) {
		return ranking{}, false
	}
	return ranking{query: q, matches: matches, neighbors: nearest(distances, len(q.vectors), q.results)}, true
}

// chosen returns the positions of the matches that the answer has.
func (r ranking) chosen() []int {
	seen := map[int]bool{}
	for _, one := range slices.Concat(r.neighbors...) {
		seen[one.match] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

// contents are the columns that the answer still lacks.
func (r ranking) contents() []string {
	return slices.DeleteFunc([]string{columnDocuments, columnURIs, columnMetadatas}, func(column string) bool {
		return !r.includes(column) || len(r.matches.ids) == 0
	})
}

// getOfContents asks for the vectors again, because they show whether a record has changed meanwhile.
func (r ranking) getOfContents() string {
	var ids []string
	for _, match := range r.chosen() {
		ids = append(ids, r.matches.ids[match])
	}
	return `{"ids":[` + strings.Join(ids, ",") + `],"include":` + listOf(append(r.contents(), columnEmbeddings)) + "}"
}

func listOf(names []string) string {
	if len(names) == 0 {
		return "[]"
	}
	return `["` + strings.Join(names, `","`) + `"]`
}

// addContents from an answer to getOfContents, and say whether each chosen record still has its vector.
func (r ranking) addContents(answer string, dimension int) (unchanged bool) {
	found, valid := readRecords(answer, dimension, func([]float32) {})
	for _, column := range r.contents() {
		r.matches.columns[column] = make([]string, len(r.matches.ids))
		valid = valid && found.columns[column] != nil
	}
	positions := make(map[string]int, len(found.ids))
	for i, id := range found.ids {
		positions[id] = i
	}
	for _, match := range r.chosen() {
		i, exists := positions[r.matches.ids[match]]
		if !valid || !exists || found.columns[columnEmbeddings][i] != r.matches.columns[columnEmbeddings][match] {
			return false
		}
		for _, column := range r.contents() {
			r.matches.columns[column][match] = found.columns[column][i]
		}
	}
	return true
}

// write the answer in Chroma's form, piece by piece.
func (r ranking) write(put func(string)) {
	table := func(value func(neighbor) string) {
		put("[")
		for i, ofQuery := range r.neighbors {
			put(",["[1-min(i, 1):])
			for j, one := range ofQuery {
				put(","[:min(j, 1)])
				put(value(one))
			}
			put("]")
		}
		put("]")
	}
	put(`{"ids":`)
	table(func(n neighbor) string { return r.matches.ids[n.match] })
	for _, column := range columns {
		put(`,"` + column + `":`)
		switch values := r.matches.columns[column]; {
		case !r.includes(column):
			put("null")
		case column == columnDistances:
			table(func(n neighbor) string { return floatText(n.distance) })
		default:
			table(func(n neighbor) string { return values[n.match] })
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
