package recheck

import (
	"cmp"
	"net/http"
	"path"
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/nearest"
)

// Chroma searches only the records in some clusters around the vector, and then applies the filter. So it can return too few records
// although enough match, and the agent then compares all matches itself.

// mostNeighbors that one vector asks for, unless the client wants more.
const mostNeighbors = 1000

// query asks for more neighbors until enough of them pass.
func (x *exchange) query(sent request) (*http.Response, error) {
	wanted, most := sent.columns(Query), max(mostNeighbors, 4*sent.results)
	for ask := sent.firstAsk(sent.results); ; ask = min(4*ask, most) {
		found, err := x.post("query", sent.with(fields{"n_results": strconv.Itoa(ask), fieldInclude: sent.including(wanted...)}), x.answers)
		if err != nil {
			return nil, err
		}
		tables := tablesIn(found.text)
		fewest, hasMore := sent.results, ask < most
		for i, neighbors := range tables {
			passed, err := x.passing(sent.selection, neighbors)
			if err != nil {
				found.release()
				return nil, err
			}
			tables[i], fewest = passed.first(sent.results), min(fewest, passed.len())
			hasMore = hasMore && (passed.len() >= sent.results || neighbors.len() == ask)
		}
		if fewest == sent.results {
			return found.respondWith(Query, wanted, tables...), nil
		}
		if !hasMore {
			return x.completeQuery(sent, found, tables, fewest)
		}
		found.release()
	}
}

// completeQuery keeps a short answer only if it has all matches.
func (x *exchange) completeQuery(sent request, short answer, tables []table, fewest int) (*http.Response, error) {
	ids, err := x.matches(sent.selection, unlimited)
	if err == nil && len(ids) <= fewest {
		return short.respondWith(Query, sent.columns(Query), tables...), nil
	}
	if short.release(); err != nil {
		return nil, err
	}
	ranked, err := x.rank(sent, ids)
	if err != nil {
		return nil, err
	}
	var chosen []string
	for _, one := range slices.Concat(ranked...) {
		chosen = append(chosen, ids[one.Row])
	}
	slices.Sort(chosen)
	stored := slices.DeleteFunc(slices.Clone(sent.columns(Query)), func(column string) bool { return column == columnDistances })
	found, contents, err := x.contents(sent.selection, slices.Compact(chosen), stored)
	if err != nil {
		return nil, err
	}
	rowOf := rowsByID(contents[columnIDs])
	for i, neighbors := range ranked {
		var rows []int
		var distances []string
		for _, one := range neighbors {
			if row, exists := rowOf[ids[one.Row]]; exists {
				rows, distances = append(rows, row), append(distances, one.DistanceText())
			}
		}
		tables[i] = contents.only(rows)
		tables[i][columnDistances] = distances
	}
	return found.respondWith(Query, sent.columns(Query), tables...), nil
}

func rowsByID(ids []string) map[string]int {
	rows := make(map[string]int, len(ids))
	for row, id := range ids {
		rows[id] = row
	}
	return rows
}

// rank compares the vectors of a query with those of some records. A row of the result is a position in these IDs.
func (x *exchange) rank(sent request, ids []string) ([][]nearest.Record, error) {
	description, err := x.describe("../by-id/" + path.Base(path.Dir(x.original.URL.Path)))
	if err != nil {
		return nil, err
	}
	configuration := gjson.Get(description, "configuration_json")
	space := cmp.Or(configuration.Get("spann.space").Str, configuration.Get("hnsw.space").Str)
	texts := sent.fields["query_embeddings"]
	dimension := len(gjson.Get(texts, "0").Array())
	var vectors [][]float32
	isValid := nearest.EachVector(texts, dimension, func(vector []float32, _ string) { vectors = append(vectors, slices.Clone(vector)) })
	if !isValid || dimension == 0 {
		return nil, errUnreadable
	}
	ranking := nearest.NewRanking(space, vectors, sent.results)
	const numbersInPart = 400_000
	size := max(1, min(usualPart, numbersInPart/dimension))
	for start := 0; start < len(ids) && err == nil; start += size {
		part := ids[start:min(start+size, len(ids))]
		rowOf := rowsByID(part)
		err = x.fetch(part, `["embeddings"]`, func(found table) error {
			for i, text := range found[columnEmbeddings] {
				row := int64(start + rowOf[found[columnIDs][i]])
				if !nearest.EachVector("["+text+"]", dimension, func(vector []float32, _ string) { ranking.Add(row, vector) }) {
					return errUnreadable
				}
			}
			return nil
		})
	}
	ranked, isValid := ranking.Nearest()
	if err == nil && !isValid {
		err = refusal("Chroma has found too few of the matching records, and their distances cannot be computed: a vector is zero or extremely long.")
	}
	return ranked, err
}
