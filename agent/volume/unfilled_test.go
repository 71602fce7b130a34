package volume

import (
	"net/http"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestDeletedCollectionWithoutDimensionComesBack: the server has applied none of its entries, so it has no position.
func TestDeletedCollectionWithoutDimensionComesBack(t *testing.T) {
	t.Parallel()
	skip.Slow(t)
	for _, version := range []string{testVersion, server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			s := newShared(t)
			s.start(version)
			s.create("docs", false)
			must(t, s.chroma.Delete(t.Context(), s.id("docs"), client.Selection{IDs: []string{"missing"}}))
			at := endSecond()
			s.call(http.MethodDelete, "/docs", nil, nil)
			endSecond()
			copied := s.restore(at)
			copied.start(version)
			copied.write("docs", "add", "a", `null`)
			copied.want("docs", map[string]string{"a": `null`})
		})
	}
}
