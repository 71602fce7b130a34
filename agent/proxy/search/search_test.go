package search

import (
	"encoding/json"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/matching"
	"github.com/function-chroma/function-chroma/internal/filter"
)

func TestHugeRequestsTakeLittleMemory(t *testing.T) {
	const vector = `{"query_embeddings":[[0,0]],`
	zeros := "[" + strings.Repeat("0,", 500_000) + "0]"
	for name, text := range map[string]string{
		"Deep":     vector + `"where":` + strings.Repeat("[", 500_000) + strings.Repeat("]", 500_000) + "}",
		"IDs":      vector + `"ids":` + zeros + "}",
		"Include":  vector + `"ids":["a"],"include":` + zeros + "}",
		"Operands": vector + `"where":{"a":{"$in":` + zeros + "}}}",
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if sent := split(text, Query); sent.isValid() {
			sent.query(2)
			_, _ = filter.Parse(sent.where, "", filter.NearestFloat)
		}
		runtime.ReadMemStats(&after)
		if taken := after.TotalAlloc - before.TotalAlloc + max(after.StackSys, before.StackSys) - before.StackSys; taken > 8<<20 {
			t.Errorf("%s takes %d bytes", name, taken)
		}
	}
}

func TestFewMatches(t *testing.T) {
	for _, test := range []struct{ records, results, want int }{
		{0, 10, 200}, {11_000, 10, 220}, {61_000, 10, 1200}, {10_000_000, 1, 1200}, {900, 500, 500},
	} {
		if got := fewMatches(test.records, test.results); got != test.want {
			t.Errorf("%+v: got %d", test, got)
		}
	}
}

// TestSampleTellsManyFromFew draws as the search does. A wrong "many" would break the promise of true neighbors.
func TestSampleTellsManyFromFew(t *testing.T) {
	const few, population, trials = 1200, 100_000, 5000
	random := rand.New(rand.NewPCG(1, 2))
	for matches, want := range map[int]struct{ least, most int }{20: {0, 0}, few: {0, 0}, 5000: {trials * 9 / 10, trials}, 50_000: {trials, trials}} {
		many := 0
		for range trials {
			sample := matching.Sample{Population: population}
			for !suffices(sample, few) {
				for range max(24, sample.Drawn/2) {
					if sample.Drawn++; random.IntN(population) < matches {
						sample.Hits++
					}
				}
			}
			if showsMany(sample, few) {
				many++
			}
		}
		if many < want.least || many > want.most {
			t.Errorf("with %d matches, %d of %d samples show many", matches, many, trials)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add(`{"where":{"a":"\":"},"query_embeddings":[[1,2]],"n_results":3,"include":["uris"]}`)
	f.Add(`{"ids":["a"],"where_document":null,"query_embeddings":[[1,2],[3,4]]}`)
	f.Fuzz(func(t *testing.T, text string) {
		sent := split(text, Query)
		if !sent.isValid() {
			return
		}
		sent.query(2)
		var search, get map[string]json.RawMessage
		if json.Unmarshal([]byte(text), &search) != nil || json.Unmarshal([]byte(sent.replacing(nil, sent.conditions("", ""))), &get) != nil {
			t.Fatalf("want JSON, got %s", sent.conditions("", ""))
		}
		for _, field := range []string{"where", "where_document"} {
			if diff := cmp.Diff(orEmpty(string(search[field])), string(get[field])); diff != "" {
				t.Errorf("%s: -search, +get:\n%s", field, diff)
			}
		}
	})
}
