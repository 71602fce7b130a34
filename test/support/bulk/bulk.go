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
	return fill(ctx, chroma, folder, client.Collection{Name: name}, records, shape{id: strconv.Itoa, vector: Vector, document: Document})
}

// SmallRecords is Collection with IDs of 36 characters, short vectors and documents, and an index that is quick to build.
func SmallRecords(ctx context.Context, chroma *client.Client, folder, name string, records int) (id string, err error) {
	wanted := client.Collection{Name: name, Configuration: []byte(`{"hnsw": {"ef_construction": 8, "max_neighbors": 4}}`)}
	return fill(ctx, chroma, folder, wanted, records, shape{
		id: func(record int) string {
			return fmt.Sprintf("%016x-%019d", rand.NewPCG(uint64(record), 4).Uint64(), record)
		},
		vector: func(record int) []float32 {
			random := rand.New(rand.NewPCG(uint64(record), 5))
			return []float32{random.Float32(), random.Float32(), random.Float32(), random.Float32()}
		},
		document: strconv.Itoa,
	})
}

// A shape gives the parts of a record from its number.
type shape struct {
	id, document func(record int) string
	vector       func(record int) []float32
	// metadata has only texts. Either it or the document is nil.
	metadata func(record int) map[string]any
}

// WithMetadata is Collection for records without a document, whose metadata has only texts.
func WithMetadata(
	ctx context.Context, chroma *client.Client, folder string, wanted client.Collection, records int,
	id func(record int) string, vector func(record int) []float32, metadata func(record int) map[string]any,
) error {
	_, err := fill(ctx, chroma, folder, wanted, records, shape{id: id, vector: vector, metadata: metadata})
	return err
}

// logged returns the metadata of a record as the log has it.
func (s shape) logged(record int) ([]byte, error) {
	if s.metadata != nil {
		return json.Marshal(s.metadata(record))
	}
	return json.Marshal(map[string]string{"chroma:document": s.document(record)})
}

func fill(ctx context.Context, chroma *client.Client, folder string, wanted client.Collection, records int, of shape) (id string, err error) {
	collection, err := chroma.CreateCollection(ctx, wanted)
	if err != nil {
		return "", err
	}
	first := client.Records{IDs: []string{of.id(0)}, Embeddings: [][]float32{of.vector(0)}}
	if of.metadata != nil {
		first.Metadatas = []map[string]any{of.metadata(0)}
	} else {
		first.Documents = []*string{new(of.document(0))}
	}
	if err := chroma.Add(ctx, collection.ID, first); err != nil {
		return "", err
	}
	database, err := sql.Open("sqlite", filepath.Join(folder, sqlite.Database)+"?_txlock=immediate&_pragma=busy_timeout(10000)&_pragma=synchronous(off)")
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
func insert(ctx context.Context, database *sql.DB, collection string, from, to int, of shape) error {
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
	for record := from; record < to; record++ {
		vector, err := binary.Append(nil, binary.LittleEndian, of.vector(record))
		metadata, failed := of.logged(record)
		if err := errors.Join(err, failed); err != nil {
			return err
		}
		if _, err := log.ExecContext(ctx, "persistent://default/default/"+collection, of.id(record), vector, string(metadata)); err != nil {
			return err
		}
	}
	if _, err := transaction.ExecContext(ctx, `
		INSERT INTO embeddings (segment_id, embedding_id, seq_id, created_at)
			SELECT s.id, q.id, q.seq_id, q.created_at FROM segments s, embeddings_queue q
			WHERE s.collection = :collection AND s.scope = 'METADATA' AND q.seq_id > :logged;
		INSERT INTO embedding_metadata (id, key, string_value)
			SELECT e.id, j.key, j.value FROM embeddings e JOIN embeddings_queue q USING (seq_id), json_each(q.metadata) j WHERE e.id > :stored;
		INSERT INTO embedding_fulltext_search (rowid, string_value) SELECT id, string_value FROM embedding_metadata
			WHERE id > :stored AND +key = 'chroma:document';
		INSERT OR REPLACE INTO max_seq_id (segment_id, seq_id)
			SELECT id, (SELECT max(seq_id) FROM embeddings_queue) FROM segments WHERE collection = :collection`,
		sql.Named("collection", collection), sql.Named("logged", logged), sql.Named("stored", stored)); err != nil {
		return err
	}
	return transaction.Commit()
}
