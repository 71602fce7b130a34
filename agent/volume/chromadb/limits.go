package chromadb

import (
	"context"
	"database/sql"
	"encoding/json"
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// SettingsOutside the limits, sorted by collection. The metadata of a collection does not count: a server reads it only at the creation.
func SettingsOutside(ctx context.Context, db sqlite.Reader, limits compatibility.Limits) ([]compatibility.Setting, error) {
	hasSchema, err := db.Has(ctx, "collections", "schema_str")
	if err != nil {
		return nil, err
	}
	schema := "NULL"
	if hasSchema {
		schema = "c.schema_str"
	}
	var found []compatibility.Setting
	var last storedSettings
	var configured []compatibility.Setting
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		tenant, database, name, stored, legacy := "", "", "", storedSettings{}, ""
		if err := row.Scan(&tenant, &database, &name, &stored.schema, &stored.configuration, &legacy); err != nil {
			return err
		}
		if stored != last { // Most collections have the same settings, and each scrape of the metrics reads them.
			last, configured = stored, limits.Outside(stored.settings())
		}
		for _, setting := range append(limits.Outside(legacySettings(legacy)), configured...) {
			setting.Collection = compatibility.CollectionName(tenant, database, name)
			found = append(found, setting)
		}
		return nil
	}, `SELECT d.tenant_id, d.name, c.name, `+schema+`, c.config_json_str,
			(SELECT json_group_object(key, coalesce(int_value, float_value)) FROM segment_metadata WHERE segment_id = v.id)
		FROM collections c JOIN databases d ON d.id = c.database_id JOIN segments v ON v.collection = c.id AND v.scope = 'VECTOR'
		ORDER BY d.tenant_id, d.name, c.name`)
	return found, err
}

// storedSettings of a collection: the schema since Chroma 1.3.0, the configuration before.
type storedSettings struct{ schema, configuration sql.NullString }

// settings that the server uses. Unlike in parameters, 0 is a value.
func (s storedSettings) settings() []compatibility.Setting {
	var schema struct {
		Keys map[string]struct {
			Vectors struct {
				Index struct {
					Config struct {
						HNSW map[string]any `json:"hnsw"`
					} `json:"config"`
				} `json:"vector_index"`
			} `json:"float_list"`
		} `json:"keys"`
	}
	var configuration struct {
		Index struct {
			HNSW map[string]any `json:"hnsw"`
		} `json:"vector_index"`
	}
	// If the text is missing or unreadable, the next place has the settings.
	_ = json.Unmarshal([]byte(s.schema.String), &schema)
	values := schema.Keys["#embedding"].Vectors.Index.Config.HNSW
	if values == nil {
		_ = json.Unmarshal([]byte(s.configuration.String), &configuration)
		values = configuration.Index.HNSW
	}
	return compatibility.SettingsOf("", values)
}

// legacySettings in the metadata of a segment, as JSON. VecturaDB checks them even if the configuration has replaced them.
func legacySettings(metadata string) (all []compatibility.Setting) {
	names := map[string]string{
		"hnsw:M": "max_neighbors", "hnsw:construction_ef": "ef_construction", "hnsw:search_ef": "ef_search",
		"hnsw:sync_threshold": "sync_threshold", "hnsw:resize_factor": "resize_factor", "hnsw:batch_size": "batch_size",
	}
	var values map[string]any
	_ = json.Unmarshal([]byte(metadata), &values) // SQLite has written it.
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if value, isNumber := values[key].(float64); isNumber && names[key] != "" {
			all = append(all, compatibility.Setting{Name: names[key], Value: value, Legacy: true})
		}
	}
	return all
}
