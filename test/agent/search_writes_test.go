package agent

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestNoAnswerHasAChangedRecord lets ten records pass between two users, each time with a new text, and deletes and adds ten others.
// All of them are the nearest records of each search.
func TestNoAnswerHasAChangedRecord(t *testing.T) {
	skip.Below(t, level.Merge)
	s := startSearching(t, version, t.TempDir())
	chroma := clientWith(s.proxy, token)
	in, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "shared"})
	must(t, err)
	recordsOf := func(user string, from, to int) (records client.Records) {
		for i := from; i < to; i++ {
			records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{float32(i), 0})
			records.Documents = append(records.Documents, new("of "+user))
			records.Metadatas = append(records.Metadatas, object{"user": user, "hot": i < 20, "tags": []string{user}})
		}
		return records
	}
	must(t, chroma.Add(t.Context(), in.ID, recordsOf("a", 0, 1500)))

	const rounds = 50
	var writers, readers sync.WaitGroup
	var isDone atomic.Bool
	writers.Go(func() {
		for round := range 2 * rounds {
			if err := chroma.Upsert(t.Context(), in.ID, recordsOf([]string{"b", "a"}[round%2], 0, 10)); err != nil {
				t.Error(err)
			}
		}
	})
	writers.Go(func() {
		for range rounds {
			records := recordsOf("a", 10, 20)
			if err := chroma.Delete(t.Context(), in.ID, client.Selection{IDs: records.IDs}); err != nil {
				t.Error(err)
			}
			if err := chroma.Add(t.Context(), in.ID, records); err != nil {
				t.Error(err)
			}
		}
	})
	for name, where := range map[string]object{"few": {"$and": []any{object{"user": "a"}, object{"hot": true}}}, "many": {"user": "a"}, "all": nil} {
		readers.Go(func() {
			for !isDone.Load() && !t.Failed() {
				var found struct {
					Documents [][]string
					Metadatas [][]struct{ Tags []string }
				}
				body := object{"query_embeddings": [][]float32{{0, 0}}, "n_results": 20, "where": where}
				if err := chroma.Call(t.Context(), http.MethodPost, routeOf(in, "query"), body, &found); err != nil {
					t.Error(name, err)
					return
				}
				for i, document := range found.Documents[0] {
					if tags := found.Metadatas[0][i].Tags; len(tags) != 1 || document != "of "+tags[0] || where != nil && document != "of a" {
						t.Errorf("%s: got the document %q with the tags %q", name, document, tags)
					}
				}
			}
		})
	}
	writers.Wait()
	isDone.Store(true)
	readers.Wait()
}

// TestSearchReachesEachMatch has vectors of very different lengths in the space ip. Chroma's index then has no path to most records.
func TestSearchReachesEachMatch(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, flag := range []string{"--only-corrections=false", "--only-corrections"} {
		s := startSearching(t, version, t.TempDir(), flag)
		chroma := clientWith(s.proxy, token)
		in, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "lengths", Metadata: object{"hnsw:space": "ip"}})
		must(t, err)
		var records client.Records
		for i := range 3000 {
			vector := s.vector()
			for j := range vector { // The short vectors are the hardest to reach.
				vector[j] *= []float32{0.0001, 1}[min(1, i%4)]
			}
			records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, vector)
			records.Metadatas = append(records.Metadatas, object{"file": i / 10, "short": i%4 == 0})
		}
		must(t, chroma.Add(t.Context(), in.ID, records))
		count := func(of *client.Client, where object, results int) int {
			var found client.Neighbours
			body := object{"query_embeddings": [][]float32{s.vector()}, "n_results": results, "where": where, "include": []any{}}
			must(t, of.Call(t.Context(), http.MethodPost, routeOf(in, "query"), body, &found))
			return len(found.IDs[0])
		}
		counts := func(of *client.Client) []int {
			return []int{count(of, object{"file": 7}, 10), count(of, object{"short": true}, 200), count(of, object{"short": true}, 100_000)}
		}
		want := []int{10, 200, 750}
		if diff := cmp.Diff(want, counts(chroma)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", flag, diff)
		}
		if alone := counts(client.New(s.direct)); slices.Equal(want, alone) {
			t.Errorf("Chroma alone finds %v too, so this data tests nothing", alone)
		}
	}
}

// TestFiltersStayRightBesideLargeRequests has clients that stall in the middle of large bodies, which take all memory for bodies.
func TestFiltersStayRightBesideLargeRequests(t *testing.T) {
	skip.Below(t, level.Merge)
	s := startSearching(t, version, t.TempDir())
	in, _ := s.fill("l2")
	for range 12 {
		connection, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.TrimPrefix(s.proxy, "http://"))
		must(t, err)
		context.AfterFunc(t.Context(), func() { _ = connection.Close() })
		_, err = fmt.Fprintf(connection, "POST /api/v2%s HTTP/1.1\r\nHost: chroma\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n",
			routeOf(in, "query"), token, 2<<20)
		must(t, err)
		go func() { _, _ = io.WriteString(connection, strings.Repeat(" ", 2<<20-1)) }()
	}
	vector := `"query_embeddings":[[` + strings.Repeat("0.5,", searchDimension-1) + `1]]`
	for range 20 {
		s.query(s.proxy, in, `{"where":{"file":3},`+vector+`}`)
	}
	if got := s.answeredByAgent(); got != 20 {
		t.Errorf("the agent has answered %d of 20 searches", got)
	}
	padded := `"include":[],"where":{"file":{"$lt":0.5}}` + strings.Repeat(" ", 9<<20)
	if got := s.collectionAt(s.proxy, in).IDs("get", padded); len(got) != 20 {
		t.Errorf("want the 20 records of file 0 for a body that fits into no memory, got %d", len(got))
	}
}
