package trial

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// The collections of a server with sparse vectors. Those of the second server have laterPrefix.
const (
	// sparse has an index of sparse vectors.
	sparse = "sparse"
	// bm25 has such an index that weighs rare words more.
	bm25 = "bm25"
	// fork is a fork of bm25 with changes of its own, where the server has forks.
	fork        = "fork"
	laterPrefix = "later-"
)

const (
	// withoutTerms is the question for all that a server without sparse vectors can return.
	withoutTerms    = "records without their sparse vectors"
	keyTerms        = "terms"
	collectionsPath = "/tenants/default_tenant/databases/default_database/collections"
)

// writeSparse creates the collections with sparse vectors.
func writeSparse(ctx context.Context, chroma *client.Client, prefix string) error {
	var created client.Collection
	for _, index := range []struct{ name, config string }{
		{sparse, `{}`},
		{bm25, `{"bm25": true, "source_key": "#document", "embedding_function": {"type": "known", "name": "chroma_bm25", "config": {}}}`},
	} {
		schema := `{"defaults": {}, "keys": {"` + keyTerms + `": {"sparse_vector": {"sparse_vector_index": {"enabled": true, "config": ` + index.config + `}}}}}`
		wanted := map[string]any{"name": prefix + index.name, "schema": json.RawMessage(schema)}
		if err := chroma.Call(ctx, http.MethodPost, collectionsPath, wanted, &created); err != nil {
			return err
		}
		if err := chroma.Add(ctx, created.ID, withTerms(0, 200, "added")); err != nil {
			return err
		}
		if err := changeSparse(ctx, chroma, created.ID, 10); err != nil {
			return err
		}
	}
	err := chroma.Call(ctx, http.MethodPost, collectionsPath+"/"+created.ID+"/fork", map[string]any{"new_name": prefix + fork}, &created)
	if refusal := (*client.Error)(nil); errors.As(err, &refusal) && refusal.Status == http.StatusNotImplemented {
		return nil
	}
	if err != nil {
		return err
	}
	return changeSparse(ctx, chroma, created.ID, 50)
}

// writeSparseLater writes with the second server, also to the collections of the first if it has some.
func writeSparseLater(ctx context.Context, chroma *client.Client, exist bool) error {
	if err := writeSparse(ctx, chroma, laterPrefix); err != nil || !exist {
		return err
	}
	for _, name := range []string{sparse, bm25} {
		collection, err := chroma.Collection(ctx, name)
		if err != nil {
			return err
		}
		if err := changeSparse(ctx, chroma, collection.ID, 190); err != nil {
			return err
		}
	}
	return nil
}

// changeSparse deletes, replaces and adds records from a number on.
func changeSparse(ctx context.Context, chroma *client.Client, collection string, first int) error {
	if err := chroma.Delete(ctx, collection, client.Selection{IDs: []string{id(first), id(first + 1), id(first + 5)}}); err != nil {
		return err
	}
	return chroma.Upsert(ctx, collection, withTerms(first+5, 20, "replaced"))
}

// withTerms are numbered records with sparse vectors. No two have the same weight, so a search has one right order.
func withTerms(first, count int, note string) client.Records {
	made := numbered(first, count, note)
	for i, metadata := range made.Metadatas {
		number := first + i
		weight := float32(1+number+256*len(note)) / 1024
		metadata[keyTerms] = terms([]int{number % 7, 10 + number%3, 100 + number}, weight, 0.5, 1)
	}
	return made
}

func terms(indices []int, values ...float32) map[string]any {
	return map[string]any{"#type": "sparse_vector", "indices": indices, "values": values}
}

// sparseQuestions returns what is asked in addition about a collection with sparse vectors.
func sparseQuestions(chroma *client.Client, collection client.Collection) map[string]func(context.Context) (any, error) {
	if !hasTerms(collection.Name) {
		return nil
	}
	path := collectionsPath + "/" + collection.ID
	search := func(rank any) func(context.Context) (any, error) {
		return func(ctx context.Context) (any, error) {
			var found struct {
				IDs    [][]string   `json:"ids"`
				Scores [][]*float32 `json:"scores"`
			}
			one := map[string]any{"rank": rank, "limit": map[string]any{"limit": 10}, "select": map[string]any{"keys": []string{"#score"}}}
			if err := chroma.Call(ctx, http.MethodPost, path+"/search", map[string]any{"searches": []any{one}}, &found); err != nil {
				return nil, err
			}
			if len(found.IDs) == 0 || len(found.IDs[0]) == 0 {
				return refused + "the search finds nothing", nil
			}
			return client.Neighbours{IDs: found.IDs, Distances: found.Scores}, nil
		}
	}
	nearest := func(key string, query any) any {
		return map[string]any{"$knn": map[string]any{"key": key, "query": query, "limit": 300, "default": 10}}
	}
	byTerms := nearest(keyTerms, terms([]int{3, 11}, 1, 0.25))
	all := map[string]func(context.Context) (any, error){
		withoutTerms: func(ctx context.Context) (any, error) {
			found, err := chroma.Get(ctx, collection.ID, client.Selection{Include: []string{"documents", "metadatas", "embeddings"}})
			for _, metadata := range found.Metadatas {
				delete(metadata, keyTerms)
			}
			return sorted(found), err
		},
		"sparse search": search(byTerms),
		"hybrid search": search(map[string]any{"$sum": []any{byTerms, nearest("#embedding", vector(1, "query"))}}),
	}
	if strings.HasSuffix(collection.Name, fork) {
		all["number of forks"] = func(ctx context.Context) (count any, err error) {
			err = chroma.Call(ctx, http.MethodGet, path+"/fork_count", nil, &count)
			return count, err
		}
	}
	return all
}

// KeepsDense says whether a server has returned all but the sparse vectors as before, and has taken writes.
func (o Observation) KeepsDense() bool {
	for name, questions := range o.Questions {
		if !hasTerms(name) || slices.Contains(questions, withoutTerms) {
			return false
		}
	}
	return len(o.Details) == len(o.Questions)
}

// hasTerms says whether a collection has sparse vectors.
func hasTerms(collection string) bool {
	name := strings.TrimPrefix(collection, laterPrefix)
	return name == sparse || name == bm25 || name == fork
}
