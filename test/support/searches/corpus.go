// Package searches has the data and the filters with which the benchmarks of searches compare servers.
package searches

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/tphakala/simd/f32"

	"github.com/function-chroma/function-chroma/test/support/bulk"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// Like the embeddings of texts, the vectors form topics, and most of their differences are in a few directions.
const topics, directions = 20, 24

// A Corpus has chunks of files. Each chunk follows from its number.
type Corpus struct {
	Name             string
	Count, Dimension int
	// Bare chunks have no document, and only the keys file and lang.
	Bare bool

	basis, centers, vectors [][]float32
}

// New returns a corpus with its vectors.
func New(name string, count, dimension int, bare bool) *Corpus {
	c := &Corpus{Name: name, Count: count, Dimension: dimension, Bare: bare}
	random := rand.New(rand.NewPCG(1, 0))
	for range directions {
		c.basis = append(c.basis, normal(random, dimension))
	}
	for range topics {
		c.centers = append(c.centers, normal(random, directions))
	}
	for i := range count {
		c.vectors = append(c.vectors, c.vector(i, topicOf(i)))
	}
	return c
}

func normal(random *rand.Rand, dimension int) []float32 {
	vector := make([]float32, dimension)
	for i := range vector {
		vector[i] = float32(random.NormFloat64())
	}
	return vector
}

func randomOf(number, purpose int) *rand.Rand {
	return rand.New(rand.NewPCG(uint64(number), uint64(purpose)))
}

// topicOf a chunk is that of its file.
func topicOf(chunk int) int { return randomOf(chunk/20, 1).IntN(topics) }

// vector of length 1.
func (c *Corpus) vector(seed, topic int) []float32 {
	random := randomOf(seed, 2)
	vector := normal(random, c.Dimension)
	for i, share := range normal(random, directions) {
		f32.AddScaled(vector, share+c.centers[topic][i]/2, c.basis[i])
	}
	f32.Normalize(vector, vector)
	return vector
}

// Query returns the vector of a round. No chunk has it.
func (c *Corpus) Query(round int) []float32 { return c.vector(-1-round, round%topics) }

// valueOf a key in a chunk. Only the topic has anything to do with the vector.
func (c *Corpus) valueOf(key string, chunk int) any {
	among := func(purpose, values int) int { return randomOf(chunk, purpose).IntN(max(1, values)) }
	switch key {
	case "file":
		return fmt.Sprintf("/manuals/file-%d.pdf", chunk/20)
	case "user":
		return fmt.Sprint("user-", chunk%max(1, c.Count/200))
	case "created":
		return 1_700_000_000 + chunk
	case "shelf":
		return among(3, 20)
	case "lang":
		return []string{"de", "en"}[among(4, 2)]
	default:
		return topicOf(chunk)
	}
}

// rareWord is in a twentieth of the documents.
const rareWord = "reconciliation"

func hasRareWord(chunk int) bool { return randomOf(chunk, 5).IntN(20) == 0 }

// Chunk with a number. Its document has 800 bytes.
func (c *Corpus) Chunk(number int) bulk.Record {
	chunk := bulk.Record{ID: idOf(number), Vector: c.vectors[number], Metadata: map[string]any{}}
	keys := []string{"file", "lang", "user", "created", "shelf", "topic"}
	if c.Bare {
		keys = keys[:2]
	}
	for _, key := range keys {
		chunk.Metadata[key] = c.valueOf(key, number)
	}
	if c.Bare {
		return chunk
	}
	text, frequency := &strings.Builder{}, rand.NewZipf(randomOf(number, 6), 1.1, 2, 19_999)
	for text.Len() < 800 {
		text.WriteString(strconv.FormatUint(frequency.Uint64()*2654435761%(1<<30), 36) + " ")
	}
	if chunk.Document = text.String(); hasRareWord(number) {
		chunk.Document = chunk.Document[:400] + rareWord + chunk.Document[400:]
	}
	return chunk
}

func (c *Corpus) collection() client.Collection {
	return client.Collection{Name: c.Name, Configuration: []byte(`{"hnsw": {"space": "cosine"}}`)}
}

// Write a corpus into the folder of a server with SQL, which is much faster than Load. The agent must then build its index.
func (c *Corpus) Write(ctx context.Context, chroma *client.Client, folder string) error {
	_, err := bulk.Write(ctx, chroma, folder, c.collection(), c.Count, c.Chunk)
	return err
}

func idOf(chunk int) string { return fmt.Sprint("chunk-", chunk) }

// Load a corpus into a new collection with Chroma's default index.
func (c *Corpus) Load(ctx context.Context, into *client.Client) error {
	collection, err := into.CreateCollection(ctx, c.collection())
	for first := 0; first < c.Count && err == nil; first += 1000 {
		var records client.Records
		for i := first; i < min(c.Count, first+1000); i++ {
			c.Chunk(i).AddTo(&records)
		}
		err = into.Add(ctx, collection.ID, records)
	}
	return err
}

// Nearest returns the IDs of the true neighbors of a search.
func (c *Corpus) Nearest(s Search) (ids []string) {
	type measured struct {
		chunk     int
		closeness float32
	}
	var matches []measured
	for chunk, vector := range c.vectors {
		if s.matches(chunk) {
			matches = append(matches, measured{chunk, f32.DotProduct(s.Vector, vector)})
		}
	}
	slices.SortFunc(matches, func(a, b measured) int { return cmp.Compare(b.closeness, a.closeness) })
	for _, one := range matches[:min(Results, len(matches))] {
		ids = append(ids, idOf(one.chunk))
	}
	return ids
}
