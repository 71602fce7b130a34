package loss

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// markFile says that the last Pod has lost its database. With its dot, a volume still counts as new.
const markFile = ".lost"

// IsMarked says whether the volume has lost its database since the last start of a Pod.
func IsMarked(folder string) bool { return exists(filepath.Join(folder, markFile)) }

// Unmark a volume whose database counts as the data from now on.
func Unmark(folder string) error {
	if !IsMarked(folder) { // A read-only volume refuses to remove even a missing file.
		return nil
	}
	if err := os.RemoveAll(filepath.Join(folder, markFile)); err != nil {
		return fmt.Errorf("cannot remove the note of a lost database: %w", err)
	}
	return nil
}

// SetNewDatabaseAside if a server has created it after a loss. The volume is then empty. No server may be running.
func SetNewDatabaseAside(ctx context.Context, folder string) error {
	if !IsMarked(folder) {
		return nil
	}
	// An interrupted query would let the database pass.
	if lacksAgent(context.WithoutCancel(ctx), folder) {
		if err := repair.KeepRemains(folder); err != nil {
			return err
		}
	}
	return Unmark(folder)
}

// lacksAgent says whether no agent has written to the database. Data that has returned has tables of the agent.
func lacksAgent(ctx context.Context, folder string) bool {
	db, err := chromadb.OpenAny(ctx, folder, sqlite.OpenStopped)
	if err != nil {
		return false
	}
	defer db.Close()
	count, err := db.Number(ctx, `SELECT count(*) FROM sqlite_schema WHERE name GLOB 'function_chroma_*'`)
	return err == nil && count == 0
}
