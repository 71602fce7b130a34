package history

import (
	"testing"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestVecturaDBServesIndexesOfChroma0: no request has reached these indexes under Chroma 1.x, so only their pickles have a position.
func TestVecturaDBServesIndexesOfChroma0(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	h := adopt(t, "testdata/0.4.8-mixed.tar.gz")
	h.prepare(h.folder)
	h.serveWithAgent(h.folder).stop()
	h.version = server.VecturaDB
	h.boots-- // On the same node, the check is quick.
	status := h.prepare(h.folder)
	s := h.serveWithAgent(h.folder)
	defer s.stop()
	if !promises(status) {
		t.Errorf("want protected data, got %+v", status)
	}
	h.compare("after the change", nil, s.views(h.model), status, func(place) bool { return false })
}
