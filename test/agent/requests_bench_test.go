package agent

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A contest sends each request to Chroma alone and to Chroma with the agent, in turn. Each has its own copy of the data.
type contest struct {
	alone, tuned *server.Server
	// proxy is the URL of the agent in front of the tuned server.
	proxy string
	// megabytes of the files. The log of the agent takes space too, so the untuned folder shows what the tuning costs.
	megabytes map[string]float64
}

func newContest(b *testing.B, name string, fill func(*client.Client)) contest {
	b.Helper()
	version := benchmarkVersion()
	loaded := keptFolder(b, version+"-"+name, func(folder string) { loadAlone(b, version, folder, fill) })
	untuned := keptFolder(b, version+"-"+name+"-untuned", func(folder string) {
		must(b, os.CopyFS(folder, os.DirFS(loaded)))
		prepare(b, folder, version, withoutTuning)
	})
	tuned := copyOfFolder(b, untuned)
	prepare(b, tuned, version)
	megabytes := map[string]float64{"alone": bytesIn(b, loaded) / 1e6, "untuned": bytesIn(b, untuned) / 1e6, "tuned": bytesIn(b, tuned) / 1e6}
	serve := func(folder string) *server.Server {
		return server.Start(b, server.Require(b, version), server.Options{Volume: folder})
	}
	behind, proxy := serve(tuned), server.FreeAddress(b)
	watch(b, tuned, "--server="+behind.URL, "--proxy="+proxy)
	awaitListener(b, proxy)
	return contest{alone: serve(copyOfFolder(b, loaded)), tuned: behind, proxy: "http://" + proxy, megabytes: megabytes}
}

func serveFolder(tb testing.TB, version, folder string) *client.Client {
	tb.Helper()
	return client.New(server.Start(tb, server.Require(tb, version), server.Options{Volume: folder}).URL)
}

type object = map[string]any

// A request goes to a route of a collection. Its body can differ in each round.
type request struct {
	name, collection, route string
	body                    func(round int) any
}

func routeOf(collection client.Collection, route string) string {
	return "/tenants/default_tenant/databases/default_database/collections/" + collection.ID + "/" + route
}

func always(body any) func(int) any { return func(int) any { return body } }

func (c contest) run(b *testing.B, requests ...request) {
	b.Helper()
	for _, r := range requests {
		b.Run(r.name, func(b *testing.B) { r.measure(b, client.New(c.alone.URL), client.New(c.proxy)) })
	}
}

// measure reports the median times of two servers. It fails if their answers differ.
func (r request) measure(b *testing.B, first, second *client.Client) {
	b.Helper()
	collection, err := first.Collection(b.Context(), r.collection)
	must(b, err)
	path := routeOf(collection, r.route)
	var took [2][]float64
	send := func(round int) {
		method, body := http.MethodPost, r.body(round)
		if body == nil {
			method = http.MethodGet
		}
		var answers [2]any
		for _, i := range []int{round % 2, 1 - round%2} {
			began := time.Now()
			must(b, []*client.Client{first, second}[i].Call(b.Context(), method, path, body, &answers[i]))
			took[i] = append(took[i], time.Since(began).Seconds()*1000)
		}
		if diff := gocmp.Diff(answers[0], answers[1]); diff != "" {
			b.Fatalf("the answers differ: -first, +second:\n%.2000s", diff)
		}
	}
	send(0) // The first request loads the vector index.
	for round := 1; b.Loop(); round++ {
		send(round)
	}
	median := func(times []float64) float64 { return slices.Sorted(slices.Values(times[1:]))[len(times[1:])/2] }
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(median(took[0]), "without-ms")
	b.ReportMetric(median(took[1]), "with-ms")
	b.ReportMetric(median(took[0])/median(took[1]), "x-as-fast")
}

// rareValues select 20 chunks, whatever the size of the corpus. The deletions come last, and take other chunks in each round.
func rareValues() []request {
	get := func(name string, where object) request {
		return request{"Get/" + name, "large", "get", always(object{"where": where})}
	}
	remove := func(name string, where func(round int) object) request {
		return request{"Delete/" + name, "large", "delete", func(round int) any { return object{"where": where(round)} }}
	}
	return []request{
		get("RareString", object{"source": fileName(77)}),
		get("RareNumber", object{"created": 1_700_000_077}),
		get("RareBoolean", object{"pinned": true}),
		remove("RareString", func(round int) object { return object{"source": fileName(200 + round)} }),
		remove("RareNumber", func(round int) object { return object{"created": 1_700_003_000 + round} }),
		remove("NoString", func(int) object { return object{"source": "new.pdf"} }),
		remove("NoBoolean", func(int) object { return object{"pinned": true} }), // The round without a time deletes them.
	}
}

// search has no filter, so both servers give the same answer.
func (c corpus) search(name, collection string) request {
	body := object{"query_embeddings": [][]float32{c.vector(rand.New(rand.NewPCG(1, 2)))}, "n_results": 10}
	return request{name, collection, "query", always(body)}
}

