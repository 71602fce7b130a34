package chromadb

import (
	"context"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A Collection as the database has it.
type Collection struct {
	// ID of the collection.
	ID string `json:"id"`
	// Name of the collection. It is unique within its database.
	Name string `json:"name"`
	// Database of the collection.
	Database string `json:"database"`
	// Tenant of the database.
	Tenant string `json:"tenant"`

	// Dimension of the vectors. 0: the collection has no record yet.
	Dimension int `json:"-"`
	// VectorSegment has the index, and names its folder.
	VectorSegment string `json:"-"`
	// VectorType is the type of that segment.
	VectorType string `json:"-"`
	// MetadataSegment is the segment of the records.
	MetadataSegment string `json:"-"`
	// Indexed is the last write in the index on disk.
	Indexed int64 `json:"-"`
	// Applied is the last write in the tables of the records.
	Applied int64 `json:"-"`
	// Parameters of the index.
	Parameters hnsw.Parameters `json:"-"`
	// WasCosine says that the index can have normalized vectors, even if Chroma has forgotten the space.
	WasCosine bool `json:"-"`
	// HasForgottenSpace says that Chroma 0.x created it with another space. A running server can still use that one.
	HasForgottenSpace bool `json:"-"`
	// SpaceAtRisk is the space that Chroma would forget if an HNSW setting changed. It is empty for most collections.
	SpaceAtRisk string `json:"-"`
}

// LocalIndex is the type of the index that this package understands.
const LocalIndex = "urn:chroma:segment/vector/hnsw-local-persisted"

// Topic of the collection in the log.
func (c *Collection) Topic() string { return "persistent://default/default/" + c.ID }

// Cosine says whether the index normalizes its vectors.
func (c *Collection) Cosine() bool { return c.Parameters.Space == "cosine" }

// IndexFolder of a collection.
func IndexFolder(db sqlite.Reader, c *Collection) string {
	return filepath.Join(db.Folder(), c.VectorSegment)
}

// Collections of all databases, sorted by name.
func Collections(ctx context.Context, db sqlite.Reader) ([]Collection, error) {
	return readCollections(ctx, db, allColumns, "")
}

// CollectionWithID is the zero value if there is none.
func CollectionWithID(ctx context.Context, db sqlite.Reader, id string) (Collection, error) {
	found, err := readCollections(ctx, db, allColumns, `WHERE c.id = ?`, id)
	if len(found) != 1 {
		return Collection{}, err
	}
	return found[0], err
}

const allColumns = `SELECT name FROM pragma_table_info('collections')`

// Positions returns the collections without the parameters of their indexes, which take the longest to read.
func Positions(ctx context.Context, db sqlite.Reader) ([]Collection, error) {
	return readCollections(ctx, db, allColumns+` WHERE name = 'database_id'`, "")
}

// readCollections with the optional columns that a query names. The condition can be empty.
func readCollections(
	ctx context.Context, db sqlite.Reader, optional, condition string, arguments ...any,
) ([]Collection, error) {
	// Older formats lack these columns.
	columns := map[string]string{"config_json_str": "NULL", "schema_str": "NULL", "database_id": "NULL"}
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		name := ""
		err := row.Scan(&name)
		columns[name] = "c." + name
		return err
	}, optional); err != nil {
		return nil, err
	}
	database := `JOIN databases d ON d.id = c.database_id`
	if columns["database_id"] == "NULL" {
		database = `JOIN (SELECT 'default_database' AS name, 'default_tenant' AS tenant_id) d`
	}
	var all []Collection
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		c, s, indexed, applied := Collection{}, settings{}, any(nil), any(nil)
		err := row.Scan(&c.ID, &c.Name, &c.Database, &c.Tenant, &c.Dimension, &c.VectorSegment, &c.VectorType, &c.MetadataSegment, &indexed, &applied,
			&s.configuration, &s.schema, &s.space, &s.m, &s.ef)
		c.Indexed, c.Applied, c.Parameters = NumberOf(indexed), NumberOf(applied), s.parameters(c.Dimension)
		c.WasCosine = s.space.String == "cosine"
		c.HasForgottenSpace = s.space.Valid && s.space.String != c.Parameters.Space
		c.SpaceAtRisk = s.spaceAtRisk()
		all = append(all, c)
		return err
	}, `SELECT c.id, c.name, d.name, d.tenant_id, coalesce(c.dimension, 0), v.id, v.type, m.id,
			(SELECT seq_id FROM max_seq_id WHERE segment_id = v.id), (SELECT seq_id FROM max_seq_id WHERE segment_id = m.id),
			`+columns["config_json_str"]+`, `+columns["schema_str"]+`,
			(SELECT str_value FROM segment_metadata WHERE segment_id = v.id AND key = 'hnsw:space'),
			(SELECT int_value FROM segment_metadata WHERE segment_id = v.id AND key = 'hnsw:M'),
			(SELECT int_value FROM segment_metadata WHERE segment_id = v.id AND key = 'hnsw:construction_ef')
		FROM collections c `+database+`
		JOIN segments v ON v.collection = c.id AND v.scope = 'VECTOR'
		JOIN segments m ON m.collection = c.id AND m.scope = 'METADATA'
		`+condition+` ORDER BY d.tenant_id, d.name, c.name`, arguments...)
	return all, err
}

// Mergeable is the last entry that both segments of a collection have on disk. Without later entries, the server would bring deleted
// records back at its next start.
func (c *Collection) Mergeable() int64 { return min(c.Indexed, c.Applied) }
