package chromadb

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Unnoted lets a function delete many entries of existing collections without the agent's triggers, which would add half to the time. The
// triggers are back before the transaction ends, so neither a crash nor another program finds them missing.
func Unnoted(ctx context.Context, db *sqlite.Stopped, write func() error) error {
	return db.Transaction(ctx, func() error {
		drop, create := "", ""
		if err := db.Each(ctx, func(row sqlite.Scanner) error {
			name, text := "", ""
			err := row.Scan(&name, &text)
			drop, create = drop+"DROP TRIGGER "+name+";", create+text+";"
			return err
		}, `SELECT name, sql FROM sqlite_schema WHERE type = 'trigger' AND name IN ('function_chroma_entry_removed', 'function_chroma_log_kept')
			ORDER BY name`); err != nil {
			return err
		}
		if drop == "" {
			return write()
		}
		if err := db.Exec(ctx, drop); err != nil {
			return err
		}
		if err := write(); err != nil {
			return err
		}
		return db.Exec(ctx, create)
	})
}
