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
	running, proxy := server.Start(b, server.Require(b, version), server.Options{Volume: folder}), server.FreeAddress(b)
	watch(b, folder, "--server="+running.URL, "--proxy="+proxy)
	awaitListener(b, proxy)
	for _, one := range slices.Concat(large.Filtered(), []searches.Case{large.Far(), large.Unfiltered()}, small.Ends()) {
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
