package chromadb

import (
	"cmp"
	"database/sql"
	"encoding/json"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
)

// hnswConfiguration is a part of the configuration of a collection.
type hnswConfiguration struct {
	Space          string  `json:"space"`
	MaxNeighbors   int     `json:"max_neighbors"`
	EFConstruction int     `json:"ef_construction"`
	EFSearch       int     `json:"ef_search"`
	SyncThreshold  int     `json:"sync_threshold"`
	ResizeFactor   float64 `json:"resize_factor"`
}

// or another configuration, for each field that is not set.
func (c hnswConfiguration) or(other hnswConfiguration) hnswConfiguration {
	return hnswConfiguration{
		Space: cmp.Or(c.Space, other.Space), MaxNeighbors: cmp.Or(c.MaxNeighbors, other.MaxNeighbors),
		EFConstruction: cmp.Or(c.EFConstruction, other.EFConstruction), EFSearch: cmp.Or(c.EFSearch, other.EFSearch),
		SyncThreshold: cmp.Or(c.SyncThreshold, other.SyncThreshold), ResizeFactor: cmp.Or(c.ResizeFactor, other.ResizeFactor),
	}
}

// settings of a collection, in all places where Chroma has written them.
type settings struct {
	// schema since 1.3.0, configuration before.
	schema, configuration sql.NullString
	// space, m and ef are metadata of the segment, for collections of 0.x. There the other places have the defaults.
	space sql.NullString
	m, ef sql.NullInt64
}

// usual returns the defaults of Chroma.
func usual() hnswConfiguration {
	return hnswConfiguration{Space: "l2", MaxNeighbors: 16, EFConstruction: 100, EFSearch: 100, SyncThreshold: 1000, ResizeFactor: 1.2}
}

// parameters of the index.
func (s settings) parameters(dimension int) hnsw.Parameters {
	found := s.configured()
	if found == usual() { // The server ignores the metadata as soon as a user changes any setting.
		found = hnswConfiguration{Space: s.space.String, MaxNeighbors: int(s.m.Int64), EFConstruction: int(s.ef.Int64)}.or(usual())
	}
	return hnsw.Parameters{Space: found.Space, Dimension: dimension, M: found.MaxNeighbors, EFConstruction: found.EFConstruction}
}

// spaceAtRisk is the space that the server takes from the metadata, unless that is the default.
func (s settings) spaceAtRisk() string {
	if !s.space.Valid || s.space.String == usual().Space || s.configured() != usual() {
		return ""
	}
	return s.space.String
}

// configured returns what the schema or the configuration says.
func (s settings) configured() hnswConfiguration {
	var schema struct {
		Keys map[string]struct {
			Vectors struct {
				Index struct {
					Config struct {
						Space string            `json:"space"`
						HNSW  hnswConfiguration `json:"hnsw"`
					} `json:"config"`
				} `json:"vector_index"`
			} `json:"float_list"`
		} `json:"keys"`
	}
	var configuration struct {
		Index struct {
			HNSW hnswConfiguration `json:"hnsw"`
		} `json:"vector_index"`
	}
	// If the text is missing or unreadable, the next place has the parameters.
	_ = json.Unmarshal([]byte(s.schema.String), &schema)
	_ = json.Unmarshal([]byte(s.configuration.String), &configuration)
	index := schema.Keys["#embedding"].Vectors.Index.Config
	index.HNSW.Space = index.Space
	return index.HNSW.or(configuration.Index.HNSW).or(usual())
}
