package chromaapi

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A space is a distance function of Chroma.
type space string

const (
	l2     space = "l2"
	cosine space = "cosine"
	ip     space = "ip"
)

func spaces() []space { return []space{l2, cosine, ip} }

// The tolerances of a distance are shares of its scale. An exact index only rounds.
const exactTolerance, quantizedTolerance = 1e-4, 5e-2

// measure returns the distance between two vectors, and the scale with which its rounding grows.
func (s space) measure(query, vector []float32) (distance, scale float64) {
	var product, ofQuery, ofVector float64
	for i := range min(len(query), len(vector)) {
		x, y := float64(query[i]), float64(vector[i])
		product, ofQuery, ofVector = product+x*y, ofQuery+x*x, ofVector+y*y
	}
	const tiny = 1e-30 // Chroma adds it too, so that a vector of zeros has a distance.
	switch lengths := math.Sqrt(ofQuery * ofVector); s {
	case cosine:
		return 1 - product/(lengths+tiny), 1
	case ip:
		return 1 - product, 1 + lengths
	default:
		return ofQuery + ofVector - 2*product, ofQuery + ofVector + tiny
	}
}

// probes returns two fixed queries with other lengths than 1, at which cosine and ip agree. They point in opposite
// directions, so that vectors of zeros cannot be the nearest to both.
func probes(dimension int) [][]float32 {
	random := rand.New(rand.NewPCG(1, 1)) //nolint:gosec // Each run must ask the same.
	forwards, backwards := make([]float32, dimension), make([]float32, dimension)
	for i := range forwards {
		component := float32(1-2*random.IntN(2)) * (1 + random.Float32()) / float32(math.Sqrt(float64(dimension)))
		forwards[i], backwards[i] = 2*component, -5*component
	}
	return [][]float32{forwards, backwards}
}

// A measurement is a distance that a server has computed.
type measurement struct {
	query, vector []float32
	distance      float64
}

func (m measurement) equals(other measurement) bool {
	return m.distance == other.distance && slices.Equal(m.query, other.query) && slices.Equal(m.vector, other.vector)
}

// underflows says that the squares of the vector are too small for a float32. Even a healthy index measures it wrongly.
func (m measurement) underflows() bool {
	return !isZero(m.vector) && max(slices.Max(m.vector), -slices.Min(m.vector)) < 1e-19
}

// spacesOf returns the spaces that explain all measurements. For vectors of zeros, those are cosine and ip.
func spacesOf(all []measurement, tolerance float64) []space {
	return slices.DeleteFunc(spaces(), func(candidate space) bool {
		return len(all) == 0 || slices.ContainsFunc(all, func(m measurement) bool {
			distance, scale := candidate.measure(m.query, m.vector)
			return math.Abs(distance-m.distance) > tolerance*scale
		})
	})
}

// likelySpace is the distance of a collection, as far as it is known. Chroma describes each collection of 0.x as l2.
// The metadata of such a collection is usually right, but clients can have changed it.
func likelySpace(collection transfer.Collection) space {
	if collection.Distance != "" {
		return space(collection.Distance)
	}
	var marked space
	_ = json.Unmarshal(collection.Metadata["hnsw:space"], &marked) // It can be missing.
	if described := settingsOf(collection); !described.mayBeLegacy() || !slices.Contains(spaces(), marked) {
		return described.space()
	}
	return marked
}

// corrected returns a collection whose configuration and schema have its likely distance, and the tuning that Chroma
// 0.x has taken from its metadata.
func corrected(collection transfer.Collection) transfer.Collection {
	described, likely := settingsOf(collection), likelySpace(collection)
	set := func(value any, inConfiguration, inSchema []string) {
		collection.Configuration = withValue(collection.Configuration, inConfiguration, value)
		if hasSchema(collection) {
			index := append([]string{"float_list", "vector_index", "config"}, inSchema...)
			collection.Schema = withValue(collection.Schema, append([]string{"defaults"}, index...), value)
			collection.Schema = withValue(collection.Schema, append([]string{"keys", "#embedding"}, index...), value)
		}
	}
	if kind := "hnsw"; likely != described.space() {
		if described.SPANN != nil {
			kind = "spann"
		}
		set(likely, []string{kind, "space"}, []string{"space"})
	}
	for _, tuning := range tunings() {
		// Metadata can be wrong, and no search shows that. A higher value at least finds no worse neighbours.
		var value int
		if described.mayBeLegacy() && json.Unmarshal(collection.Metadata[tuning.key], &value) == nil && value > tuning.usual {
			set(value, []string{"hnsw", tuning.name}, []string{"hnsw", tuning.name})
		}
	}
	return collection
}

// A tuning is a setting of HNSW, with its key in the metadata of Chroma 0.x and its default.
type tuning struct {
	name, key string
	usual     int
}

func tunings() []tuning {
	return []tuning{
		{"max_neighbors", "hnsw:M", 16}, {"ef_construction", "hnsw:construction_ef", 100},
		{"ef_search", "hnsw:search_ef", 100},
	}
}

// mayBeLegacy says whether these are the defaults, with which Chroma describes each collection of 0.x.
func (s settings) mayBeLegacy() bool {
	return s.SPANN == nil && s.space() == l2 && !slices.ContainsFunc(tunings(), func(t tuning) bool {
		return s.HNSW[t.name] != nil && s.HNSW[t.name] != float64(t.usual)
	})
}

func hasSchema(collection transfer.Collection) bool { return len(collection.Schema) > len("null") }

// withValue sets one value in nested objects, and keeps the text of all others.
func withValue(document json.RawMessage, path []string, value any) json.RawMessage {
	if len(path) > 0 {
		var object map[string]json.RawMessage
		if json.Unmarshal(document, &object) != nil || object == nil {
			object = map[string]json.RawMessage{}
		}
		object[path[0]] = withValue(object[path[0]], path[1:], value)
		value = object
	}
	changed, err := json.Marshal(value)
	if err != nil {
		return document
	}
	return changed
}
