package volume

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// handOver the data to the next server: write the state, and remove what could make an unknown migration fail. It is the last step of
// Prepare, because the other steps need the SQL index. After an interruption, Prepare runs again before the server starts.
func handOver(ctx context.Context, db *sqlite.Stopped, wanted compatibility.Version, last state.Migration, next state.State) error {
	if !wanted.Known() && next.Prepared.State != v1alpha1.VolumeDatabaseDamaged {
		count, _ := chromadb.CountMigrations(ctx, db) // In doubt, a migration is pending.
		next.Migration = last.Before(wanted, count)
	}
	if err := state.Write(db.Folder(), next); err != nil || !next.Migration.Pending {
		return err
	}
	// The missing triggers would count as an edit by another program. Real notes stay until the history has begun again.
	if edits, err := chromadb.ReadEdits(ctx, db); next.Log.HasHistory() || next.Log.HasVectors() && err == nil && !edits.Any() {
		if err := chromadb.IgnoreEdits(ctx, db); err != nil {
			return err
		}
	}
	return chromadb.Withdraw(ctx, db)
}

// followMigration of a running server that the agent does not know. The server migrates before it answers, and creates the tables of a new
// volume in one transaction.
func followMigration(ctx context.Context, db sqlite.Reader, s state.State, answered bool) (state.Migration, error) {
	running := s.Record.Running()
	if running.IsZero() || running.Known() || !s.Migration.Version.IsZero() {
		return s.Migration, nil
	}
	if isNew := s.Prepared != nil && s.Prepared.HadNoData(); !answered && (s.Migration.Pending || !isNew) {
		return s.Migration, nil
	}
	count, err := chromadb.CountMigrations(ctx, db)
	return state.Migration{Version: running, Count: count}, err
}

// indexAfterMigration adds the SQL index again, if Prepare has removed it.
func indexAfterMigration(ctx context.Context, db *sqlite.Running, before state.State) error {
	if !before.Migration.Pending {
		return nil
	}
	if disk, err := sqlite.Space(ctx, db); err != nil || disk.Full() {
		return err
	}
	return db.Write(ctx, briefly(), func(db sqlite.Writer) error { return indexShortLog(ctx, db) })
}

// indexShortLog of a running server. The server could not write while SQLite indexes a long log, so that waits for the next start.
func indexShortLog(ctx context.Context, db sqlite.Writer) error {
	if entries, err := db.Number(ctx, `SELECT count(*) FROM (SELECT 1 FROM embeddings_queue LIMIT ?)`, longLog); err != nil || entries >= longLog {
		return err
	}
	return chromadb.IndexLog(ctx, db)
}
