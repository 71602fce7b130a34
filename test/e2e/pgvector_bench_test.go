//go:build e2e && linux && bench

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/searches"
)

// startPgvector runs the Postgres in the folder PGVECTOR on the node, with the chunks of a corpus and an index on each key.
func (s *scene) startPgvector(corpus *searches.Corpus) searches.Server {
	s.Helper()
	programs, data := filepath.Join(os.Getenv("PGVECTOR"), "bin"), filepath.Join(s.node.Folder(), "pgvector-"+s.namespace)
	// Postgres refuses to run as root.
	as := func(program string, arguments ...string) []string {
		return append([]string{"unshare", "--ipc", "--map-user=1000", filepath.Join(programs, program), "-D", data}, arguments...)
	}
	s.inside("", as("initdb", "--username=postgres", "--auth=trust")...)
	s.must(os.WriteFile(filepath.Join(data, "pg_hba.conf"), []byte("host postgres all "+cluster.Address+"/32 trust\n"), 0o600))
	s.start(as("postgres", "-h", cluster.Address, "-p", "5440", "-k", "", "-c", "shared_buffers=1GB", "-c", "maintenance_work_mem=1GB",
		"-c", "dynamic_shared_memory_type=sysv", "-c", "hnsw.ef_search=100", "-c", "hnsw.iterative_scan=strict_order")...)
	config, err := pgx.ParseConfig("postgres://postgres@" + cluster.Address + ":5440/postgres?sslmode=disable")
	s.must(err)
	config.DialFunc = s.node.DialContext
	var db *pgx.Conn
	s.waitState("Postgres", time.Minute, eachSecond(func() (string, bool) {
		db, err = pgx.ConnectConfig(s.Context(), config)
		return fmt.Sprint(err), err == nil
	}))
	run := func(statements string) {
		_, err := db.Exec(s.Context(), statements)
		s.must(err)
	}
	keys := []string{"file", "lang", "user", "created", "shelf", "topic"}
	run(`CREATE EXTENSION vector;
		CREATE TABLE chunks (id text, document text, embedding text, file text, lang text, "user" text, created int, shelf int, topic int)`)
	_, err = db.CopyFrom(s.Context(), pgx.Identifier{"chunks"}, append([]string{"id", "document", "embedding"}, keys...),
		pgx.CopyFromSlice(corpus.Count, func(i int) ([]any, error) {
			chunk := corpus.Chunk(i)
			row := []any{chunk.ID, chunk.Document, vectorText(chunk.Vector)}
			for _, key := range keys {
				row = append(row, chunk.Metadata[key])
			}
			return row, nil
		}))
	s.must(err)
	run(fmt.Sprintf(`ALTER TABLE chunks ALTER embedding TYPE vector(%d) USING embedding::vector, ALTER embedding SET STORAGE PLAIN`, corpus.Dimension))
	for _, key := range keys {
		run(`CREATE INDEX ON chunks (` + pgx.Identifier{key}.Sanitize() + `)`)
	}
	run(`CREATE INDEX ON chunks USING hnsw (embedding vector_cosine_ops)`)
	run(`VACUUM ANALYZE chunks`)
	return func(ctx context.Context, search searches.Search) (ids []string, _ error) {
		rows, _ := db.Query(ctx, `SELECT id, document, file, lang, "user", created, shelf, topic, embedding <=> $1::vector AS distance FROM chunks
			WHERE `+search.SQL+fmt.Sprint(` ORDER BY distance LIMIT `, searches.Results), pgx.QueryExecModeExec, vectorText(search.Vector))
		for rows.Next() {
			ids = append(ids, string(rows.RawValues()[0]))
		}
		return ids, rows.Err()
	}
}

func vectorText(vector []float32) string {
	text, _ := json.Marshal(vector)
	return string(text)
}
