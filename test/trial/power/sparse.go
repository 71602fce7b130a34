//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	collectionsPath = "/tenants/default_tenant/databases/default_database/collections"
	// keyWords has the sparse vectors.
	keyWords = "words"
	// migrationOfForks is the number in sysdb that adds them.
	migrationOfForks = 12
	// groups of records share an index of their sparse vectors.
	groups = 50
)

// wordsOf a record in a revision, as the server returns them. Nil: it has none.
func wordsOf(id, revision int) any {
	if revision == 0 {
		return nil
	}
	return map[string]any{
		"#type": "sparse_vector", "indices": []int{(id + revision) % groups, groups + revision}, "values": []float32{0.5, 1.5},
		"tokens": []string{strconv.Itoa(id), strconv.Itoa(revision)},
	}
}

func createWithSparseIndex(ctx context.Context, chroma *client.Client, name string) error {
	return chroma.Call(ctx, http.MethodPost, collectionsPath, json.RawMessage(fmt.Sprintf(`{"name":%q,"schema":{
		"defaults":{"float_list":{"vector_index":{"enabled":false,"config":{"space":%[2]q}}}},
		"keys":{"#embedding":{"float_list":{"vector_index":{"enabled":true,"config":{"space":%[2]q}}}},
		%[3]q:{"sparse_vector":{"sparse_vector_index":{"enabled":true,"config":{}}}}}}}`, name, collections()[name], keyWords)), nil)
}

func forkExtra(ctx context.Context, chroma *client.Client) error {
	source, err := chroma.Collection(ctx, extra)
	if err != nil {
		return err
	}
	return chroma.Call(ctx, http.MethodPost, collectionsPath+"/"+source.ID+"/fork", map[string]string{"new_name": forked}, nil)
}

// dropUnacknowledgedFork if it is incomplete, as its client would. The server copies the records of a fork in several transactions.
func (w *writer) dropUnacknowledgedFork(ctx context.Context, chroma *client.Client, c clone) error {
	for i := min(c.begun, len(w.writes)) - 1; i >= c.acknowledged; i-- {
		if w.writes[i].verb != fork {
			continue
		}
		collection, err := chroma.Collection(ctx, forked)
		if refusal, refused := errors.AsType[*client.Error](err); refused && refusal.Status == http.StatusNotFound {
			return nil
		} else if err != nil {
			return err
		}
		count, err := chroma.Count(ctx, collection.ID)
		if err == nil && count < len(replay(w.writes[:i])[extra]) && count%1000 == 0 {
			err = chroma.DeleteCollection(ctx, forked)
		}
		return err
	}
	return nil
}

// differInWords compares each sparse vector, and the records that a sparse search finds.
func differInWords(ctx context.Context, chroma *client.Client, collection client.Collection, want map[int]record) string {
	all, err := chroma.Get(ctx, collection.ID, client.Selection{Include: []string{"metadatas"}})
	if err != nil {
		return err.Error()
	}
	wrong, matches := 0, []string{}
	for i, text := range all.IDs {
		id, _ := strconv.Atoi(text) // The records have been compared.
		wanted, err := json.Marshal(wordsOf(id, want[id].words))
		if got, failed := json.Marshal(all.Metadatas[i][keyWords]); err != nil || failed != nil || string(got) != string(wanted) {
			wrong++
		}
		if want[id].words != 0 && (id+want[id].words)%groups == 0 {
			matches = append(matches, text)
		}
	}
	var found struct {
		IDs [][]string `json:"ids"`
	}
	if err := chroma.Call(ctx, http.MethodPost, collectionsPath+"/"+collection.ID+"/search", json.RawMessage(fmt.Sprintf(`{"searches":[{
		"rank":{"$knn":{"key":%q,"limit":%[2]d,"query":{"#type":"sparse_vector","indices":[0],"values":[1]}}},"limit":{"limit":%[2]d}}]}`,
		keyWords, len(matches)+1)), &found); err != nil {
		return err.Error()
	}
	slices.Sort(matches)
	if wrong > 0 || !slices.Equal(matches, slices.Sorted(slices.Values(found.IDs[0]))) {
		return fmt.Sprintf("%d sparse vectors are wrong, and a sparse search finds %d records for %d", wrong, len(found.IDs[0]), len(matches))
	}
	return ""
}

// summary of the first writes, for a server with sparse vectors.
func (w *writer) summary(writes int) string {
	if !w.sparse {
		return ""
	}
	sparse, forks := 0, 0
	for _, one := range w.writes[:writes] {
		if one.verb == fork {
			forks++
		} else if one.words == wordsSet && one.verb != remove {
			sparse++
		}
	}
	return fmt.Sprintf(" (%d with sparse vectors, %d forks)", sparse, forks)
}
