package volume

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/report"
)

// errKilled says that the last attempt to build an index was killed, and that the next one would be too.
var errKilled = errors.New("the last attempt was killed")

// BuildIndex of a collection. The server could also build it, but needs several times as long and more memory, and all writes wait.
//
// With a complete log, the index gets all writes: the server links the last records worse than this package. Otherwise the index is as it was
// when the server last wrote it, and the server applies the later writes. If vectors are lost, the old index is set aside.
func (v *Volume) BuildIndex(ctx context.Context, c *Check) error {
	folder, records := v.indexFolder(&c.Collection), v.available(ctx, c)
	if c.Index == IndexIntact && !c.getsAllWrites() {
		records = c.indexedVectors
	}
	into := folder
	if c.withoutVector > 0 {
		into += partial
	}
	err := hnsw.Build(ctx, into, c.parameters, records, func(done, total int) { v.advance(report.StepBuildIndex, c.Name, done, total) })
	if err == nil && into != folder {
		err = hnsw.Exchange(folder, into)
	}
	if err == nil && c.getsAllWrites() && c.applied > c.indexed {
		// If this fails, the server applies the last writes again, as it does after it was killed at the same point.
		_, _ = v.database.ExecContext(context.WithoutCancel(ctx),
			`INSERT OR REPLACE INTO max_seq_id (segment_id, seq_id) SELECT ?, seq_id FROM max_seq_id WHERE segment_id = ?`, c.segment, c.metadata)
	}
	if err != nil {
		return fmt.Errorf("cannot build the index of %q: %w", c.Name, err)
	}
	return nil
}

func (c *Check) getsAllWrites() bool { return c.wholeIndex || c.Rebuildable() }

// partial is the suffix of a new index that lacks vectors, until the old one is set aside.
const partial = ".partial"

// available returns a function that adds the vectors of the log, and those that only other sources have.
func (v *Volume) available(ctx context.Context, c *Check) func(add func(id string, vector []byte) error) error {
	return func(add func(id string, vector []byte) error) error {
		number, id, vector := int64(0), "", sql.RawBytes{}
		if err := v.each(ctx, func(row scanner) error {
			if err := row.Scan(&number, &id, &vector); err != nil {
				return err
			}
			r := c.records[id]
			last := r.indexed
			if c.getsAllWrites() {
				last = r.log
			}
			if last.vector != number || !r.logged() {
				return nil
			}
			return add(id, vector)
		}, `SELECT seq_id, id, vector FROM embeddings_queue WHERE topic = ? AND seq_id <= ? AND vector IS NOT NULL ORDER BY seq_id`, c.topic(), c.applied); err != nil {
			return err
		}
		return v.unlogged(ctx, c, add)
	}
}

// indexedVectors adds the vectors of an intact index.
func (c *Check) indexedVectors(add func(id string, vector []byte) error) error {
	for id, r := range c.records {
		if !r.inIndex {
			continue
		}
		if err := add(id, c.vectors.Read(r.element)); err != nil {
			return err
		}
	}
	return nil
}

// rebuild a damaged index, and say what became of it. If that fails, the server builds it at the next request to the collection. But if the
// memory limit is too small for the agent, it is too small for the server, which would be killed again and again.
func (v *Volume) rebuild(ctx context.Context, c *Check, host Host, found *Report) (outcome, error) {
	folder, err := v.indexFolder(&c.Collection), v.attempt(ctx, c, host)
	killed := errors.Is(err, errKilled)
	if err != nil && !killed {
		found.Failure = err.Error()
	}
	switch {
	case err == nil || ctx.Err() != nil:
		return outcomeBuilt, err
	case c.Rebuildable() && !killed:
		return outcomeLeftToServer, v.DeleteIndex(c)
	case c.Rebuildable() && c.unusable():
		return outcomeNotBuilt, hnsw.Block(folder)
	case c.broken && c.unusable(): // A later start takes its vectors from there.
		return outcomeUnchanged, hnsw.SetAside(folder)
	case killed && c.withoutVector == 0:
		return outcomeNotBuilt, nil
	}
	return outcomeUnchanged, nil
}

// attempt to build an index. If the memory could be too small, a file remembers the attempt until it ends: one that was killed is repeated
// only after a reboot, or with another memory limit.
func (v *Volume) attempt(ctx context.Context, c *Check, host Host) error {
	limit, err := memoryLimit()
	if err != nil {
		return err
	}
	if 2*c.parameters.Memory(len(c.records)) < limit {
		return v.BuildIndex(ctx, c)
	}
	file, now := v.indexFolder(&c.Collection)+attempted, fmt.Sprintf("boot %s, memory limit %d", host.Boot, limit)
	if before, err := os.ReadFile(file); err == nil && string(before) == now {
		return errKilled
	}
	if err := os.WriteFile(file, []byte(now), 0o600); err != nil {
		return fmt.Errorf("cannot record the attempt to build an index: %w", err)
	}
	return errors.Join(v.BuildIndex(ctx, c), os.Remove(file))
}

// attempted is the suffix of the file that remembers an attempt.
const attempted = ".attempt"
