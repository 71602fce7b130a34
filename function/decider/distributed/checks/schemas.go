package checks

import (
	"context"
	"regexp"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// foreignObjects are what Atlas refuses before its first migration: other schemas, and tables in public. It ignores
// what belongs to an extension. Chroma's own tables show that a migration has begun.
const foreignObjects = `SELECT name FROM (
	SELECT 'schema ' || nspname AS name, tableoid AS catalog, oid AS id FROM pg_namespace WHERE nspname !~ '^pg_'
		AND nspname NOT IN ('public', 'information_schema', 'crdb_internal', 'atlas_schema_revisions')
	UNION SELECT 'table ' || relname, tableoid, oid FROM pg_class
		WHERE relnamespace = to_regnamespace('public') AND relkind IN ('r', 'p') AND has_table_privilege(oid, 'SELECT')
	) found WHERE to_regclass('collection_metadata') IS NULL
	AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = catalog AND objid = id AND deptype = 'e')
	ORDER BY name LIMIT 5`

// objectPattern allows only plain names, because any server can answer.
var objectPattern = regexp.MustCompile(`^(schema|table) [\w-]{1,63}$`)

// foreignFinding says why the first migration would fail. If the query fails, the migration decides.
func foreignFinding(ctx context.Context, conn *pgconn.PgConn) finding.Finding {
	found, _ := rows(ctx, conn, foreignObjects)
	if len(found) == 0 {
		return finding.Finding{}
	}
	names := make([]string, len(found))
	for i, row := range found {
		names[i] = "a schema or table with an unusual name"
		if len(row) == 1 && objectPattern.Match(row[0]) {
			names[i] = string(row[0])
		}
	}
	return finding.New(finding.DatabaseNotEmpty, finding.Facts{"contents": finding.Few(names)})
}
