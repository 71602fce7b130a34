package prepare

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// watchEdits after the agent's last write before a start. Edits stay noted until the history has begun again.
func watchEdits(ctx context.Context, db sqlite.Writer, before chromadb.Edits, next state.State) error {
	switch {
	case before.Any() && next.KeepLog && !next.Log.HasHistory():
		return nil
	case next.Log.HasVectors():
		return chromadb.WatchEdits(ctx, db)
	}
	return chromadb.IgnoreEdits(ctx, db)
}

// watchBatches after the agent's last write before a start.
func watchBatches(ctx context.Context, db sqlite.Writer, before chromadb.Edits, next state.State) error {
	change, err := volume.PlanNotes(ctx, db, next.Log, before.Any())
	if err != nil || change == nil {
		return err
	}
	return change(ctx, db)
}

// handOver the data to the next server: write the state, and remove what could make an unknown migration fail. It is
// the last step of Run, because the other steps need the SQL index. After an interruption, Run is repeated before the
// server starts.
func handOver(
	ctx context.Context, db *sqlite.Stopped, wanted compatibility.Version, last state.Migration, next state.State,
) error {
	if !wanted.Known() && !next.IsDamaged() {
		count, _ := chromadb.CountMigrations(ctx, db) // In doubt, a migration is pending.
		next.Migration = last.Before(wanted, count)
	}
	if err := state.Write(db.Folder(), next); err != nil || !next.Migration.Pending {
		return err
	}
	// The missing triggers would count as an edit by another program. Real notes stay until the history has begun again.
	edits, err := chromadb.ReadEdits(ctx, db)
	if next.Log.HasHistory() || next.Log.HasVectors() && err == nil && !edits.Any() {
		if err := chromadb.IgnoreEdits(ctx, db); err != nil {
			return err
		}
	}
	return chromadb.Withdraw(ctx, db)
}
