package continuous

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// The lists of tables are a part of the format.

// visibleTables of the catalog have what clients see.
func visibleTables() []string {
	return []string{
		"tenants", "databases", "collections", "collection_metadata", "segments", "segment_metadata", "collection_forks",
	}
}

// hiddenTables of the catalog also change on an idle server. Their rows wait for the next step with a visible change.
func hiddenTables() []string {
	return []string{
		"max_seq_id", "index_cleanup", "function_chroma_history", "function_chroma_collections", "function_chroma_deleted",
		"function_chroma_segments", "function_chroma_settings", "function_chroma_batches", "function_chroma_positions",
	}
}

const logTable = "embeddings_queue"

// largestRow fits into the memory of the agent beside the server, which needs three copies of it.
const largestRow = 4 << 20

// A table whose rows a step copies as they are. Its first column is the rowid, if it has one that no column names.
type table struct {
	name    string
	columns []string
}

// readTables leaves out those that the database lacks.
func readTables(ctx context.Context, db sqlite.Reader, names ...string) (all []table, err error) {
	for _, name := range names {
		t := table{name: name}
		if err := db.Each(ctx, func(row sqlite.Scanner) error {
			t.columns = append(t.columns, "")
			return row.Scan(&t.columns[len(t.columns)-1])
		}, `SELECT name FROM (SELECT -1 AS cid, 'rowid' AS name FROM pragma_table_list(?1) WHERE NOT wr
				AND (SELECT group_concat(upper(type)) FROM pragma_table_info(?1) WHERE pk) IS NOT 'INTEGER'
			UNION ALL SELECT cid, format('"%w"', name) FROM pragma_table_info(?1)) ORDER BY cid`, name); err != nil {
			return nil, err
		}
		if len(t.columns) > 0 {
			all = append(all, t)
		}
	}
	return all, nil
}

func readCatalog(ctx context.Context, db sqlite.Reader) ([]table, error) {
	return readTables(ctx, db, slices.Concat(visibleTables(), hiddenTables())...)
}

func readLog(ctx context.Context, db sqlite.Reader) (table, error) {
	found, err := readTables(ctx, db, logTable)
	if len(found) == 0 {
		return table{}, cmp.Or(err, chromadb.ErrEmpty)
	}
	return found[0], nil
}

// fits is the condition for rows up to largestRow. SQLite reads only their headers for it.
func (t table) fits() string {
	return fmt.Sprintf("(coalesce(octet_length(%s), 0) <= %d)",
		strings.Join(t.columns, "), 0) + coalesce(octet_length("), largestRow)
}

// tooLarge returns the start of a column of one row that does not fit, among those that match. Empty: all fit.
func (t table) tooLarge(ctx context.Context, db sqlite.Reader, column, condition string, arguments ...any) (
	found string, err error,
) {
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&found) },
		"SELECT quote(substr("+column+", 1, 64)) FROM "+t.name+" WHERE NOT "+t.fits()+" AND "+condition+" LIMIT 1",
		arguments...)
	return found, err
}

// each row that matches a condition, after the name of its table. A row is valid until the next one.
func (t table) each(
	ctx context.Context, db sqlite.Reader, visit func(row []byte) error, condition string, arguments ...any,
) error {
	row, targets := &rowEncoder{}, make([]any, len(t.columns))
	for i := range targets {
		targets[i] = row
	}
	// Without the plus, the driver would convert the text in a column for times.
	return db.Each(ctx, func(columns sqlite.Scanner) error {
		row.text = appendValues(row.text[:0], t.name)
		if err := columns.Scan(targets...); err != nil {
			return err
		}
		return visit(row.text)
	}, "SELECT +"+strings.Join(t.columns, ", +")+" FROM "+t.name+" WHERE "+condition, arguments...)
}

// A rowEncoder takes all columns of a row in turn.
type rowEncoder struct{ text []byte }

func (r *rowEncoder) Scan(value any) error {
	r.text = appendValues(r.text, value)
	return nil
}

// insertRow into the table that it names. The number of an entry can have belonged to a deleted collection.
func insertRow(ctx context.Context, db sqlite.Writer, row []byte, among ...table) error {
	values, err := parseValues(row)
	i := slices.IndexFunc(among, func(t table) bool { return len(values) == 1+len(t.columns) && values[0] == t.name })
	if err != nil || i < 0 {
		return errDamaged
	}
	t := among[i]
	return db.Exec(ctx, "INSERT OR REPLACE INTO "+t.name+" ("+strings.Join(t.columns, ", ")+") VALUES (?"+
		strings.Repeat(", ?", len(t.columns)-1)+")", values[1:]...)
}

// A digest names a row of the catalog. Its first bit says whether the table is visible.
type digest [16]byte

const bitVisible = 0x80

func digestOf(row []byte) digest {
	sum := sha256.Sum256(row)
	sum[0] &^= bitVisible
	for _, name := range visibleTables() {
		if bytes.HasPrefix(row, appendValues(make([]byte, 0, 32), name)) {
			sum[0] |= bitVisible
		}
	}
	return digest(sum[:len(digest{})])
}

func (d digest) visible() bool { return d[0]&bitVisible != 0 }

func (d digest) compare(other digest) int { return bytes.Compare(d[:], other[:]) }

// readCounts of a database. Counting a whole table is much faster than counting its parts, so it subtracts the records
// without a collection.
func readCounts(ctx context.Context, db sqlite.Reader) (found counts, err error) {
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&found.Collections, &found.Records) }, `
		WITH RECURSIVE used (id) AS (SELECT min(segment_id) FROM embeddings
			UNION ALL SELECT (SELECT min(segment_id) FROM embeddings WHERE segment_id > used.id) FROM used WHERE id IS NOT NULL),
		living AS (SELECT s.id FROM segments s JOIN collections c ON c.id = s.collection
			JOIN databases d ON d.id = c.database_id WHERE scope = 'METADATA')
		SELECT (SELECT count(*) FROM living), (SELECT count(*) FROM embeddings)
			- (SELECT count(*) FROM embeddings WHERE segment_id IN (SELECT id FROM used EXCEPT SELECT id FROM living))`)
	return found, err
}
