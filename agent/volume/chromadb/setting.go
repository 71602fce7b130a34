package chromadb

import (
	"context"
	"fmt"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// KeepLog stops the server from deleting the log after it has written an index, or lets it delete the log again.
func KeepLog(ctx context.Context, db sqlite.Writer, keep bool) error {
	if err := SetPurge(ctx, db, !keep); err != nil || !keep {
		return err
	}
	return IndexLog(ctx, db)
}

// SetPurge says whether the server may delete the log, if the database has this setting.
// Before 0.5.5, Chroma always kept the log, and 1.x continues to keep such a log.
func SetPurge(ctx context.Context, db sqlite.Writer, purge bool) error {
	if exists, err := db.Has(ctx, "embeddings_queue_config", "config_json_str"); err != nil || !exists {
		return err
	}
	if err := db.Exec(ctx, `INSERT OR REPLACE INTO embeddings_queue_config (id, config_json_str) VALUES (1, ?)`, SettingFor(purge)); err != nil {
		return fmt.Errorf("cannot keep the log: %w", err)
	}
	return nil
}

// SettingFor returns the text of the setting as the agent writes it.
func SettingFor(purge bool) string {
	return fmt.Sprintf(`{"automatically_purge":%t,"_type":"EmbeddingsQueueConfigurationInternal"}`, purge)
}

// Setting in the database. Empty: there is none yet.
func Setting(ctx context.Context, db sqlite.Reader) (text string, err error) {
	if exists, err := db.Has(ctx, "embeddings_queue_config", "config_json_str"); err != nil || !exists {
		return "", err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&text) }, `SELECT config_json_str FROM embeddings_queue_config`)
	return text, err
}

// IndexLog creates the SQL index that the server needs to find the entries of one collection in a long log.
func IndexLog(ctx context.Context, db sqlite.Writer) error {
	if err := db.Exec(ctx, `CREATE INDEX IF NOT EXISTS `+logIndex+` ON embeddings_queue (topic, seq_id)`); err != nil {
		return fmt.Errorf("cannot index the log: %w", err)
	}
	return nil
}

// KeepsLog says whether the server keeps the log now. It returns ErrEmpty until a new server has created the setting: another write would
// stop the server in that moment.
func KeepsLog(ctx context.Context, db sqlite.Reader) (kept bool, err error) {
	text, err := Setting(ctx, db)
	if err != nil {
		return false, err
	}
	if text == "" {
		return false, ErrEmpty
	}
	return NeverPurges(text), nil
}

// NeverPurges says whether a server with this setting keeps the log.
func NeverPurges(setting string) bool {
	return strings.Contains(strings.ReplaceAll(setting, " ", ""), `"automatically_purge":false`)
}
