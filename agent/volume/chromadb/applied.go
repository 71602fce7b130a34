package chromadb

import (
	"context"
	"crypto/md5" //nolint:gosec // Chroma has chosen the hash.
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// At its start, a server compares each row of the table migrations with its own script and the MD5 hash of that script.
// It panics at a difference, and when it runs a script for the second time.

// ErrMigration says that no known server starts with the rows of the table migrations.
var ErrMigration = errors.New("the server cannot start with the table migrations of " + sqlite.Database)

// A migrationID is the key of a row.
type migrationID struct {
	folder  string
	version int
}

func (id migrationID) String() string { return fmt.Sprint(id.folder, " ", id.version) }

// A sharedMigration is the same in all releases of Chroma and VecturaDB that have it.
type sharedMigration struct {
	id   migrationID
	hash string
	// The table has the column once the script has run. They are empty if the script leaves no such trace.
	table, column string
}

func sharedMigrations() []sharedMigration {
	const queue, metadata, system = "embeddings_queue", "metadb", "sysdb"
	return []sharedMigration{
		{migrationID{queue, 1}, "d3755dfd232be8e8301f4d7fcfb3a486", "embeddings_queue", "seq_id"},
		{migrationID{queue, 2}, "8fbfe4ffb3e57f1d8bfdc58510a82e85", "embeddings_queue_config", "id"},
		{migrationID{metadata, 1}, "2b4cf52c4bb2676e21d6860a4409f856", "embeddings", "id"},
		{migrationID{metadata, 2}, "12a570f7121b3a8ce750a2a7c36da20f", "embedding_metadata", "bool_value"},
		{migrationID{metadata, 3}, "f97ad6334aeaa8f419f01110b648b97a", "embedding_fulltext_search", "string_value"},
		{migrationID{metadata, 4}, "fb36603a45ee2cd0254cef3ef86585e8", "", ""},
		{migrationID{metadata, 5}, "0e9de46758761b373ce682925edcc326", "", ""},
		{migrationID{metadata, 6}, "e026f01ea92c1baa1493f4ad5ca7cfe7", "", ""},
		{migrationID{system, 1}, "38352d725ad1c16074fac420b22b4633", "collections", "id"},
		{migrationID{system, 2}, "2913cb6a503055a95f625448037e8912", "segments", "id"},
		{migrationID{system, 3}, "42d22d0574d31d419c2a0e7f625c93aa", "collections", "dimension"},
		{migrationID{system, 4}, "048867ce8fcdefe4023c7110e4433591", "", ""},
		{migrationID{system, 5}, "b1367c826b8fba5f96f27befdc1d42d2", "", ""},
		{migrationID{system, 6}, "4eea7468935bf25d4604a0fed2366116", "collection_metadata", "bool_value"},
		{migrationID{system, 7}, "1c7e63bba346a42a18b6ab7f1c989bed", "collections", "config_json_str"},
		{migrationID{system, 8}, "0a0e7e93111a01789addf64961c6127c", "maintenance_log", "id"},
		{migrationID{system, 9}, "054355aef9e63702bf54ea29e61563f1", "", ""},
		{migrationID{system, 10}, "5c3a5ac4b79df76799b4721827ed5e1d", "collections", "schema_str"},
	}
}

// An appliedMigration is a row of the table migrations.
type appliedMigration struct {
	id           migrationID
	script, hash string
	// isText is false if a column has a BLOB, which the server cannot read.
	isText bool
}

func hashOf(script string) string {
	return fmt.Sprintf("%x", md5.Sum([]byte(script))) //nolint:gosec // Chroma has chosen the hash.
}

// desired returns the row as the server expects it. Only a row that some server compares can be wrong.
func (m appliedMigration) desired(compared bool) (appliedMigration, error) {
	script := strings.ReplaceAll(m.script, "\r\n", "\n")
	desired, shared := appliedMigration{id: m.id, script: script, hash: hashOf(script), isText: true}, sharedMigrations()
	genuine := m.hash == hashOf(m.script) || m.hash == fmt.Sprintf("%x", sha256.Sum256([]byte(m.script)))
	if i := slices.IndexFunc(shared, func(s sharedMigration) bool { return s.id == m.id }); i >= 0 {
		genuine = shared[i].hash == desired.hash
	}
	switch {
	case genuine:
		return desired, nil
	case compared:
		return m, fmt.Errorf("%w: the row %s has another script than the server", ErrMigration, m.id)
	}
	return m, nil
}

// A Conversion has rows with the server's own scripts in another form: with SHA-256 hashes, for example.
type Conversion []appliedMigration

// CheckApplied returns the rows to convert before a server starts, or an ErrMigration if that cannot help.
func CheckApplied(ctx context.Context, db sqlite.Reader) (conversion Conversion, err error) {
	var rows []appliedMigration
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		m := appliedMigration{}
		err := row.Scan(&m.id.folder, &m.id.version, &m.script, &m.hash, &m.isText)
		rows = append(rows, m)
		return err
	}, `SELECT dir, version, sql, hash, 'blob' NOT IN (typeof(dir), typeof(filename), typeof(sql), typeof(hash))
		FROM migrations ORDER BY CAST(dir AS TEXT), version`); err != nil {
		return nil, fmt.Errorf("cannot read the migrations: %w", err)
	}
	sparse, err := db.Has(ctx, tableTerms, "dim")
	if err != nil {
		return nil, err
	}
	known, last := Migrations(Migrations{Sparse: sparse}.newest().Migrations).byFolder(), map[string]int{}
	for _, row := range rows {
		last[row.id.folder]++
		next := migrationID{row.id.folder, last[row.id.folder]}
		compared := next.version <= known[next.folder]
		if compared && row.id != next {
			return nil, fmt.Errorf("%w: the row %s is missing", ErrMigration, next)
		}
		desired, err := row.desired(compared)
		if err != nil {
			return nil, err
		}
		if desired != row {
			conversion = append(conversion, desired)
		}
	}
	return conversion, checkUnrecorded(ctx, db, last)
}

// checkUnrecorded looks for a script that has run, although it comes after the last row of its folder.
func checkUnrecorded(ctx context.Context, db sqlite.Reader, last map[string]int) error {
	for _, m := range sharedMigrations() {
		if m.table == "" || m.id.version <= last[m.id.folder] {
			continue
		}
		if ran, err := db.Has(ctx, m.table, m.column); err != nil {
			return err
		} else if ran {
			return fmt.Errorf("%w: the row %s is missing, although its script has run", ErrMigration, m.id)
		}
	}
	return nil
}

// Apply writes all rows, or none.
func (c Conversion) Apply(ctx context.Context, db sqlite.Writer) error {
	return db.Transaction(ctx, func() error {
		for _, m := range c {
			if err := db.Exec(ctx, `UPDATE migrations SET dir = ?1, filename = CAST(filename AS TEXT), sql = ?3, hash = ?4
				WHERE CAST(dir AS TEXT) = ?1 AND version = ?2`, m.id.folder, m.id.version, m.script, m.hash); err != nil {
				return fmt.Errorf("cannot convert the hash of the migration %s to MD5: %w", m.id, err)
			}
		}
		return nil
	})
}
