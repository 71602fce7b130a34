package volume

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// restoreTables of the agent beside the server, in any state of the log: their triggers fail the server's statements until then.
func restoreTables(ctx context.Context, db *sqlite.Running, s state.State) error {
	if s.Migration.Pending || s.Prepared == nil || s.Prepared.State == v1alpha1.VolumeDatabaseDamaged {
		return nil
	}
	if lacks, err := chromadb.LacksTables(ctx, db); err != nil || !lacks {
		return err
	}
	if err := db.Write(ctx, briefly(), func(db sqlite.Writer) error { return chromadb.RestoreTables(ctx, db) }); err != nil {
		return fmt.Errorf("cannot create a dropped table again: %w", err)
	}
	return nil
}
