package chromaapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// settings are those of a collection that a copy must keep or explain.
type settings struct {
	HNSW  map[string]any `json:"hnsw,omitempty"`
	SPANN map[string]any `json:"spann,omitempty"`
	// EmbeddingFunction is nil if the collection has none.
	EmbeddingFunction transfer.Metadata `json:"embedding_function,omitempty"`

	// indexes are those that the schema turns on or off, against its defaults and Chroma's.
	indexes     []string
	sparseIndex bool
	// tolerance is that of the distances of the vector index.
	tolerance float64
}

// indexesByType is a part of a schema: for each type of value, its indexes by their names.
type indexesByType map[string]map[string]*struct {
	Enabled bool `json:"enabled"`
}

var quantized = regexp.MustCompile(`"quantize":\s*(true|"[a-z_]*bit)`)

func settingsOf(collection transfer.Collection) settings {
	s := settings{tolerance: exactTolerance}
	if quantized.Match(collection.Schema) {
		s.tolerance = quantizedTolerance
	}
	_ = json.Unmarshal(collection.Configuration, &s) // A server can leave out either.
	if string(s.EmbeddingFunction["type"]) != `"known"` {
		s.EmbeddingFunction = nil
	}
	var schema struct {
		Defaults indexesByType            `json:"defaults"`
		Keys     map[string]indexesByType `json:"keys"`
	}
	_ = json.Unmarshal(collection.Schema, &schema)
	for kind, indexes := range schema.Defaults {
		for name, index := range indexes {
			if index != nil && index.Enabled != strings.HasSuffix(name, "_inverted_index") {
				s.indexes = append(s.indexes, fmt.Sprintf("%s of %s: %t", name, kind, index.Enabled))
			}
		}
	}
	for key, types := range schema.Keys {
		for kind, indexes := range types {
			for name, index := range indexes {
				standard := schema.Defaults[kind][name]
				usual := standard != nil && standard.Enabled
				if strings.HasPrefix(key, "#") {
					usual = name == "fts_index" || name == "vector_index"
				}
				if index != nil && index.Enabled != usual {
					s.indexes = append(s.indexes, fmt.Sprintf("%s of the key %q: %t", name, key, index.Enabled))
					s.sparseIndex = s.sparseIndex || kind == "sparse_vector"
				}
			}
		}
	}
	slices.Sort(s.indexes)
	return s
}

func (s settings) space() space {
	ofHNSW, _ := s.HNSW["space"].(string)
	ofSPANN, _ := s.SPANN["space"].(string)
	return cmp.Or(space(ofHNSW), space(ofSPANN), l2)
}

// hasOtherTuning says whether both have the same kind of vector index, with other settings.
func (s settings) hasOtherTuning(desired settings) bool {
	return (s.HNSW == nil) == (desired.HNSW == nil) && !reflect.DeepEqual([]any{s.HNSW, s.SPANN}, []any{desired.HNSW, desired.SPANN})
}

// conflict says why a collection with these settings cannot take the records of one with other settings.
func (s settings) conflict(desired settings) string {
	switch {
	case s.space() != desired.space():
		return fmt.Sprintf("the distance %s instead of %s", s.space(), desired.space())
	case !bytes.Equal(s.EmbeddingFunction["name"], desired.EmbeddingFunction["name"]):
		name := func(of settings) string { return cmp.Or(string(of.EmbeddingFunction["name"]), "none") }
		return fmt.Sprintf("the embedding function %s instead of %s", name(s), name(desired))
	case !transfer.SameMetadata(s.EmbeddingFunction, desired.EmbeddingFunction):
		return "another configuration of the embedding function" // It can have secrets.
	}
	return ""
}
