// Package dataset generates collections, and compares a server with them. It shares no code with the copier that it judges.
package dataset

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A Place of a collection.
type Place struct{ Tenant, Database, Name string }

// Default is a place in the default database.
func Default(name string) Place { return Place{"default_tenant", "default_database", name} }

func (p Place) databases() string { return "/tenants/" + url.PathEscape(p.Tenant) + "/databases" }
func (p Place) collections() string {
	return p.databases() + "/" + url.PathEscape(p.Database) + "/collections"
}

// Data has collections.
type Data map[Place]Collection

// A Collection as a user knows it.
type Collection struct {
	Space string
	// EmbeddingFunction is its name. Empty: none.
	EmbeddingFunction string
	// Unindexed is a key whose strings the schema does not index. Empty: none.
	Unindexed string
	Metadata  map[string]any
	Records   map[string]Record
}

// A Record without its ID. Its metadata has the types string, bool, int64, Float, []any and map[string]any.
type Record struct {
	Vector        []float32
	Document, URI *string
	Metadata      map[string]any
}

// A Float stays one in JSON, even without a fraction.
type Float float64

// MarshalJSON always writes an exponent.
func (f Float) MarshalJSON() ([]byte, error) {
	return strconv.AppendFloat(nil, float64(f), 'e', -1, 64), nil
}

// Tenants of the data, sorted.
func (d Data) Tenants() (all []string) {
	for place := range d {
		all = append(all, place.Tenant)
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// Records is their number in all collections.
func (d Data) Records() (count int) {
	for _, collection := range d {
		count += len(collection.Records)
	}
	return count
}

// Diff allows the rounding of several servers in a row: in floats of metadata, and in the vectors of a cosine collection.
func Diff(want, got Data) string {
	near := func(x, y, share float64) bool { return math.Abs(x-y) <= share*max(math.Abs(x), math.Abs(y)) }
	got = maps.Clone(got)
	for place, collection := range got {
		collection.Records = maps.Clone(collection.Records)
		for id, record := range collection.Records {
			wanted := want[place].Records[id].Vector
			rounded := func(x, y float32) bool { return near(float64(x), float64(y), 2e-6) }
			if collection.Space == "cosine" && slices.EqualFunc(wanted, record.Vector, rounded) {
				record.Vector = wanted
				collection.Records[id] = record
			}
		}
		got[place] = collection
	}
	diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmp.Comparer(func(x, y Float) bool { return near(float64(x), float64(y), 1e-14) }))
	return diff[:min(len(diff), 3000)]
}

// Load creates the collections with their records.
func (d Data) Load(ctx context.Context, server *client.Client) error {
	for place, collection := range d {
		// Both can exist. Otherwise the next request fails.
		_ = server.Call(ctx, http.MethodPost, "/tenants", map[string]string{"name": place.Tenant}, nil)
		_ = server.Call(ctx, http.MethodPost, place.databases(), map[string]string{"name": place.Database}, nil)
		if err := server.Call(ctx, http.MethodPost, place.collections(), collection.creation(place.Name), nil); err != nil {
			return err
		}
		if err := Write(ctx, server, place, "add", collection.Records); err != nil {
			return err
		}
	}
	return nil
}

type object = map[string]any

func (c Collection) creation(name string) object {
	body := object{"name": name, "metadata": c.Metadata}
	var function any
	if c.EmbeddingFunction != "" {
		function = object{"type": "known", "name": c.EmbeddingFunction, "config": object{}}
	}
	switch {
	case c.Unindexed != "":
		vectors := func(enabled bool) object {
			config := object{"space": c.Space, "embedding_function": function}
			return object{"float_list": object{"vector_index": object{"enabled": enabled, "config": config}}}
		}
		body["schema"] = object{"defaults": vectors(false), "keys": object{
			"#embedding": vectors(true), c.Unindexed: object{"string": object{"string_inverted_index": object{"enabled": false, "config": object{}}}},
		}}
	case c.Metadata["hnsw:space"] == nil:
		body["configuration"] = object{"hnsw": object{"space": c.Space}, "embedding_function": function}
	}
	return body
}

// columns of records in a request or an answer.
type columns struct {
	IDs        []string         `json:"ids"`
	Embeddings [][]float32      `json:"embeddings"`
	Documents  []*string        `json:"documents"`
	URIs       []*string        `json:"uris"`
	Metadatas  []map[string]any `json:"metadatas"`
}

// Path of the records of a collection.
func Path(ctx context.Context, server *client.Client, place Place) (string, error) {
	var collection client.Collection
	err := server.Call(ctx, http.MethodGet, place.collections()+"/"+url.PathEscape(place.Name), nil, &collection)
	return place.collections() + "/" + collection.ID, err
}

// Write records in the order of their IDs, with a verb like add or upsert.
func Write(ctx context.Context, server *client.Client, place Place, verb string, records map[string]Record) error {
	path, err := Path(ctx, server, place)
	if err != nil {
		return err
	}
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(records)), 500) {
		body := columns{IDs: ids}
		for _, id := range ids {
			record := records[id]
			body.Embeddings, body.Metadatas = append(body.Embeddings, record.Vector), append(body.Metadatas, record.Metadata)
			body.Documents, body.URIs = append(body.Documents, record.Document), append(body.URIs, record.URI)
		}
		if err := server.Call(ctx, http.MethodPost, path+"/"+verb, body, nil); err != nil {
			return err
		}
	}
	return nil
}

