package chromaapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/compatibility"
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
}

// indexesByType is a part of a schema: for each type of value, its indexes by their names.
type indexesByType map[string]map[string]*struct {
	Enabled bool `json:"enabled"`
}

func settingsOf(collection transfer.Collection) settings {
	var s settings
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

func (s settings) space() string {
	ofHNSW, _ := s.HNSW["space"].(string)
	ofSPANN, _ := s.SPANN["space"].(string)
	return cmp.Or(ofHNSW, ofSPANN, "l2")
}

// hasOtherTuning says whether both have the same kind of vector index, with other settings.
func (s settings) hasOtherTuning(wanted settings) bool {
	return (s.HNSW == nil) == (wanted.HNSW == nil) && !reflect.DeepEqual([]any{s.HNSW, s.SPANN}, []any{wanted.HNSW, wanted.SPANN})
}

// conflict says why a collection with these settings cannot take the records of one with other settings.
func (s settings) conflict(wanted settings) string {
	switch {
	case s.space() != wanted.space():
		return fmt.Sprintf("the distance %s instead of %s", s.space(), wanted.space())
	case !bytes.Equal(s.EmbeddingFunction["name"], wanted.EmbeddingFunction["name"]):
		name := func(of settings) string { return cmp.Or(string(of.EmbeddingFunction["name"]), "none") }
		return fmt.Sprintf("the embedding function %s instead of %s", name(s), name(wanted))
	case !transfer.SameMetadata(s.EmbeddingFunction, wanted.EmbeddingFunction):
		return "another configuration of the embedding function" // It can have secrets.
	}
	return ""
}

// Admit says what becomes of a collection on this server.
func (s *Server) Admit(ctx context.Context, wanted transfer.Collection, existing *transfer.Collection) (transfer.Admission, error) {
	can, err := s.probe(ctx, wanted.Path)
	return admit(can, wanted, existing), err
}

func admit(can abilities, wanted transfer.Collection, existing *transfer.Collection) transfer.Admission {
	want := settingsOf(wanted)
	out := transfer.Admission{Refusal: refusal(can, wanted, existing), Same: sameIn(want.space())}
	switch {
	case existing != nil && !slices.Equal(settingsOf(*existing).indexes, want.indexes):
		out.Changes = append(out.Changes, "The collection in the target keeps its own schema, which has other indexes.")
	case existing != nil && settingsOf(*existing).hasOtherTuning(want):
		out.Changes = append(out.Changes, "The collection in the target keeps its own settings of the vector index, which differ.")
	case existing != nil:
	case can.distributed() && want.SPANN == nil:
		out.Changes = append(out.Changes, "The index becomes SPANN with default settings. The settings of HNSW are not kept.")
	case !can.distributed() && want.SPANN != nil:
		out.Changes = append(out.Changes, "The index becomes HNSW with default settings. The settings of SPANN are not kept.")
	}
	if existing == nil {
		out.Changes = append(out.Changes, "The collection gets a new ID.")
	}
	if !can.lists || can.distributed() || wanted.Sparse && !can.sparse() {
		out.CannotHold = func(record transfer.Record) string {
			if can.distributed() && textSize(record) > largestDistributed {
				return "more than 4 MiB"
			}
			return cannotHold(can, can.lists, record.Metadata)
		}
	}
	return out
}

func cannotHold(can abilities, lists bool, metadata transfer.Metadata) string {
	switch {
	case !can.sparse() && metadata.HasSparse():
		return "a sparse vector"
	case !lists && metadata.HasList():
		return "a list in its metadata"
	}
	for key := range metadata {
		if strings.HasPrefix(key, "#") || strings.HasPrefix(key, "$") { // Only older versions accepted it.
			return fmt.Sprintf("the key %q in its metadata", key)
		}
	}
	return ""
}

var validName = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._+-]{1,510}[a-zA-Z0-9]$`)

func refusal(can abilities, wanted transfer.Collection, existing *transfer.Collection) string {
	want := settingsOf(wanted)
	switch what := cannotHold(can, can.lists && !can.distributed(), wanted.Metadata); {
	case wanted.Tenant == "":
		return "These are vectors of Vald, which only a Vald can hold."
	case want.sparseIndex && !can.sparse():
		return "The collection has an index of sparse vectors, which the target cannot hold. VecturaDB and distributed Chroma can."
	case what != "":
		return fmt.Sprintf("The collection itself has %s, which the target cannot hold.", what)
	case existing != nil && existing.Dimension != 0 && wanted.Dimension != 0 && existing.Dimension != wanted.Dimension:
		return fmt.Sprintf("The collection in the target has the dimension %d instead of %d. Choose another name with --to-collection.", existing.Dimension, wanted.Dimension)
	case existing != nil && settingsOf(*existing).conflict(want) != "":
		return fmt.Sprintf("The collection in the target has %s. Choose another name with --to-collection.", settingsOf(*existing).conflict(want))
	case existing != nil:
		return ""
	case len(want.indexes) > 0 && !can.schemas:
		return "The collection has a schema with its own indexes, which needs Chroma 1.3 or newer."
	case !validName.MatchString(wanted.Name) || len(wanted.Database) < 3 || len(wanted.Tenant) < 3:
		return fmt.Sprintf("The target cannot have the name %q. Each part needs three characters, and a collection only letters, digits and . _ -", wanted.Path)
	}
	for _, setting := range compatibility.SettingsOf(wanted.Name, want.HNSW) {
		if limit, broken := compatibility.AllLimits().Broken(setting); broken && can.Server.Name == "VecturaDB" {
			return fmt.Sprintf("The collection has %s=%v, but VecturaDB allows %v to %v.", setting.Name, setting.Value, limit.Least, limit.Most)
		}
	}
	return ""
}

// cosineTolerance is the share by which a component of a vector may differ. A single node stores such a vector
// normalised, and multiplies it again for an answer.
const cosineTolerance = 0x1p-21

// sameIn returns the comparison for a collection with a distance.
func sameIn(space string) func(wanted, stored transfer.Record) bool {
	tolerance := 0.0
	if space == "cosine" {
		tolerance = cosineTolerance
	}
	same := func(x, y float32) bool {
		return x == y || math.Abs(float64(x)-float64(y)) <= tolerance*math.Abs(float64(x))
	}
	return func(wanted, stored transfer.Record) bool {
		return transfer.SameTexts(wanted, stored) && slices.EqualFunc(wanted.Vector, stored.Vector, same) &&
			transfer.SameMetadata(wanted.Metadata, stored.Metadata)
	}
}