// reads are all other requests that change nothing.
func (c corpus) reads(collection string) []request {
	get := func(name string, body object) request {
		return request{collection + "/Get/" + name, collection, "get", always(body)}
	}
	getWhere := func(name string, where object) request { return get(name, object{"where": where, "limit": 100}) }
	half, user := object{"lang": "en"}, object{"user": "user-7"}
	return []request{
		c.search(collection+"/Search", collection),
		get("10IDs", object{"ids": chunkIDs(10, 7)}),
		get("5000IDs", object{"ids": chunkIDs(5000, 7), "include": []any{}}),
		get("IDsAndHalf", object{"ids": chunkIDs(10, 7), "where": half}),
		get("FirstPage", object{"limit": 100}),
		get("LastPage", object{"limit": 100, "offset": c.chunks - 100}),
		get("AllIDs", object{"include": []any{}}),
		get("Text", object{"where_document": object{"$contains": "chapter3x"}}),
		get("WithoutText", object{"where_document": object{"$not_contains": "chapter3x"}, "limit": 100}),
		getWhere("Half", half),
		getWhere("HalfAndHalf", object{"$and": []any{half, object{"created": object{"$lt": 1_700_050_000}}}}),
		getWhere("FileAndHalf", object{"$and": []any{half, object{"source": fileName(3)}}}),
		getWhere("CommonBoolean", object{"pinned": false}),
		getWhere("AllNumbers", object{"created": object{"$gt": 0}}),
		getWhere("NotUser", object{"user": object{"$ne": "user-7"}}),
		getWhere("NotHalf", object{"lang": object{"$nin": []any{"en"}}}),
		getWhere("NumbersIn", object{"page": object{"$in": []any{1, 2}}}),
		getWhere("FileOrUser", object{"$or": []any{user, object{"source": fileName(3)}}}),
		{collection + "/Count", collection, "count", always(nil)},
	}
}

func benchmarkVersion() string { return cmp.Or(os.Getenv("CHROMA"), version) }

func benchmarkCorpus(chunks int) corpus {
	return corpus{chunks: chunks, dimension: 384, savedOnce: !server.IsVecturaDB(benchmarkVersion())}
}

func benchmarkRecords(b *testing.B) int {
	b.Helper()
	count, err := strconv.Atoi(cmp.Or(os.Getenv("RECORDS"), "10000"))
	must(b, err)
	return count
}

// BenchmarkRequests has a large collection of RECORDS chunks, a medium one and a small one. CHROMA names another version.
func BenchmarkRequests(b *testing.B) {
	large, small := benchmarkCorpus(benchmarkRecords(b)), benchmarkCorpus(100)
	medium := benchmarkCorpus(large.chunks * 45 / 100)
	c := newContest(b, fmt.Sprint("chunks-", large.chunks), func(chroma *client.Client) {
		medium.load(b, chroma, "medium")
		large.load(b, chroma, "large")
		small.load(b, chroma, "small")
	})
	// A second copy without changes only reads pages, so each server can be its own target. It runs once, because it is slow.
	b.Run("SecondCopy", func(b *testing.B) {
		without, _ := measureCopy(b, c.alone, c.alone)
		with, _ := measureCopy(b, c.tuned, c.tuned)
		for b.Loop() {
			b.ReportMetric(0, "ns/op")
		}
		b.ReportMetric(without, "without-s")
		b.ReportMetric(with, "with-s")
	})
	c.run(b, slices.Concat(large.reads("large"), medium.reads("medium"), small.reads("small"), rareValues())...)
	write := func(name, route string, first int) request {
		return request{name, "large", route, func(round int) any { return large.records(first+100*round, 100) }}
	}
	c.run(b, write("Add", "add", large.chunks), write("Upsert", "upsert", large.chunks/2))
	b.Run("Size", func(b *testing.B) {
		b.ReportMetric(0, "ns/op")
		for name, size := range c.megabytes {
			b.ReportMetric(size, name+"-MB")
		}
	})
}

// BenchmarkRequestsGrow shows how the time grows with ten times the records. Their vectors are small.
func BenchmarkRequestsGrow(b *testing.B) {
	for _, chunks := range []int{benchmarkRecords(b), 10 * benchmarkRecords(b)} {
		b.Run(strconv.Itoa(chunks), func(b *testing.B) {
			large := benchmarkCorpus(chunks)
			large.dimension, large.bare = 4, true
			newContest(b, fmt.Sprint("bare-", chunks), func(chroma *client.Client) { large.load(b, chroma, "large") }).run(b, rareValues()...)
		})
	}
}

// BenchmarkRequestsAmongCollections has a collection for each ten RECORDS. Only one of them has records.
func BenchmarkRequestsAmongCollections(b *testing.B) {
	count, small := benchmarkRecords(b)/10, benchmarkCorpus(100)
	c := newContest(b, fmt.Sprint("collections-", count), func(chroma *client.Client) {
		small.load(b, chroma, "small")
		for i := 1; i < count; i++ {
			_, err := chroma.CreateCollection(b.Context(), client.Collection{Name: fmt.Sprint("user-", i)})
			must(b, err)
		}
	})
	c.run(b, small.search("Search", "small"), request{"Count", "small", "count", always(nil)})
}