// Delete records.
func Delete(ctx context.Context, server *client.Client, place Place, ids ...string) error {
	path, err := Path(ctx, server, place)
	if err != nil {
		return err
	}
	return server.Call(ctx, http.MethodPost, path+"/delete", object{"ids": ids}, nil)
}

// described is a collection as a server describes it.
type described struct {
	ID, Name      string
	Metadata      map[string]any
	Configuration struct {
		HNSW, SPANN struct{ Space string }
		Function    struct{ Name string } `json:"embedding_function"`
	} `json:"configuration_json"`
	Schema struct {
		Keys map[string]struct {
			String struct {
				Index *struct{ Enabled bool } `json:"string_inverted_index"`
			}
		}
	}
}

// Read all collections of some tenants.
func Read(ctx context.Context, server *client.Client, tenants ...string) (Data, error) {
	data := Data{}
	for _, tenant := range tenants {
		var databases []described
		if err := server.Call(ctx, http.MethodGet, Place{Tenant: tenant}.databases(), nil, &databases); err != nil {
			return nil, err
		}
		for _, database := range databases {
			var all []described
			if err := server.Call(ctx, http.MethodGet, Place{Tenant: tenant, Database: database.Name}.collections(), nil, &all); err != nil {
				return nil, err
			}
			for _, one := range all {
				place := Place{tenant, database.Name, one.Name}
				records, err := readRecords(ctx, server, place.collections()+"/"+one.ID)
				if err != nil {
					return nil, err
				}
				data[place] = one.with(records)
			}
		}
	}
	return data, nil
}

func (d described) with(records map[string]Record) Collection {
	collection := Collection{
		Space: d.Configuration.HNSW.Space, EmbeddingFunction: d.Configuration.Function.Name, Metadata: typed(d.Metadata), Records: records,
	}
	if d.Configuration.SPANN.Space != "" {
		collection.Space = d.Configuration.SPANN.Space
	}
	for key, types := range d.Schema.Keys {
		if index := types.String.Index; key != "#document" && index != nil && !index.Enabled {
			collection.Unindexed = key
		}
	}
	return collection
}

func readRecords(ctx context.Context, server *client.Client, path string) (map[string]Record, error) {
	records := map[string]Record{}
	for offset := 0; ; offset += 1000 {
		var page columns
		body := object{"offset": offset, "limit": 1000, "include": []string{"embeddings", "documents", "uris", "metadatas"}}
		if err := server.Call(ctx, http.MethodPost, path+"/get", body, &page); err != nil || len(page.IDs) == 0 {
			return records, err
		}
		for i, id := range page.IDs {
			records[id] = Record{Vector: page.Embeddings[i], Document: page.Documents[i], URI: page.URIs[i], Metadata: typed(page.Metadatas[i])}
		}
	}
}

func typed(metadata map[string]any) map[string]any {
	for key, value := range metadata {
		metadata[key] = typedValue(value)
	}
	return metadata
}

func typedValue(value any) any {
	switch value := value.(type) {
	case map[string]any:
		delete(value, "tokens") // Distributed Chroma adds null.
		return typed(value)
	case []any:
		for i := range value {
			value[i] = typedValue(value[i])
		}
	case json.Number:
		if integer, err := value.Int64(); err == nil && !strings.ContainsAny(value.String(), ".eE") {
			return integer
		}
		float, err := value.Float64()
		if err != nil {
			return fmt.Sprint("no number: ", value)
		}
		return Float(float)
	}
	return value
}
