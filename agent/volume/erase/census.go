package erase

import (
	"context"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// cleanTables have no deleted record after an erasure: it has removed them, or the table never has records.
func cleanTables() []string {
	return []string{
		"embeddings", "embedding_metadata", "embedding_metadata_array", "embeddings_queue", "max_seq_id",
		"embedding_fulltext_search_content", "embedding_fulltext_search_data", "embedding_fulltext_search_docsize",
		"embedding_fulltext_search_idx", "embedding_fulltext_search_config", "embedding_fulltext_search",
		"function_chroma_fulltext_content", "function_chroma_fulltext_data", "function_chroma_fulltext_docsize",
		"function_chroma_fulltext_idx", "function_chroma_fulltext_config",
		"embedding_metadata_sparse", "embedding_metadata_sparse_term", "collection_forks", "index_cleanup",
		"collections", "collection_metadata", "segments", "segment_metadata", "databases", "tenants",
		"embeddings_queue_config", "migrations", "acquire_write", "maintenance_log", "sqlite_sequence",
		"function_chroma_history", "function_chroma_collections", "function_chroma_erasures", "function_chroma_leftovers",
		"function_chroma_edits", "function_chroma_deleted", "function_chroma_segments", "function_chroma_settings",
		"function_chroma_batches", "function_chroma_positions", "function_chroma_budget",
	}
}

// KnowsTable says whether an erasure leaves no deleted record in a table.
func KnowsTable(name string) bool { return slices.Contains(cleanTables(), name) }

// accountForTables empties SQLite's statistics, which have samples of values, and returns the other tables that can have deleted data.
// Users can have created them, so they stay.
func accountForTables(ctx context.Context, db sqlite.Writer) (foreign []string, err error) {
	var tables []string
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		tables = append(tables, "")
		return row.Scan(&tables[len(tables)-1])
	}, `SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 ORDER BY name`); err != nil {
		return nil, err
	}
	for _, table := range tables {
		quoted, rows := `"`+strings.ReplaceAll(table, `"`, `""`)+`"`, int64(0)
		switch {
		case KnowsTable(table):
		case strings.HasPrefix(table, "sqlite_stat"):
			err = db.Exec(ctx, `DELETE FROM `+quoted)
		default:
			rows, err = db.Number(ctx, `SELECT EXISTS (SELECT 1 FROM `+quoted+`)`)
		}
		if err != nil {
			return nil, err
		}
		if rows > 0 {
			foreign = append(foreign, table)
		}
	}
	return foreign, nil
}
