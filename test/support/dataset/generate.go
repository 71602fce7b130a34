package dataset

import (
	"fmt"
	"math"
	"math/rand/v2"
)

// Abilities are what not every server can hold.
type Abilities struct{ Lists, Schemas, Sparse bool }

// Generate collections with each distance, in two tenants. The largest has so many records.
func Generate(seed uint64, records int, can Abilities) Data {
	g := Generator{Rand: rand.New(rand.NewPCG(seed, 0)), Can: can}
	data := Data{
		Default("plain"): {Space: "l2", EmbeddingFunction: "default", Records: g.Records(records, 8)},
		Default("empty"): {Space: "ip", Metadata: map[string]any{"whole": Float(1), "count": int64(1)}},
		{"acme", "shop", "legacy"}: {
			Space: "cosine", Metadata: map[string]any{"hnsw:space": "cosine", "owner": "a <b> & c"}, Records: g.Records(records/2, 48),
		},
		{"acme", "wiki", "plain"}: {Space: "ip", EmbeddingFunction: "own", Records: g.Records(records/10, 3)},
	}
	if can.Schemas {
		data[Place{"acme", "shop", "schema"}] = Collection{Space: "cosine", EmbeddingFunction: "own", Unindexed: "text", Records: g.Records(20, 5)}
	}
	return data
}

// A Generator of records.
type Generator struct {
	*rand.Rand

	Can Abilities
}

func (g Generator) text() string {
	parts := []string{"", "word", " ", "größe", "\u5411\u91cf", "🙂", `"`, `\`, "\n", "<&>", "\u2028", "/", "%2F", "'; --", `"embeddings":[[1]]`}
	return parts[g.IntN(len(parts))] + parts[g.IntN(len(parts))]
}

// Records with new IDs.
func (g Generator) Records(count, dimension int) map[string]Record {
	records := map[string]Record{}
	for range count {
		records[fmt.Sprintf("%x%s", g.Uint64(), g.text())] = g.Record(dimension)
	}
	return records
}

// Record with a random choice of parts. The key "any" has each type in turn.
func (g Generator) Record(dimension int) Record {
	record := Record{Vector: make([]float32, dimension)}
	for i := range record.Vector {
		record.Vector[i] = float32(g.NormFloat64() * math.Pow(10, float64(g.IntN(5)-3)))
	}
	if g.IntN(4) > 0 {
		record.Document = new(g.text())
	}
	if g.IntN(4) == 0 {
		record.URI = new("s3://" + g.text())
	}
	values := []any{
		g.text(), g.IntN(2) == 0, int64(g.IntN(3)), g.Int64() - math.MaxInt64/2, int64(math.MaxInt64), Float(g.IntN(3)),
		Float(g.NormFloat64() * math.Pow(10, float64(g.IntN(60)-30))),
	}
	if g.Can.Lists {
		values = append(values, []any{g.text(), "b"}, []any{int64(2), int64(1), int64(2)}, []any{Float(1), Float(g.Float64())}, []any{true})
	}
	if g.IntN(5) == 0 {
		return record
	}
	record.Metadata = map[string]any{"any": values[g.IntN(len(values))], "text": g.text()}
	for range g.IntN(3) {
		i := g.IntN(len(values))
		record.Metadata[fmt.Sprint("key ", i)] = values[i]
	}
	if g.Can.Sparse && g.IntN(3) == 0 {
		record.Metadata["sparse"] = map[string]any{
			"#type": "sparse_vector", "indices": []any{int64(1), int64(2 + g.IntN(1000))}, "values": []any{Float(1), Float(0.5)},
		}
	}
	return record
}
