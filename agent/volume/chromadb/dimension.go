package chromadb

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// HasDimension says whether a write has set the dimension of a collection, beside a running server. It reads unknown
// formats too. After an error, the answer is no.
func HasDimension(ctx context.Context, folder, id string) bool {
	db, err := sqlite.OpenRunning(ctx, folder)
	if err != nil {
		return false
	}
	defer db.Close()
	dimension, err := db.Number(ctx, `SELECT dimension FROM collections WHERE id = ?`, id)
	return err == nil && dimension > 0
}
