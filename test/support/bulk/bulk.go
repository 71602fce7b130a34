// Package bulk fills a database for the benchmarks of backups. It writes the rows that Chroma would write, because Chroma needs many
// minutes for a gigabyte.
package bulk

import (
	"context"
	"database/sql"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"strings"

	_ "modernc.org/sqlite" // The driver with the name sqlite.

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	// Gigabyte is the number of records with which a database has 1 GB.
	Gigabyte = 105_000
	// dimension of OpenAI's embeddings.
	dimension = 1536
)

// Vector of a record. As with real embeddings, the vectors form clusters, and no two have the same bytes.
func Vector(record int) []float32 {
	cluster, own := rand.NewPCG(uint64(record%1000), 1), rand.NewPCG(uint64(record), 2)
	uniform := func(from *rand.PCG) float32 { return float32(int32(from.Uint64())) / math.MaxInt32 }
	vector := make([]float32, dimension)
	for i := range vector {
		vector[i] = 0.04*uniform(cluster) + 0.01*uniform(own)
	}
	return vector
}

// Document of a record, with about 200 characters.
func Document(record int) string {
	random, words := rand.New(rand.NewPCG(uint64(record), 3)), make([]string, 30)
	for i := range words {
		words[i] = strconv.FormatInt(random.Int64N(2000)*7_654_321%(26*36*36*36*36)+10*36*36*36*36, 36)
	}
	return strings.Join(words, " ")
}

// Collection with a number of records, whose IDs are their numbers. The server on the folder writes the first one. It does not know the
// others, so only a restored copy serves them.
func Collection(ctx context.Context, chroma *client.Client, folder, name string, records int) (id string, err error) {
	return Write(ctx, chroma, folder, client.Collection{Name: name}, records, func(record int) Record {
		return Record{ID: strconv.Itoa(record), Vector: Vector(record), Document: Document(record)}
	})
}

// SmallRecords is Collection with IDs of 36 characters, short vectors and documents, and an index that is quick to build.
func SmallRecords(ctx context.Context, chroma *client.Client, folder, name string, records int) (id string, err error) {
	wanted := client.Collection{Name: name, Configuration: []byte(`{"hnsw": {"ef_construction": 8, "max_neighbors": 4}}`)}
	return Write(ctx, chroma, folder, wanted, records, func(record int) Record {
		random := rand.New(rand.NewPCG(uint64(record), 5))
		return Record{
			ID:     fmt.Sprintf("%016x-%019d", rand.NewPCG(uint64(record), 4).Uint64(), record),
			Vector: []float32{random.Float32(), random.Float32(), random.Float32(), random.Float32()}, Document: strconv.Itoa(record),
		}
	})
}

// A Record has no document if that is empty. Its metadata has only texts and integers.
type Record struct {
	ID       string
	Vector   []float32
	Document string
	Metadata map[string]any
}

// AddTo the records of a request, which either all have a document or have none.
func (r Record) AddTo(records *client.Records) {
	records.IDs, records.Embeddings = append(records.IDs, r.ID), append(records.Embeddings, r.Vector)
	if r.Document != "" {
		records.Documents = append(records.Documents, &r.Document)
	}
	if r.Metadata != nil {
		records.Metadatas = append(records.Metadatas, r.Metadata)
	}
}

// logged returns the metadata as the log has it.
func (r Record) logged() ([]byte, error) {
	all := map[string]any{}
	if maps.Copy(all, r.Metadata); r.Document != "" {
		all["chroma:document"] = r.Document
	}
	return json.Marshal(all)
}

// Write is Collection for any records.
func Write(ctx context.Context, chroma *client.Client, folder string, wanted client.Collection, records int, of func(int) Record) (id string, err error) {
	collection, err := chroma.CreateCollection(ctx, wanted)
	if err != nil {
		return "", err
	}
	var first client.Records
	of(0).AddTo(&first)
	if err := chroma.Add(ctx, collection.ID, first); err != nil {
		return "", err
	}
	database, err := sql.Open("sqlite", filepath.Join(folder, sqlite.Database)+
		"?_txlock=immediate&_pragma=busy_timeout(10000)&_pragma=synchronous(off)&_pragma=cache_size(-1000000)")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, database.Close()) }()
	const batch = 5000 // SQLite's WAL stays small.
	for from := 1; from < records; from += batch {
		if err := insert(ctx, database, collection.ID, from, min(from+batch, records), of); err != nil {
			return "", fmt.Errorf("cannot write the records from %d on: %w", from, err)
		}
	}
	return collection.ID, nil
}

// insert records into the log, and from there into the tables.
func insert(ctx context.Context, database *sql.DB, collection string, from, to int, of func(int) Record) error {
	transaction, err := database.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = transaction.Rollback() }() // It fails after the commit.
	logged, stored := 0, 0
	if err := transaction.QueryRowContext(ctx, `SELECT (SELECT max(seq_id) FROM embeddings_queue), (SELECT max(id) FROM embeddings)`).
		Scan(&logged, &stored); err != nil {
		return err
	}
	log, err := transaction.PrepareContext(ctx,
		`INSERT INTO embeddings_queue (operation, topic, id, vector, encoding, metadata) VALUES (0, ?, ?, ?, 'FLOAT32', ?)`)
	if err != nil {
		return err
	}
	defer log.Close()
	for number := from; number < to; number++ {
		record := of(number)
		vector, err := binary.Append(nil, binary.LittleEndian, record.Vector)
		metadata, failed := record.logged()
		if err := errors.Join(err, failed); err != nil {
			return err
		}
		if _, err := log.ExecContext(ctx, "persistent://default/default/"+collection, record.ID, vector, string(metadata)); err != nil {
			return err
		}
	}
	if _, err := transaction.ExecContext(ctx, `
		INSERT INTO embeddings (segment_id, embedding_id, seq_id, created_at)
			SELECT s.id, q.id, q.seq_id, q.created_at FROM segments s, embeddings_queue q
			WHERE s.collection = :collection AND s.scope = 'METADATA' AND q.seq_id > :logged;
		INSERT INTO embedding_metadata (id, key, string_value, int_value)
			SELECT e.id, j.key, iif(j.type = 'text', j.value, NULL), iif(j.type = 'integer', j.value, NULL)
			FROM embeddings e JOIN embeddings_queue q USING (seq_id), json_each(q.metadata) j WHERE e.id > :stored;
		INSERT INTO embedding_fulltext_search (rowid, string_value) SELECT id, string_value FROM embedding_metadata
			WHERE id > :stored AND +key = 'chroma:document';
		INSERT OR REPLACE INTO max_seq_id (segment_id, seq_id)
			SELECT id, (SELECT max(seq_id) FROM embeddings_queue) FROM segments WHERE collection = :collection`,
		sql.Named("collection", collection), sql.Named("logged", logged), sql.Named("stored", stored)); err != nil {
		return err
	}
	return transaction.Commit()
}
