package agent

import (
	"fmt"
	"slices"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/searches"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// BenchmarkSearches sends each search to one server, directly and through the proxy. It needs no cluster, so it suits profiling.
func BenchmarkSearches(b *testing.B) {
	large, small := searches.New("large", benchmarkRecords(b), 384, false), searches.New("small", 500, 384, false)
	folder := copyOfFolder(b, keptFolder(b, fmt.Sprint("searches-", large.Count), func(folder string) {
		prepare(b, folder, version)
		loadAlone(b, version, folder, func(chroma *client.Client) {
			_, err := chroma.CreateCollection(b.Context(), client.Collection{Name: "first"})
			must(b, err)
			_, stop := watch(b, folder)
			defer stop()
			must(b, small.Load(b.Context(), chroma))
			must(b, large.Load(b.Context(), chroma))
		})
		prepare(b, folder, version)
	}))
	measureSearches(b, folder, slices.Concat(large.Filtered(), []searches.Case{large.Far(), large.Unfiltered()}, small.Ends()))
}

// BenchmarkSearchesGrow has small records: RECORDS of them, ten times as many, and RECORDS in 200 collections.
// Chroma keeps the collections of all tenants in the same tables.
func BenchmarkSearchesGrow(b *testing.B) {
	for _, shape := range []struct {
		name                string
		factor, collections int
	}{{"usual", 1, 1}, {"tenfold", 10, 1}, {"tenant", 1, 200}} {
		b.Run(shape.name, func(b *testing.B) {
			folder, all := b.TempDir(), []*searches.Corpus(nil)
			loadAlone(b, version, folder, func(chroma *client.Client) {
				for i := range shape.collections {
					all = append(all, searches.New(fmt.Sprint(shape.name, i), benchmarkRecords(b)*shape.factor/shape.collections, 4, true))
					must(b, all[i].Write(b.Context(), chroma, folder))
				}
			})
			prepare(b, folder, version)
			measureSearches(b, folder, all[len(all)/2].Ends())
		})
	}
}

func measureSearches(b *testing.B, folder string, cases []searches.Case) {
	b.Helper()
	running, proxy := server.Start(b, server.Require(b, version), server.Options{Volume: folder}), server.FreeAddress(b)
	watch(b, folder, "--server="+running.URL, "--proxy="+proxy)
	awaitListener(b, proxy)
	for _, one := range cases {
		b.Run(one.In.Name+"/"+one.Name, func(b *testing.B) {
			alone, err := one.In.Chroma(b.Context(), client.New(running.URL))
			must(b, err)
			proxied, err := one.In.Chroma(b.Context(), client.New("http://"+proxy))
			must(b, err)
			for b.Loop() {
				results, err := one.Measure(b.Context(), 21, alone, proxied)
				must(b, err)
				b.ReportMetric(0, "ns/op")
				for i, name := range []string{"without", "with"} {
					b.ReportMetric(results[i].Median, name+"-ms")
					b.ReportMetric(results[i].Recall, name+"-recall")
				}
			}
		})
	}
}
