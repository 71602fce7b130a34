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

	"github.com/function-chroma/function-chroma/test/server/client"
)

// A writer does what clients do, at random.
type writer struct {
	*rand.Rand

	t      *testing.T
	chroma *client.Client
	model  model
	// names counts the names that were given away.
	names int
}

func pick[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

func (w *writer) oneIn(n int) bool { return w.IntN(n) == 0 }

func (w *writer) places() []place { return slices.Sorted(maps.Keys(w.model)) }

// write for the life of one server.
func (w *writer) write() {
	for len(w.model) == 0 || len(w.model) < 4 && w.oneIn(2) {
		w.create()
	}
	for range 4 + w.IntN(16) {
		w.change(pick(w.Rand, w.places()...))
	}
	if p := pick(w.Rand, w.places()...); len(w.model) > 1 && w.oneIn(4) {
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
	space, links, ef, threshold := pick(w.Rand, "l2", "cosine", "ip"), pick(w.Rand, 16, 16, 8, 48), pick(w.Rand, 100, 100, 40, 200), pick(w.Rand, 5, 30, 100, 100, 1000)
	collection := client.Collection{Name: fmt.Sprint("collection-", w.names)}
	if w.oneIn(3) { // As clients of 0.x do.
		collection.Metadata = map[string]any{"hnsw:space": space, "hnsw:M": links, "hnsw:construction_ef": ef, "hnsw:sync_threshold": threshold}
	} else {
		collection.Configuration = fmt.Appendf(nil, `{"hnsw":{"space":%q,"max_neighbors":%d,"ef_construction":%d,"sync_threshold":%d}}`, space, links, ef, threshold)
	}
	_, err := w.chroma.In(tenant, database).CreateCollection(w.t.Context(), collection)
	must(w.t, err)
	w.t.Logf("create %s/%s/%s: %s %v", tenant, database, collection.Name, collection.Configuration, collection.Metadata)
	w.model[place(tenant+"/"+database+"/"+collection.Name)] = map[string][]float32{}
}

// drop a collection, or its database.
func (w *writer) drop(p place) {
	tenant, database, name := p.parts()
	w.t.Log("drop", p)
	if strings.HasPrefix(tenant, "tenant-") {
		must(w.t, w.chroma.Call(w.t.Context(), http.MethodDelete, "/tenants/"+tenant+"/databases/"+database, nil, nil))
	} else {
		must(w.t, w.chroma.In(tenant, database).DeleteCollection(w.t.Context(), name))
	}
	delete(w.model, p)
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
	ids := w.ids(vectors, verb)
	body, written := map[string]any{"ids": ids}, make([][]float32, len(ids))
	if verb != "delete" {
		dimension := pick(w.Rand, 1, 3, 8, 8, 24, 24, 1100)
		if collection.Dimension != nil {
			dimension = *collection.Dimension
		}
		if verb != "update" || w.oneIn(2) {
			written = w.vectors(len(ids), dimension)
			body["embeddings"] = numbers(written)
		}
		body["documents"], body["metadatas"] = w.texts(len(ids))
	}
	err = w.chroma.Call(w.t.Context(), http.MethodPost, p.path(collection.ID)+"/"+verb, body, nil)
	w.t.Logf("%s %d in %s: %v", verb, len(ids), p, err)
	if refusal := (*client.Error)(nil); errors.As(err, &refusal) && refusal.Status < http.StatusInternalServerError {
		return // Some versions refuse some values.
	}
	must(w.t, err)
	for i, id := range ids {
		switch _, exists := vectors[id]; {
		case verb == "delete":
			delete(vectors, id)
		case verb == "upsert", verb == "add" && !exists, verb == "update" && exists && written[i] != nil:
			vectors[id] = written[i]
		}
	}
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
			id = pick(w.Rand, "id_to_label", strings.Repeat("long", 100), "nul\x00id", " ")
		}
		chosen[id] = true
	}
	return slices.Sorted(maps.Keys(chosen))
}

// vectors of one kind.
func (w *writer) vectors(count, dimension int) [][]float32 {
	kind, all := w.IntN(16), make([][]float32, count)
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

func (w *writer) texts(count int) (documents []*string, metadatas []map[string]any) {
	for range count {
		document := new(fmt.Sprint(pick(w.Rand, "apple ", "pear ", "Äpfel 🍎 ", "from a PDF\x00apple ", "", `"quoted" \ `), w.IntN(100)))
		if w.oneIn(10) {
			document = nil
		}
		documents = append(documents, document)
		metadatas = append(metadatas, map[string]any{
			pick(w.Rand, "a", "b", "ключ"): pick[any](w.Rand, w.IntN(5), math.MaxInt64, 0.5, -1e300, true, "", "nul\x00"),
		})
	}
	return documents, metadatas
}
