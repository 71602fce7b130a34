package history

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// These keys of the metadata have sparse vectors, and sometimes other values. Only keyWords can have an index.
const keyWords, keyTerms = "words", "terms"

// The end of a collection's name says which index keyWords has.
const withSparseIndex, withBM25 = "-sparse", "-bm25"

// A sparse vector.
type sparse struct {
	Type    string    `json:"#type"`
	Indices []uint32  `json:"indices"`
	Values  []float32 `json:"values"`
	Tokens  []string  `json:"tokens,omitempty"`
}

const (
	typeSparse = "sparse_vector"
	// commonIndices are shared by many vectors. Above them, a vector has one index of its own, with ownValue.
	commonIndices = 12
	ownValue      = 0.3
)

// sparseOf the answer of a server.
func sparseOf(object map[string]any) any {
	var found sparse
	if text, err := json.Marshal(object); err != nil || json.Unmarshal(text, &found) != nil {
		return object
	}
	return found
}

func (w *writer) sparseVector() sparse {
	v := sparse{Type: typeSparse, Indices: []uint32{}, Values: []float32{}}
	if w.oneIn(20) {
		return v
	}
	for index := range uint32(commonIndices) {
		if w.oneIn(4) {
			v.Indices, v.Values = append(v.Indices, index), append(v.Values, pick(w.Rand, 1, 0, 1e-20, w.Float32(), float32(w.NormFloat64())))
		}
	}
	mark := w.mark()
	v.Indices, v.Values = append(v.Indices, math.MaxUint32-uint32(w.marks)*7919), append(v.Values, ownValue)
	if w.oneIn(2) {
		for range v.Indices[1:] {
			v.Tokens = append(v.Tokens, pick(w.Rand, "apple", "", "Äpfel 🍎", `"quoted" \ <&>`))
		}
		v.Tokens = append(v.Tokens, mark)
	}
	return v
}

// addSparse sets, overwrites or removes the keys for sparse vectors. Chroma cannot write such a vector.
func (w *writer) addSparse(metadata map[string]any, change bool) {
	for _, key := range []string{keyWords, keyTerms} {
		switch choice := w.IntN(8); {
		case choice < 4 && w.sparse:
			metadata[key] = w.sparseVector()
		case choice == 4:
			metadata[key] = pick[any](w.Rand, 7, "text", true)
		case choice == 5 && w.lists:
			metadata[key] = []any{"one", "two"}
		case choice == 6 && change && !w.keepsSparse:
			metadata[key] = nil
		}
	}
}

// traces of a sparse vector that no other one leaves: its own index as the log has it and as the table of terms has it, and its token.
func (v sparse) traces() map[string][]byte {
	if len(v.Indices) == 0 {
		return nil
	}
	own := v.Indices[len(v.Indices)-1]
	term := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, own), math.Float64bits(ownValue))
	all := map[string][]byte{"sparse index": fmt.Appendf(nil, "%d]", own), traceTerm: term[:10]}
	if len(v.Tokens) > 0 {
		all["token"] = []byte(v.Tokens[len(v.Tokens)-1][:markLength-trigramLength])
	}
	return all
}

const traceTerm = "sparse term"

func (old record) sparseVectors() (all []sparse) {
	for _, value := range old.Metadata {
		if v, isSparse := value.(sparse); isSparse {
			all = append(all, v)
		}
	}
	return all
}

// sparseTraces of all vectors that clients have sent: of those that no record has now, and the terms of the others.
func (w *writer) sparseTraces() (deleted map[string][][]byte, kept [][]byte) {
	deleted, exists := map[string][][]byte{}, map[string]bool{}
	for _, records := range w.journal.contents() {
		for r := range maps.Values(records) {
			for _, v := range r.sparseVectors() {
				if term := v.traces()[traceTerm]; term != nil {
					exists[string(term)], kept = true, append(kept, term)
				}
			}
		}
	}
	for _, r := range w.sent {
		for i, id := range r.ids {
			for _, v := range slices.DeleteFunc(record{}.with(r, i).sparseVectors(), func(v sparse) bool { return exists[string(v.traces()[traceTerm])] }) {
				for what, trace := range v.traces() {
					kind := fmt.Sprintf("%s of %.20q in %s: %s", r.verb, id, r.place, what)
					deleted[kind] = append(deleted[kind], trace)
				}
			}
		}
	}
	return deleted, kept
}

// visible are the records as a server returns them. Chroma leaves out sparse vectors.
func (s *served) visible(records map[string]record) map[string]record {
	all := map[string]record{}
	for id, r := range records {
		r.Metadata = maps.Clone(r.Metadata)
		maps.DeleteFunc(r.Metadata, func(_ string, value any) bool { _, isSparse := value.(sparse); return isSparse && !s.sparse })
		all[id] = r
	}
	return all
}

// wantSparse keys as the clients wrote them last. The server alone is no judge of them: it returns vectors that Chroma has overwritten.
func (s *served) wantSparse(when string, all contents) {
	s.t.Helper()
	for p, records := range all {
		chroma, collection, err := p.open(s.t, s.client())
		must(s.t, err)
		found, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{Include: []string{"metadatas"}})
		must(s.t, err)
		want, got := map[string][2]any{}, map[string][2]any{}
		for id, r := range s.visible(records) {
			want[id] = [2]any{r.Metadata[keyWords], r.Metadata[keyTerms]}
		}
		for i, id := range found.IDs {
			got[id] = [2]any{typedValue(found.Metadatas[i][keyWords]), typedValue(found.Metadatas[i][keyTerms])}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			s.t.Errorf("%s, the sparse vectors of %s: -want, +got:\n%.3000s", when, p, diff)
		} else if err := s.searchSparse(p, collection.ID, records); err != nil {
			s.t.Errorf("%s, %s: %v", when, p, err)
		}
	}
}

