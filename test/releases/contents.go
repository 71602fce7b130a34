package releases

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	tenant    = "default_tenant"
	dimension = 4
	// roundSize is the number of new records in each round. The server writes an index after 50 changes.
	roundSize = 40
)

// A place of a collection, and the distance that its index uses.
type place struct{ database, name, space string }

func places() []place {
	return []place{{"default_database", "articles", "l2"}, {"default_database", "images", "cosine"}, {"archive", "articles", "ip"}}
}

// contents are what a server returns, by DATABASE/COLLECTION.
type contents map[string]collection

type collection struct {
	Definition client.Collection `json:"definition"`
	Records    client.Records    `json:"records"`
	// Nearest records to a vector, and the Matches of a search in documents and metadata.
	Nearest [][]string `json:"nearest"`
	Matches []string   `json:"matches"`
}

// repeatable returns the options of a server whose searches give the same answers after each start.
func repeatable(volume string) server.Options {
	return server.Options{Volume: volume, Environment: []string{server.OneIndexThread}}
}

// create the collections. Their searches visit all records, so an index that was built again gives the same answers.
func create(ctx context.Context, chroma *client.Client) error {
	if err := chroma.Call(ctx, http.MethodPost, "/tenants/"+tenant+"/databases", map[string]string{"name": "archive"}, nil); err != nil {
		return err
	}
	for _, p := range places() {
		configuration := fmt.Sprintf(`{"hnsw": {"space": %q, "sync_threshold": 50, "ef_search": 1000}}`, p.space)
		wanted := client.Collection{Name: p.name, Configuration: json.RawMessage(configuration), Metadata: map[string]any{"owner": "Zoë", "year": 2026}}
		if _, err := chroma.In(tenant, p.database).CreateCollection(ctx, wanted); err != nil {
			return err
		}
	}
	_, err := chroma.CreateCollection(ctx, client.Collection{Name: "empty"})
	return err
}

// write a round of new, changed and deleted records into each collection.
func write(ctx context.Context, chroma *client.Client, round int) error {
	for i, p := range places() {
		random, in := rand.New(rand.NewPCG(uint64(round), uint64(i))), chroma.In(tenant, p.database)
		found, err := in.Collection(ctx, p.name)
		if err != nil {
			return err
		}
		if err := errors.Join(
			in.Add(ctx, found.ID, records(random, round*roundSize, roundSize)),
			in.Update(ctx, found.ID, records(random, round*5, 5)),
			in.Delete(ctx, found.ID, client.Selection{IDs: records(random, 30+round*10, 10).IDs}),
			in.Upsert(ctx, found.ID, records(random, 30+round*10, 3)),
		); err != nil {
			return err
		}
	}
	return nil
}

// spoil records that the third round has added, and add others.
func spoil(ctx context.Context, chroma *client.Client) error {
	for _, p := range places() {
		random, in := rand.New(rand.NewPCG(9, 9)), chroma.In(tenant, p.database)
		found, err := in.Collection(ctx, p.name)
		if err := errors.Join(err,
			in.Delete(ctx, found.ID, client.Selection{IDs: records(random, 2*roundSize, 20).IDs}),
			in.Upsert(ctx, found.ID, records(random, 3*roundSize-10, 20)),
		); err != nil {
			return err
		}
	}
	return nil
}

func records(random *rand.Rand, first, count int) client.Records {
	all, words := client.Records{}, []string{"apple", "pear", "crème brûlée", "Αθήνα"}
	for i := first; i < first+count; i++ {
		vector := make([]float32, dimension)
		for i := range vector {
			vector[i] = float32(random.IntN(2001)-1000) / 1000
		}
		all.IDs = append(all.IDs, fmt.Sprint("record-", i))
		all.Embeddings = append(all.Embeddings, vector)
		all.Documents = append(all.Documents, new(fmt.Sprint(words[random.IntN(len(words))], " ", i)))
		all.Metadatas = append(all.Metadatas, map[string]any{"page": random.IntN(10), "score": 0.5, "draft": i%2 == 0, "word": words[i%len(words)]})
	}
	return all
}

// read all collections of a server.
func read(ctx context.Context, chroma *client.Client) (contents, error) {
	// With round numbers, two records would have the same distance, and their order would be random.
	all, queries := contents{}, [][]float32{{0.9137, 0.4421, -0.5309, 0.1013}, {0.0719, -0.8863, 0.2741, 0.9587}}
	for _, database := range []string{"default_database", "archive"} {
		in := chroma.In(tenant, database)
		definitions, err := in.Collections(ctx)
		if err != nil {
			return nil, err
		}
		for _, definition := range definitions {
			records, unread := in.Get(ctx, definition.ID, client.Selection{Include: []string{"documents", "metadatas", "embeddings"}})
			nearest, unasked := in.Query(ctx, definition.ID, client.Query{Embeddings: queries, Results: 10})
			matches, unmatched := in.Get(ctx, definition.ID, client.Selection{
				Where: map[string]any{"page": map[string]int{"$lt": 5}}, WhereDocument: map[string]any{"$contains": "apple"},
			})
			if err := errors.Join(unread, unasked, unmatched); err != nil {
				return nil, err
			}
			all[database+"/"+definition.Name] = collection{Definition: definition, Records: records, Nearest: nearest.IDs, Matches: matches.IDs}
		}
	}
	return all, nil
}
