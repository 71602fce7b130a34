package agent

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/filters"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func realFrontend(tb testing.TB) string {
	tb.Helper()
	address := os.Getenv("CHROMA_DISTRIBUTED_URL")
	if address == "" {
		skip.CannotRunf(tb, "Set CHROMA_DISTRIBUTED_URL to the frontend of a distributed Chroma with the profile Chart, and without tokens")
	}
	return address
}

// newCollection takes more fields of its request.
func (f frontend) newCollection(tb testing.TB, fields map[string]any) filters.Collection {
	tb.Helper()
	var in client.Collection
	fields["name"] = rand.Text()
	must(tb, f.client.Call(tb.Context(), http.MethodPost, "/tenants/default_tenant/databases/default_database/collections", fields, &in))
	return filters.Collection{TB: tb, Client: http.DefaultClient, URL: f.url + "/api/v2" + routeOf(in, "")}
}

// addRecords with the JSON that a function returns for their numbers.
func addRecords(to filters.Collection, from, count int, vector, document, metadata func(int) string) {
	column := func(of func(int) string) string {
		values := make([]string, count)
		for i := range values {
			values[i] = of(from + i)
		}
		return "[" + strings.Join(values, ",") + "]"
	}
	to.IDs("add", `"ids":`+column(func(i int) string { return fmt.Sprintf(`"%d"`, i) })+
		`,"embeddings":`+column(vector)+`,"documents":`+column(document)+`,"metadatas":`+column(metadata))
}

func onLine(i int) string   { return fmt.Sprintf("[%d,1]", i) }
func noDocument(int) string { return "null" }

func (f frontend) filtersAgreeWithSingleNode(t *testing.T) {
	single := startSearching(t, version, t.TempDir())
	in, err := client.New(single.direct).CreateCollection(t.Context(), client.Collection{Name: "filtered"})
	must(t, err)
	filters.Comparison{
		Generator: filters.New(t, single.Rand, true), Rounds: 100,
		Single: single.collectionAt(single.proxy, in), Distributed: f.newCollection(t, map[string]any{}),
	}.Run()
}

// filtersInUnusualCollections has one whose schema forbids filters by floats for one key, and one whose metadata does not fit into an answer.
func (f frontend) filtersInUnusualCollections(t *testing.T) {
	noFloats := map[string]any{"float": map[string]any{"float_inverted_index": map[string]any{"enabled": false, "config": map[string]any{}}}}
	restricted := f.newCollection(t, map[string]any{"schema": map[string]any{"defaults": map[string]any{}, "keys": map[string]any{"v": noFloats}}})
	addRecords(restricted, 0, 11, onLine, noDocument, func(i int) string { return fmt.Sprintf(`{"v":%d,"price":4.5}`, i-5) })
	restricted.AwaitIndex()

	large := f.newCollection(t, map[string]any{})
	for from := 0; from < 12; from += 2 {
		addRecords(large, from, 2, onLine, noDocument, func(i int) string { return fmt.Sprintf(`{"v":%d,"text":"%s"}`, i-5, strings.Repeat("x", 3_700_000)) })
	}
	const where = `"include":[],"where":{"$and":[{"v":{"$gt":3}},{"price":{"$lt":10}}]}`
	got := [][]string{restricted.IDs("get", where), large.IDs("get", `"include":[],"where":{"v":{"$nin":[-5,-4,-3,-2,-1,0,1,2,3]}}`)}
	for _, ids := range got {
		slices.Sort(ids)
	}
	if diff := cmp.Diff([][]string{{"10", "9"}, {"10", "11", "9"}}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// BenchmarkDistributedFilters sends common filters in turn to the frontend and to its proxy. It reports the ratio of the medians.
func BenchmarkDistributedFilters(b *testing.B) {
	const records, dimension = 3000, 32
	address, random := realFrontend(b), mathrand.New(mathrand.NewPCG(1, 2))
	f := behindProxy(b, address, true)
	vector := func(int) string {
		numbers := make([]string, dimension)
		for i := range numbers {
			numbers[i] = fmt.Sprintf("%.4f", random.Float32())
		}
		return "[" + strings.Join(numbers, ",") + "]"
	}
	proxied := f.newCollection(b, map[string]any{})
	for from := 0; from < records; from += 1000 {
		addRecords(proxied, from, 1000, vector, func(i int) string { return fmt.Sprintf(`"chunk %d of word%d"`, i, i%50) }, func(i int) string {
			return fmt.Sprintf(`{"file":"f%d","page":%d,"score":%d.5,"tags":["t%d"],"third":%d}`, i/20, i, i%100, i%30, i%3)
		})
	}
	proxied.AwaitIndex()
	time.Sleep(3 * time.Second) // A frontend keeps the old version of a collection for two seconds.
	direct := proxied
	direct.URL = strings.Replace(proxied.URL, f.url, address, 1)
	for name, where := range map[string]string{
		"String": `"where":{"file":"f7"}`, "OneMatch": `"where":{"page":7}`, "Integers": `"where":{"page":{"$gte":2700}}`, "Floats": `"where":{"score":{"$lt":10.0}}`,
		"List": `"where":{"tags":{"$contains":"t3"}}`, "Negated": `"where":{"file":{"$ne":"f7"}}`, "Text": `"where_document":{"$contains":"word7"}`,
		"NegatedThird": `"where":{"third":{"$ne":0}}`,
	} {
		for operation, rest := range map[string]string{"get": `,"limit":100`, "query": `,"query_embeddings":[` + vector(0) + `]`} {
			b.Run(operation+"/"+name, func(b *testing.B) {
				var times [2][]time.Duration
				var found [2]int
				for b.Loop() {
					for way, via := range []filters.Collection{direct, proxied} {
						began := time.Now()
						found[way] = len(via.IDs(operation, where+rest))
						times[way] = append(times[way], time.Since(began))
					}
				}
				median := func(way int) float64 {
					return slices.Sorted(slices.Values(times[way]))[len(times[way])/2].Seconds() * 1000
				}
				b.ReportMetric(median(0), "direct-ms")
				b.ReportMetric(median(1)/median(0), "ratio")
				b.ReportMetric(float64(found[1]-found[0]), "missed-by-Chroma")
			})
		}
	}
}
