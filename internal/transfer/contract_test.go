package transfer_test

import (
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/stores"
)

func contracted(tenant string) transfer.Collection {
	return transfer.Collection{Tenant: tenant, Database: "shop", Name: "docs", Dimension: 3, Distance: "l2"}
}

// Vald runs the contract in its own package, and distributed Chroma in that of the agent.
func TestContract(t *testing.T) {
	t.Run("Memory", func(t *testing.T) {
		stores.Contract(t, stores.Backend{Target: &stores.Memory{}, Collection: transfer.Collection{Path: transfer.Path{Name: "records"}}})
	})
	t.Run("Backup", func(t *testing.T) {
		folder := t.TempDir()
		draft, err := archive.Create(folder)
		must(t, err)
		stores.Contract(t, stores.Backend{Target: draft, Collection: contracted("acme"), Seal: func() transfer.Source {
			_, err := draft.Finish(nil)
			must(t, err)
			opened, err := archive.Open(folder)
			must(t, err)
			return opened
		}})
	})
	for _, version := range []string{chroma, oldChroma, vecturaDB} {
		t.Run(version, func(t *testing.T) {
			if version != chroma {
				skip.Below(t, level.All)
			}
			stores.Contract(t, stores.Backend{Target: start(t, version, nil).api(), Collection: contracted("acme")})
		})
	}
}
