package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A writer does what clients do, at random.
type writer struct {
	*rand.Rand

	t      *testing.T
	chroma *client.Client
	model  model
	// names counts the names that were given away.
	names int
	// journal has what the server has acknowledged.
	journal journal
	// dropped collections, which the journal has forgotten. keepsDropped says that a restore must bring the next ones back.
	dropped      []dropped
	keepsDropped bool
	// plain vectors are all different and have an ordinary length, so that a search has one right answer.
	plain bool
	// lists in metadata need Chroma 1.5.
	lists bool
	// sparse vectors and forks need VecturaDB. With sparseKeys, Chroma writes other values to the keys of these vectors.
	sparse, forks, sparseKeys bool
	// keepsSparse says that clients remove no such key. Without the log, the agent cannot notice that Chroma has removed a sparse vector.
	keepsSparse bool
	// guarded says that today's agent keeps new records from inheriting the lists of a deleted collection.
	guarded bool
	// sent are all requests, also those that the server has refused or the journal has forgotten. The number of marks makes each text unique.
	sent  []request
	marks int
	// withoutNUL in any text, so that a dump of sqlite3 has all data.
	withoutNUL bool
	forgotten  forgotten
}

func pick[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

func (w *writer) oneIn(n int) bool { return w.IntN(n) == 0 }

func (w *writer) places() []place { return slices.Sorted(maps.Keys(w.model)) }

// write for the life of one server.
func (w *writer) write() {
	for len(w.model) == 0 || len(w.model) < 4 && w.oneIn(2) {
		w.create()
	}
	w.changes(4 + w.IntN(16))
}

// changes of records. Afterwards, it may drop a collection.
func (w *writer) changes(count int) {
	for range count {
		w.change(pick(w.Rand, w.places()...))
		if w.forks && len(w.model) < 6 && w.oneIn(6) {
			w.fork(pick(w.Rand, w.places()...))
		}
	}
	if p := pick(w.Rand, w.places()...); len(w.model) > 1 && (w.oneIn(4) || w.sparseKeys && len(w.model) > 3) {
		if !w.guarded {
			w.deleteLists(p)
		}
		w.drop(p)
	}
}

func (w *writer) create() {
	w.names++
	tenant, database := "default_tenant", "default_database"
	if w.oneIn(3) {
		tenant, database = fmt.Sprint("tenant-", w.names), pick(w.Rand, database, "other")
		must(w.t, w.chroma.Call(w.t.Context(), http.MethodPost, "/tenants", map[string]string{"name": tenant}, nil))
		must(w.t, w.chroma.Call(w.t.Context(), http.MethodPost, "/tenants/"+tenant+"/databases", map[string]string{"name": database}, nil))
	}
	space, links, ef, threshold := pick(w.Rand, "l2", "cosine", "ip"), pick(w.Rand, 16, 16, 8, 48),
		pick(w.Rand, 100, 100, 40, 200), pick(w.Rand, 5, 30, 100, 100, 1000)
	collection := client.Collection{Name: fmt.Sprint("collection-", w.names)}
	if w.oneIn(3) { // As clients of 0.x do.
		collection.Metadata = map[string]any{"hnsw:space": space, "hnsw:M": links, "hnsw:construction_ef": ef, "hnsw:sync_threshold": threshold}
	} else {
		collection.Configuration = fmt.Appendf(nil, `{"hnsw":{"space":%q,"max_neighbors":%d,"ef_construction":%d,"sync_threshold":%d}}`, space, links, ef, threshold)
	}
	p, began := place(tenant+"/"+database+"/"+collection.Name), time.Now()
	if w.sparse && !w.oneIn(3) {
		p += pick[place](w.Rand, withSparseIndex, withBM25)
		must(w.t, w.createWithSparseIndex(p, space, links, ef, threshold))
	} else {
		_, err := w.chroma.In(tenant, database).CreateCollection(w.t.Context(), collection)
		must(w.t, err)
	}
	w.t.Logf("create %s: %s %v", p, collection.Configuration, collection.Metadata)
	w.model[p] = map[string][]float32{}
	w.journal.add(began, request{place: p, verb: "create"})
}

// deleteLists deletes the records with lists. Alone, Chroma 1.5 gives the lists of a deleted collection to the next new records.
func (w *writer) deleteLists(p place) {
	r := request{place: p, verb: "delete"}
	for id, record := range w.journal.contents()[p] {
		if slices.ContainsFunc(slices.Collect(maps.Values(record.Metadata)), func(value any) bool { _, isList := value.([]any); return isList }) {
			r.ids = append(r.ids, id)
		}
	}
	if slices.Sort(r.ids); len(r.ids) > 0 {
		_, collection, err := p.open(w.t, w.chroma)
		must(w.t, err)
		must(w.t, w.send(r, collection.ID))
	}
}

// drop a collection, or its database.
func (w *writer) drop(p place) {
	tenant, database, name := p.parts()
	w.t.Log("drop", p)
	began := time.Now().Unix()
	if strings.HasPrefix(tenant, "tenant-") && (!w.sparseKeys || !w.sharesDatabase(p)) {
		must(w.t, w.chroma.Call(w.t.Context(), http.MethodDelete, "/tenants/"+tenant+"/databases/"+database, nil, nil))
	} else {
		must(w.t, w.chroma.In(tenant, database).DeleteCollection(w.t.Context(), name))
	}
	delete(w.model, p)
	w.dropped = append(w.dropped, dropped{
		place: p, began: began, ended: time.Now().Unix(), kept: w.keepsDropped,
		journal: slices.DeleteFunc(slices.Clone(w.journal), func(r request) bool { return r.place != p }),
	})
	w.journal.forget(p)
}

// changedSearch is the value of ef_search that clients change to.
const changedSearch = 150

// change the records or the settings of a collection.
func (w *writer) change(p place) {
	_, collection, err := p.open(w.t, w.chroma)
	must(w.t, err)
	vectors := w.model[p]
	verb := pick(w.Rand, "add", "add", "add", "upsert", "upsert", "update", "update", "delete")
	if w.oneIn(40) {
		w.t.Log("modify", p)
		must(w.t, w.chroma.Call(w.t.Context(), http.MethodPut, p.path(collection.ID), map[string]any{
			"new_configuration": map[string]any{"hnsw": map[string]int{"ef_search": changedSearch}},
		}, nil))
	}
	r := request{place: p, verb: verb, ids: w.ids(vectors, verb)}
	if verb != "delete" {
		dimension := pick(w.Rand, 1, 3, 8, 8, 24, 24, 1100)
		if w.plain {
			dimension = pick(w.Rand, 4, 8, 24)
		}
		if collection.Dimension != nil {
			dimension = *collection.Dimension
		}
		w.fill(&r, dimension)
	}
	err = w.send(r, collection.ID)
	if refusal := (*client.Error)(nil); !errors.As(err, &refusal) || refusal.Status >= http.StatusInternalServerError { // Some versions refuse some values.
		must(w.t, err)
	}
}

// fill a request with any of its columns. Only an update can do without vectors.
func (w *writer) fill(r *request, dimension int) {
	if !w.oneIn(3) {
		r.documents = w.documents(len(r.ids))
	}
	if !w.oneIn(3) {
		r.metadatas = w.metadatas(len(r.ids), r.verb != "add")
	}
	if r.verb != "update" || w.oneIn(2) || r.documents == nil && r.metadatas == nil {
		r.vectors = w.vectors(len(r.ids), dimension)
	}
}

// send a request to the collection with an ID, and remember it if the server accepts it.
func (w *writer) send(r request, collection string) error {
	body := map[string]any{"ids": r.ids}
	if r.verb != "delete" {
		body["embeddings"], body["documents"], body["metadatas"] = numbers(r.vectors), r.documents, r.metadatas
	}
	w.sent = append(w.sent, r)
	began := time.Now()
	err := w.chroma.Call(w.t.Context(), http.MethodPost, r.place.path(collection)+"/"+r.verb, body, nil)
	w.t.Logf("%s: %s %d in %s: %v", began.Format("04:05.0"), r.verb, len(r.ids), r.place, err)
	if err != nil {
		return err
	}
	w.journal.add(began, r)
	for i, id := range r.ids {
		switch _, exists := w.model[r.place][id]; {
		case r.verb == "delete":
			delete(w.model[r.place], id)
		case r.takesEffect(exists) && r.vectors != nil:
			w.model[r.place][id] = r.vectors[i]
		}
	}
	return nil
}

// ids of a request: existing, deleted and new ones, also where the server ignores the operation.
func (w *writer) ids(vectors map[string][]float32, verb string) []string {
	existing, chosen := slices.Sorted(maps.Keys(vectors)), map[string]bool{}
	if verb == "delete" && len(existing) > 0 && len(existing) < 500 && w.oneIn(6) {
		return existing
	}
	for range pick(w.Rand, 1, 10, 40, 120) {
		id := fmt.Sprint(pick(w.Rand, "r", "r", "r", "ü \u6587/", "'\"%"), w.IntN(600))
		switch {
		case len(existing) > 0 && (verb != "add" || w.oneIn(5)) && !w.oneIn(3):
			id = pick(w.Rand, existing...)
		case w.oneIn(100):
			id = pick(w.Rand, "id_to_label", strings.Repeat("long", 100), w.text("nul\x00id"), " ")
		}
		chosen[id] = true
	}
	return slices.Sorted(maps.Keys(chosen))
}

// vectors of one kind.
func (w *writer) vectors(count, dimension int) [][]float32 {
	kind, all := w.IntN(16), make([][]float32, count)
	if w.plain {
		kind = -1
	}
	for i := range all {
		all[i] = make([]float32, dimension)
		length := float32(1)
		if kind == 0 {
			length = float32(math.Pow(10, 6*w.Float64()-3))
		}
		for k := range all[i] {
			all[i][k] = float32(w.NormFloat64()) * length
			if kind == 1 {
				all[i][k] = w.Float32()
			}
		}
		if kind == 2 && i%4 > 0 {
			all[i] = all[0]
		}
	}
	switch odd := all[w.IntN(count)]; kind {
	case 3:
		odd[0] = pick[float32](w.Rand, 3e38, -3e38, 1e20, float32(math.Inf(1)))
	case 4:
		clear(odd)
		odd[0] = pick[float32](w.Rand, 0, 1e-25, 1e-30, 1e-44)
	}
	return all
}

// numbers of JSON, which has no infinity. Servers before 1.5.9 take a number that is too large for it.
func numbers(vectors [][]float32) (all [][]json.Number) {
	for _, vector := range vectors {
		texts := make([]json.Number, len(vector))
		for i, value := range vector {
			texts[i] = json.Number(strconv.FormatFloat(min(float64(value), 1e39), 'g', 9, 64))
		}
		all = append(all, texts)
	}
	return all
}

func (w *writer) text(withNUL string) string {
	if w.withoutNUL {
		return strings.ReplaceAll(withNUL, "\x00", " ")
	}
	return withNUL
}

func (w *writer) documents(count int) (all []*string) {
	for range count {
		document := new(fmt.Sprint(pick(w.Rand, "apple ", "pear ", "Äpfel 🍎 ", w.text("from a PDF\x00apple "), "", `"quoted" \ <&> `), w.IntN(100), w.mark()))
		if w.oneIn(10) {
			document = nil
		}
		all = append(all, document)
	}
	return all
}

// metadatas with some of the keys. In a change, null removes a key.
func (w *writer) metadatas(count int, change bool) (all []map[string]any) {
	values := []any{
		0, 3, math.MaxInt64, math.MinInt64, 0.5, -1e300, json.Number("1.0"), json.Number("1e2"), 0.1234567890123456789, w.NormFloat64(), true, false,
		"", "null", w.text("nul\x00"),
	}
	if w.lists {
		values = append(values, []any{"z", "a", "z"}, []any{2, 1}, []any{json.Number("2.0"), 0.5}, []any{true, false}, []any{"one"})
	}
	if change {
		values = append(values, nil, nil, nil)
	}
	for range count {
		metadata := map[string]any{}
		for range 1 + w.IntN(2) {
			metadata[pick(w.Rand, "a", "b", "ключ")] = pick(w.Rand, values...)
		}
		if len(all)%3 == 1 {
			metadata[keyMarked] = w.mark()
		}
		if w.sparseKeys {
			w.addSparse(metadata, change)
		}
		if w.oneIn(10) {
			metadata = nil
		}
		all = append(all, metadata)
	}
	return all
}
