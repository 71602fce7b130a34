package continuous

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// hashOfSchema is a part of the format. It leaves out indexes, statistics and the brake, because a step applies with and without them.
// A step also applies while the full-text index is parked, so that index always counts as Chroma creates it.
func hashOfSchema(ctx context.Context, db sqlite.Reader) (string, error) {
	return hashOf(ctx, db, `SELECT sql FROM (
		SELECT name, sql FROM sqlite_schema WHERE type IN ('table', 'trigger') AND name NOT GLOB 'sqlite_stat*' AND name NOT GLOB ?
			AND name NOT GLOB 'embedding_fulltext_search*' AND name NOT GLOB 'function_chroma_fulltext*' AND name != 'function_chroma_old_words'
		UNION ALL SELECT 'embedding_fulltext_search', 'CREATE VIRTUAL TABLE embedding_fulltext_search USING fts5(string_value, tokenize=''trigram'')'
		UNION ALL SELECT 'embedding_fulltext_search_' || column1, 'CREATE TABLE ''embedding_fulltext_search_' || column1 || '''' || column2 FROM (VALUES
			('config', '(k PRIMARY KEY, v) WITHOUT ROWID'), ('content', '(id INTEGER PRIMARY KEY, c0)'), ('data', '(id INTEGER PRIMARY KEY, block BLOB)'),
			('docsize', '(id INTEGER PRIMARY KEY, sz BLOB)'), ('idx', '(segid, term, pgno, PRIMARY KEY(segid, term)) WITHOUT ROWID'))
		) ORDER BY name`, brake.Names)
}
