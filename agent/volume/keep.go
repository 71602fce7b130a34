package volume

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// longLog is the number of entries from which on creating the SQL index takes too long for a waiting server.
const longLog = 20_000

// Keep the log of a running server, unless the volume is almost full. `chroma vacuum` and a reset of the server let it delete the log,
// so call Keep regularly. It returns ErrEmpty until a new server has created its tables.
// It also keeps new records from inheriting deleted data. A Keeper also compacts the log.
func Keep(ctx context.Context, folder string) error { return keep(ctx, folder, round{}) }

// keep the log after a round of its compaction.
func keep(ctx context.Context, folder string, compacted round) (err error) {
	before, err := readState(folder)
	if err != nil {
		return err
	}
	v, err := open(ctx, folder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	starts, err := v.starts(ctx)
	if err != nil {
		return err
	}
	next, status := before, before.message()
	next.Record = before.Record.After(starts)
	noted := next.note(compacted)
	changed, unknown := next.Record.Starts != before.Record.Starts || noted, v.checkMigrations(ctx)
	switch {
	case unknown != nil, before.Record.Running().Product == v1alpha1.ProductVecturaDB:
		err = v.releaseLog(ctx, &next)
	case before.KeepLog:
		var switched bool
		switched, err = v.followDisk(ctx, &next, compacted.reserve)
		changed = changed || switched
	}
	if err != nil {
		return err
	}
	if unknown == nil {
		err = v.preventReuseBesideServer(ctx, next)
	}
	if next.Doubt = v.doubt(ctx, next, unknown); !changed && next.Doubt == before.Doubt {
		return err
	}
	next.Changed = next.Changed || !bytes.Equal(status, next.message())
	return errors.Join(err, writeState(folder, next))
}

// doubt says why the data of a running server is not protected. The files decide, once the server has opened them.
func (v *Volume) doubt(ctx context.Context, s state, unknown error) string {
	running := s.Record.Running()
	switch {
	case errors.Is(unknown, ErrUnknownFormat):
		return "The server has changed the database to a format that the agent does not know."
	case unknown != nil, running.Product != v1alpha1.ProductChroma, len(s.Record.Allowed) > 0:
		return s.Doubt
	case !untested(running):
		return ""
	}
	collections, err := v.Collections(ctx)
	if err != nil {
		return s.Doubt
	}
	for i := range collections {
		if c := &collections[i]; c.vectorType != localIndex || c.indexed != 0 && !hnsw.KnownFormat(v.indexFolder(c), c.dimension) {
			return "The server writes indexes in a format that the agent does not know."
		}
	}
	return ""
}

// releaseLog lets a server whose data is unknown delete the log if the volume is full. An earlier server can have kept the log.
func (v *Volume) releaseLog(ctx context.Context, s *state) error {
	disk, err := v.disk(ctx)
	if err != nil || !disk.full() || s.OnlyInLog {
		return err
	}
	// The setting is changed only while it is exactly as this package wrote it.
	if text, err := v.logSetting(ctx); err != nil || text != logSetting(false) {
		return nil
	}
	if err := s.distrustLog(v.folder); err != nil {
		return err
	}
	return v.besideServer(ctx, func() error { return v.setPurge(ctx, true) })
}

// followDisk keeps the log unless the disk is full with the present data, and says whether the state has changed.
func (v *Volume) followDisk(ctx context.Context, next *state, history reserve) (changed bool, err error) {
	disk, err := v.disk(ctx)
	if err != nil {
		return false, err
	}
	kept, err := v.keepsLog(ctx)
	if err != nil {
		return false, err
	}
	// Clients can write faster than the agent merges. That must not stop the server.
	compacting := history == reserveLeft && !disk.exhausted()
	if keep := !disk.full() || kept && (next.OnlyInLog || compacting); keep != kept {
		if err := next.distrustLog(v.folder); err != nil {
			return false, err
		}
		if err := v.besideServer(ctx, func() (err error) {
			next.LogComplete, err = v.switchLog(ctx, keep)
			return err
		}); err != nil {
			return false, err
		}
		next.WholeLog, changed = next.LogComplete, true
	}
	if hasSchema, err := v.hasSchema(ctx, historySchema); err != nil {
		return false, err
	} else if next.WholeLog && !hasSchema {
		if err := v.besideServer(ctx, func() error { return v.continueHistory(ctx) }); err != nil {
			return false, err
		}
	}
	return next.reportLog(disk) || changed, nil
}

// switchLog of a running server, and say whether the log is complete: the server has not written an index before, so it has deleted nothing.
func (v *Volume) switchLog(ctx context.Context, keep bool) (complete bool, err error) {
	if err := v.setPurge(ctx, !keep); err != nil || !keep {
		return false, err
	}
	entries, indexes := 0, 0
	if err := v.each(ctx, func(row scanner) error { return row.Scan(&entries, &indexes) },
		`SELECT (SELECT count(*) FROM (SELECT 1 FROM embeddings_queue LIMIT ?)),
			(SELECT count(*) FROM max_seq_id JOIN segments ON id = segment_id WHERE scope = 'VECTOR')`, longLog); err != nil {
		return false, err
	}
	if entries < longLog {
		err = v.indexLog(ctx)
	}
	if err == nil && indexes == 0 {
		err = v.continueHistory(ctx)
	}
	return indexes == 0, err
}

// KeepLog stops the server from deleting the log after it has written an index, or lets it delete the log again.
func (v *Volume) KeepLog(ctx context.Context, keep bool) error {
	if err := v.setPurge(ctx, !keep); err != nil || !keep {
		return err
	}
	return v.indexLog(ctx)
}

// setPurge, if the database has this setting. Before 0.5.5, Chroma always kept the log, and 1.x continues to keep such a log.
func (v *Volume) setPurge(ctx context.Context, purge bool) error {
	if exists, err := v.has(ctx, "embeddings_queue_config", "config_json_str"); err != nil || !exists {
		return err
	}
	if _, err := v.database.ExecContext(ctx, `INSERT OR REPLACE INTO embeddings_queue_config (id, config_json_str) VALUES (1, ?)`, logSetting(purge)); err != nil {
		return fmt.Errorf("cannot keep the log: %w", err)
	}
	return nil
}

func logSetting(purge bool) string {
	return fmt.Sprintf(`{"automatically_purge":%t,"_type":"EmbeddingsQueueConfigurationInternal"}`, purge)
}

// logSetting in the database. Empty: there is none yet.
func (v *Volume) logSetting(ctx context.Context) (text string, err error) {
	if exists, err := v.has(ctx, "embeddings_queue_config", "config_json_str"); err != nil || !exists {
		return "", err
	}
	err = v.each(ctx, func(row scanner) error { return row.Scan(&text) }, `SELECT config_json_str FROM embeddings_queue_config`)
	return text, err
}

// indexLog creates the SQL index that the server needs to find the entries of one collection in a long log.
func (v *Volume) indexLog(ctx context.Context) error {
	if _, err := v.database.ExecContext(ctx, `CREATE INDEX IF NOT EXISTS embeddings_queue_topic ON embeddings_queue (topic, seq_id)`); err != nil {
		return fmt.Errorf("cannot index the log: %w", err)
	}
	return nil
}

// keepsLog says whether the server keeps the log now. It returns ErrEmpty until a new server has created the setting: another write would
// stop the server in that moment.
func (v *Volume) keepsLog(ctx context.Context) (kept bool, err error) {
	text, err := v.logSetting(ctx)
	if err != nil {
		return false, err
	}
	if text == "" {
		return false, ErrEmpty
	}
	return neverPurges(text), nil
}

func neverPurges(setting string) bool {
	return strings.Contains(strings.ReplaceAll(setting, " ", ""), `"automatically_purge":false`)
}
