package keeper

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// followMigration of a running server that the agent does not know. The server migrates before it answers, and creates
// the tables of a new volume in one transaction.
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

// indexAfterMigration adds the SQL index again, if prepare.Run has removed it.
func indexAfterMigration(ctx context.Context, db *sqlite.Running, before state.State) error {
	if !before.Migration.Pending {
		return nil
	}
	if disk, err := sqlite.Space(ctx, db); err != nil || disk.Scarce() {
		return err
	}
	return db.Write(ctx, briefly(), func(db sqlite.Writer) error { return indexShortLog(ctx, db) })
}

// indexShortLog of a running server. The server could not write while SQLite indexes a long log, so that waits for the
// next start.
func indexShortLog(ctx context.Context, db sqlite.Writer) error {
	entries, err := db.Number(ctx, `SELECT count(*) FROM (SELECT 1 FROM embeddings_queue LIMIT ?)`, longLog)
	if err != nil || entries >= longLog {
		return err
	}
	return chromadb.IndexLog(ctx, db)
}

// longLog is the number of entries from which on creating the SQL index takes too long for a waiting server.
const longLog = 20_000
