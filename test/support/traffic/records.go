package traffic

import (
	"context"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const dimension = 96

// vectorOf a text, in place of an embedding model.
func (r *run) vectorOf(text string) []float32 {
	hash := fnv.New64()
	hash.Write([]byte(text))
	random, vector := rand.New(rand.NewPCG(r.Seed, hash.Sum64())), make([]float32, dimension)
	for i := range vector {
		vector[i] = float32(random.IntN(2001)-1000) / 1000
	}
	return vector
}

func documentOf(text string) string { return strings.Repeat(text+" is a part of the text. ", 12) }

// A record has an ID, and a text from which its vector and its document follow.
type record struct{ id, text string }

// batch of records with the same metadata.
func (s session) batch(metadata map[string]any, records ...record) (out client.Records) {
	size := 0
	for _, r := range records {
		document := documentOf(r.text)
		out.IDs, out.Embeddings = append(out.IDs, r.id), append(out.Embeddings, s.run.vectorOf(r.text))
		out.Documents, out.Metadatas = append(out.Documents, &document), append(out.Metadatas, metadata)
		size += 4*dimension + len(document)
	}
	s.run.note(func(result *Result) { result.Written += int64(size) })
	return out
}

// search for a question, and check each distance. The function textOf returns the text of an ID that may be found.
func (s session) search(
	ctx context.Context, collection, question string, where map[string]any, textOf func(id string) (string, bool),
) (ids []string, answered bool) {
	vector := s.run.vectorOf(question)
	found, err := s.Query(ctx, collection, client.Query{Embeddings: [][]float32{vector}, Results: 5, Where: where})
	if !s.ok("query", err) {
		return nil, false
	}
	for i, id := range found.IDs[0] {
		text, exists := textOf(id)
		want := 0.0
		for j, value := range s.run.vectorOf(text) {
			want += math.Pow(float64(value-vector[j]), 2)
		}
		if got := float64(*found.Distances[0][i]); !exists || math.Abs(got-want) > 1e-3*want {
			s.wrongf("the search %q found %s (exists: %t) at the distance %v, not %v", question, id, exists, got, want)
		}
	}
	return found.IDs[0], true
}

// expect that a selection has exactly these texts, by their IDs.
func (s session) expect(
	ctx context.Context, name, collection string, selection client.Selection, want map[string]string,
) {
	selection.Include = []string{"embeddings", "documents", "metadatas"}
	got, err := s.Get(ctx, collection, selection)
	if !s.ok("get", err) {
		return
	}
	s.answered(name, got)
	if len(got.IDs) != len(want) {
		s.wrongf("%s has %d records instead of %d", name, len(got.IDs), len(want))
	}
	for i, id := range got.IDs {
		text, exists := want[id]
		isSame := exists && got.Documents[i] != nil && *got.Documents[i] == documentOf(text)
		if !isSame || !slices.Equal(got.Embeddings[i], s.run.vectorOf(text)) {
			s.wrongf("%s has the record %s, which differs from its last write", name, id)
		}
	}
}
