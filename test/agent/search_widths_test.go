package agent

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/searches"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Chroma alone deletes its log. So with keepLog: false, the agent must ask Chroma for the vectors.
func TestRecallFromFewMatchesToMany(t *testing.T) {
	skip.Below(t, level.All)
	corpus, loaded := searches.New("large", 20_000, 48, false), t.TempDir()
	loadAlone(t, version, loaded, func(chroma *client.Client) { must(t, corpus.Load(t.Context(), chroma)) })
	for _, flag := range []string{"--keep-log=true", "--keep-log=false"} {
		t.Run(flag, func(t *testing.T) {
			folder, proxy := copyOfFolder(t, loaded), server.FreeAddress(t)
			prepare(t, folder, version, flag)
			watch(t, folder, "--server="+server.Start(t, server.Require(t, version), server.Options{Volume: folder}).URL, "--proxy="+proxy)
			awaitListener(t, proxy)
			proxied, err := corpus.Chroma(t.Context(), client.New("http://"+proxy))
			must(t, err)
			for _, one := range append(corpus.Filtered(), corpus.Far()) {
				want := 0.98
				if strings.HasPrefix(one.Name, "20 ") || strings.HasPrefix(one.Name, "200 ") {
					want = 0.9999 // The sum of the shares is not exact.
				}
				results, err := one.Measure(t.Context(), 30, proxied)
				if must(t, err); results[0].Recall < want {
					t.Errorf("%s: want a recall of %v, got %v", one.Name, want, results[0].Recall)
				}
			}
		})
	}
}
