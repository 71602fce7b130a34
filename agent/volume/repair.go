package volume

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/report"
)

// repair checks each collection, and does what its check asks for. An error with one collection does not stop the others.
func (v *Volume) repair(ctx context.Context, collections []Collection, host Host, found *Report) (err error) {
	for i, collection := range collections {
		v.advance(report.StepCheckIndexes, "", i, len(collections))
		if err = errors.Join(err, v.repairCollection(ctx, collection, host, found)); ctx.Err() != nil {
			break
		}
	}
	return err
}

// repairCollection completes the log first, so that an interrupted repair of the index loses nothing.
func (v *Volume) repairCollection(ctx context.Context, collection Collection, host Host, found *Report) error {
	c, err := v.Check(ctx, collection)
	if err != nil {
		return err
	}
	defer c.Close()
	if found.Kept && c.Index != IndexUnknown && c.MissingInLog > c.withoutVector && v.fits(c) {
		if err := v.rescue(ctx, c, found); err != nil {
			return err
		}
		c.Close()
		if c, err = v.Check(ctx, collection); err != nil {
			return err
		}
		defer c.Close()
	}
	result := outcomeUnchanged
	switch c.remedy() {
	case remedyRebuild:
		result, err = v.rebuild(ctx, c, host, found)
	case remedyConnect:
		_ = v.attempt(ctx, c, host) // If it fails, the intact index stays.
		err = ctx.Err()
	case remedyRemoveAside:
		err = hnsw.RemoveAside(v.indexFolder(&c.Collection))
	case remedyNone:
	}
	if err == nil {
		found.add(c, result)
	}
	return err
}

// rescue the vectors that the log lacks. Afterwards the log looks complete, so an interruption must not lose the warning about suspect ones.
func (v *Volume) rescue(ctx context.Context, c *Check, found *Report) error {
	if c.suspect() {
		found.SuspectVectors = true
		if err := remember(v.folder, func(s *state) { s.SuspectVectors = true }); err != nil {
			return err
		}
	}
	_, err := v.CompleteLog(ctx, c)
	return err
}

// fits says whether the volume has space for the vectors that the log lacks.
func (v *Volume) fits(c *Check) bool {
	disk, err := readDisk(v.folder)
	return err == nil && disk.fits(c)
}

// CompleteLog writes the vectors that only indexes have into the log, and returns their number.
//
// Each vector gets the number of the last write of its record. If the log still has that write, it is an update, and becomes an upsert. A
// replay then creates the record.
func (v *Volume) CompleteLog(ctx context.Context, c *Check) (written int, err error) {
	defer func() {
		if err != nil {
			_, _ = v.database.ExecContext(context.WithoutCancel(ctx), `ROLLBACK`) // SQLite may have done that already.
			written, err = 0, fmt.Errorf("cannot complete the log of %q: %w", c.Name, err)
		}
	}()
	// The volume has one connection, which also reads vectors meanwhile.
	if _, err := v.database.ExecContext(ctx, `BEGIN`); err != nil {
		return 0, err //nolint:wrapcheck // The deferred function adds the context.
	}
	if err := v.unlogged(ctx, c, func(id string, vector []byte) error {
		v.advance(report.StepCompleteLog, c.Name, written, c.MissingInLog-c.withoutVector)
		return v.each(ctx, func(scanner) error { written++; return nil },
			`INSERT INTO embeddings_queue (seq_id, operation, topic, id, vector, encoding, metadata) VALUES (?, ?, ?, ?, ?, 'FLOAT32', '{}')
			ON CONFLICT (seq_id) DO UPDATE SET operation = excluded.operation, vector = excluded.vector, encoding = excluded.encoding
			WHERE topic = excluded.topic AND id = excluded.id RETURNING 1`, c.records[id].stored, opUpsert, c.topic(), id, vector)
	}); err != nil {
		return 0, err
	}
	_, err = v.database.ExecContext(ctx, `COMMIT`)
	return written, err //nolint:wrapcheck // The deferred function adds the context.
}