// searchSparse must return each record that shares an index with the query, with its exact score.
func (s *served) searchSparse(p place, collection string, records map[string]record) error {
	if !s.sparse || p.index() == "" {
		return nil
	}
	query := sparse{Type: typeSparse, Indices: []uint32{0, 3, 4, 11}, Values: []float32{1, 2, 0.5, 1}}
	var found struct {
		IDs    [][]string
		Scores [][]float64
	}
	if err := s.client().Call(s.t.Context(), http.MethodPost, p.path(collection)+"/search", map[string]any{"searches": []any{map[string]any{
		"rank":  map[string]any{"$knn": map[string]any{"key": keyWords, "query": query, "limit": len(records) + 1}},
		"limit": map[string]int{"limit": len(records) + 1}, "select": map[string]any{"keys": []string{"#score"}},
	}}}, &found); err != nil {
		return err
	}
	got := map[string]float64{}
	for i, id := range found.IDs[0] {
		got[id] = 1 - found.Scores[0][i]
	}
	if diff := cmp.Diff(products(query, records, p.index() == withBM25), got, cmpopts.EquateApprox(1e-4, 1e-4)); diff != "" {
		return fmt.Errorf("the sparse search: -want, +got:\n%.3000s", diff)
	}
	return nil
}

// products of a query with each record that shares an index with it. BM25 gives a rare index more weight.
func products(query sparse, records map[string]record, bm25 bool) map[string]float64 {
	all := map[string]float64{}
	for i, index := range query.Indices {
		values, weight := map[string]float64{}, float64(query.Values[i])
		for id, r := range records {
			v, _ := r.Metadata[keyWords].(sparse)
			if k := slices.Index(v.Indices, index); k >= 0 {
				values[id] = float64(v.Values[k])
			}
		}
		if bm25 {
			weight *= math.Log(1 + (float64(len(records)-len(values))+0.5)/(float64(len(values))+0.5))
		}
		for id, value := range values {
			all[id] += weight * value
		}
	}
	return all
}

// index that keyWords has in a collection. Empty: it has none.
func (p place) index() string {
	for _, index := range []string{withSparseIndex, withBM25} {
		if strings.HasSuffix(string(p), index) {
			return index
		}
	}
	return ""
}

// createWithSparseIndex needs a schema, which then has all settings.
func (w *writer) createWithSparseIndex(p place, space string, links, ef, threshold int) error {
	_, _, name := p.parts()
	dense := fmt.Sprintf(`{"space":%q,"hnsw":{"max_neighbors":%d,"ef_construction":%d,"sync_threshold":%d}}`, space, links, ef, threshold)
	schema := fmt.Appendf(nil, `{"defaults":{"float_list":{"vector_index":{"enabled":false,"config":%[1]s}}},"keys":{
		"#embedding":{"float_list":{"vector_index":{"enabled":true,"config":%[1]s}}},
		%[2]q:{"sparse_vector":{"sparse_vector_index":{"enabled":true,"config":{"bm25":%[3]t}}}}}}`, dense, keyWords, p.index() == withBM25)
	body := map[string]any{"name": name, "schema": json.RawMessage(schema)}
	return w.chroma.Call(w.t.Context(), http.MethodPost, strings.TrimSuffix(p.path(""), "/"), body, nil)
}

// fork a collection. For the journal, a fork is a new collection with one addition.
func (w *writer) fork(source place) {
	all := request{verb: "add"}
	for id, r := range w.journal.contents()[source] {
		// The server copies what its index returns. That is not known for odd vectors, nor for those that Chroma 0.x may have lost.
		if !w.plain && (r.vector == nil || !ordinary(r.vector)) {
			return
		}
		all.ids, all.vectors = append(all.ids, id), append(all.vectors, r.vector)
		all.documents, all.metadatas = append(all.documents, r.Document), append(all.metadatas, r.Metadata)
	}
	_, collection, err := source.open(w.t, w.chroma)
	must(w.t, err)
	w.names++
	tenant, database, _ := source.parts()
	name, began := fmt.Sprint("fork-", w.names, source.index()), time.Now()
	all.place = place(tenant + "/" + database + "/" + name)
	w.t.Logf("%s: fork %s as %s", began.Format("04:05.0"), source, name)
	must(w.t, w.chroma.Call(w.t.Context(), http.MethodPost, source.path(collection.ID)+"/fork", map[string]string{"new_name": name}, nil))
	w.journal.add(began, request{place: all.place, verb: "create"})
	w.journal.add(began, all)
	w.forgotten.fork(all.vectors)
	w.model[all.place] = maps.Clone(w.model[source])
}

// sharesDatabase says whether the database of a collection has another one.
func (w *writer) sharesDatabase(p place) bool {
	tenant, database, _ := p.parts()
	return slices.ContainsFunc(w.places(), func(other place) bool { return other != p && strings.HasPrefix(string(other), tenant+"/"+database+"/") })
}

// use a server for the next writes.
func (w *writer) use(s *served, version string, servers *lineup) {
	w.chroma, w.lists, w.sparse, w.forks = s.client(), hasLists(w.t, version), s.sparse, hasForks(w.t, version)
	w.sparseKeys = servers.main != "" && hasSparse(w.t, servers.main)
}
