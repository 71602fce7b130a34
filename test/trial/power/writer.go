//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// writer of a server, one write after the other.
type writer struct {
	mutex sync.Mutex
	// writes that were acknowledged.
	writes []write
	// features of the server.
	sparse, forks bool
}

func (w *writer) acknowledged() int {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return len(w.writes)
}

// write until the context ends. A write that has begun ends too, so that it is known whether the server has it.
func (w *writer) write(ctx context.Context, server string, random *rand.Rand) error {
	chroma, now := client.New(server), replay(w.writes)
	for ctx.Err() == nil {
		next := now.next(random, len(w.writes)+1)
		if w.sparse {
			next = now.nextWithSparse(random, len(w.writes)+1, w.forks)
		}
		if err := send(context.WithoutCancel(ctx), chroma, next, w.sparse); err != nil {
			return err
		}
		now.apply(next)
		w.mutex.Lock()
		w.writes = append(w.writes, next)
		w.mutex.Unlock()
	}
	return nil
}

func send(ctx context.Context, chroma *client.Client, w write, sparse bool) error {
	if w.verb == create && sparse {
		return createWithSparseIndex(ctx, chroma, w.collection)
	}
	if w.verb == fork {
		return forkExtra(ctx, chroma)
	}
	if w.verb == create {
		_, err := chroma.CreateCollection(ctx, client.Collection{
			Name: w.collection, Configuration: json.RawMessage(`{"hnsw":{"space":"` + collections()[w.collection] + `"}}`),
		})
		return err
	}
	if w.verb == drop {
		return chroma.DeleteCollection(ctx, w.collection)
	}
	collection, err := chroma.Collection(ctx, w.collection)
	if err != nil {
		return err
	}
	sent := client.Records{}
	for _, id := range w.ids {
		document := strconv.Itoa(w.revision)
		sent.IDs, sent.Documents = append(sent.IDs, strconv.Itoa(id)), append(sent.Documents, &document)
		if w.words != wordsKept {
			sent.Metadatas = append(sent.Metadatas, map[string]any{keyWords: wordsOf(id, record{}.after(w).words)})
		}
		if !w.text {
			sent.Embeddings = append(sent.Embeddings, vectorOf(id, w.revision))
		}
	}
	switch w.verb {
	case add:
		return chroma.Add(ctx, collection.ID, sent)
	case upsert:
		return chroma.Upsert(ctx, collection.ID, sent)
	case update:
		return chroma.Update(ctx, collection.ID, sent)
	default:
		return chroma.Delete(ctx, collection.ID, client.Selection{IDs: sent.IDs})
	}
}

// compare the records of a server after a power failure. It must have all acknowledged writes, and can have the one that had begun. It
// returns the number of writes that the server has.
func (w *writer) compare(ctx context.Context, server string, c clone) (writes int, difference string) {
	chroma := client.New(server)
	if err := w.dropUnacknowledgedFork(ctx, chroma, c); err != nil {
		return 0, err.Error()
	}
	for writes = min(c.begun, len(w.writes)); writes >= c.acknowledged; writes-- {
		if difference = differ(ctx, chroma, replay(w.writes[:writes]), w.sparse); difference == "" {
			return writes, ""
		}
	}
	return 0, difference
}

// differ says how the records of a server differ from the wanted ones.
func differ(ctx context.Context, chroma *client.Client, want records, sparse bool) string {
	all, err := chroma.Collections(ctx)
	if err != nil {
		return err.Error()
	}
	if len(all) != len(want) {
		return fmt.Sprintf("%d collections instead of %d", len(all), len(want))
	}
	for _, collection := range all {
		problem := differIn(ctx, chroma, collection, want[collection.Name])
		if problem == "" && sparse {
			problem = differInWords(ctx, chroma, collection, want[collection.Name])
		}
		if problem != "" {
			return collection.Name + ": " + problem
		}
	}
	return ""
}

func differIn(ctx context.Context, chroma *client.Client, collection client.Collection, want map[int]record) string {
	count, wrong, searches, missed := 0, 0, 0, 0
	for {
		page, err := chroma.Get(ctx, collection.ID, client.Selection{Include: []string{"embeddings", "documents"}, Limit: 1000, Offset: count})
		if err != nil {
			return err.Error()
		}
		if len(page.IDs) == 0 {
			break
		}
		for i, text := range page.IDs {
			id, err := strconv.Atoi(text)
			r := want[id]
			if err != nil || r.document == 0 || *page.Documents[i] != strconv.Itoa(r.document) || !equal(page.Embeddings[i], vectorOf(id, r.vector)) {
				wrong++
			}
		}
		// With inner products, a record is not the nearest one to itself.
		if collections()[collection.Name] != "ip" {
			found, err := chroma.Query(ctx, collection.ID, client.Query{Embeddings: page.Embeddings[:min(20, len(page.IDs))], Results: 1})
			if err != nil {
				return err.Error()
			}
			for i, ids := range found.IDs {
				searches++
				if len(ids) == 0 || ids[0] != page.IDs[i] {
					missed++
				}
			}
		}
		count += len(page.IDs)
	}
	if count != len(want) || wrong > 0 || missed > searches/10 {
		return fmt.Sprintf("%d records instead of %d, %d of them wrong, %d of %d searches missed", count, len(want), wrong, missed, searches)
	}
	return differInFilter(ctx, chroma, collection, want)
}

// differInFilter tests the copy of the documents in the full-text index, which only filters read.
func differInFilter(ctx context.Context, chroma *client.Client, collection client.Collection, want map[int]record) string {
	matches, err := chroma.Get(ctx, collection.ID, client.Selection{WhereDocument: map[string]any{"$contains": "1"}, Include: []string{"documents"}})
	if err != nil {
		return err.Error()
	}
	var matching []string
	for id, r := range want {
		if strings.Contains(strconv.Itoa(r.document), "1") {
			matching = append(matching, strconv.Itoa(id))
		}
	}
	slices.Sort(matching)
	if slices.Sort(matches.IDs); !slices.Equal(matching, matches.IDs) {
		return fmt.Sprintf("a filter on documents finds %d records, which are not the %d that match", len(matches.IDs), len(matching))
	}
	return ""
}

func equal(a, b []float32) bool {
	for i := range a {
		// An index for cosine rounds its vectors.
		if math.Abs(float64(a[i]-b[i])) > 1e-5 {
			return false
		}
	}
	return len(a) == len(b)
}
