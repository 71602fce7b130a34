package chromadb

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/retry"
)

// longestLock for which Owners waits. Without WAL mode, each write of the server locks out readers.
const longestLock = 30 * time.Second

// Owners reads the tenant and the database of the collection with an ID, beside a running server. With an empty ID, it reads those of all.
// It reads unknown formats too: after an upgrade of Chroma, limited tokens must keep working.
func Owners(ctx context.Context, folder, id string, found func(id, tenant, database string)) error {
	return retry.Policy{Timeout: longestLock, Pause: 10 * time.Millisecond}.Do(ctx, func() (bool, error) {
		err := readOwners(ctx, folder, id, found)
		return sqlite.IsBusy(err), err
	})
}

func readOwners(ctx context.Context, folder, id string, found func(id, tenant, database string)) (err error) {
	v, err := OpenAny(ctx, folder, sqlite.OpenRunning)
	if errors.Is(err, ErrEmpty) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	query, arguments := `SELECT c.id, d.tenant_id, d.name FROM collections c JOIN databases d ON d.id = c.database_id`, []any{}
	if id != "" {
		query, arguments = query+` WHERE c.id = ?`, []any{id}
	}
	return v.Each(ctx, func(row sqlite.Scanner) error {
		var id, tenant, database string
		err := row.Scan(&id, &tenant, &database)
		if err == nil {
			found(id, tenant, database)
		}
		return err
	}, query, arguments...)
}
