package valdstore

import (
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/stores"
)

func TestContract(t *testing.T) {
	t.Parallel()
	v := newVald(t, 3, 2, plain)
	store := v.store()
	catalog, err := store.Catalog(t.Context(), transfer.Selection{})
	v.must(err)
	stores.Contract(t, stores.Backend{Target: store, Collection: catalog.Collections[0], OnlyVectors: true})
}
