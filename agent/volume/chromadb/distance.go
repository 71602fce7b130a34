package chromadb

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// SpaceAtRisk returns that field of a collection, beside a running server. After an error, the answer is empty.
func SpaceAtRisk(ctx context.Context, folder, id string) string {
	db, err := sqlite.OpenRunning(ctx, folder)
	if err != nil {
		return ""
	}
	defer db.Close()
	collection, _ := CollectionWithID(ctx, db, id)
	return collection.SpaceAtRisk
}
