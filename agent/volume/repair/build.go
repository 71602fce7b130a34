package repair

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/report"
)

// ErrKilled says that the last attempt to build an index was killed, and that the next one would be too.
var ErrKilled = errors.New("the last attempt was killed")

// BuildIndex of a collection. The server could also build it, but needs several times as long and more memory, and all writes wait.
//
// With a complete log, the index gets all writes: the server links the last records worse than this package. Otherwise the index is as it was
// when the server last wrote it, and the server applies the later writes. If vectors are lost, the old index is set aside.
func BuildIndex(ctx context.Context, db sqlite.Writer, c *Check) error {
	if c.takesSuspectVectors() {
		if err := state.Suspect(db.Folder()); err != nil {
			return err
		}
	}
	folder, records := chromadb.IndexFolder(db, &c.Collection), available(ctx, db, c)
	if c.Index == IndexIntact && !c.getsAllWrites() {
		records = c.indexedVectors
	}
	build := hnsw.Build
	if c.WithoutVector > 0 {
		build = c.buildPartial
	}
	err := build(ctx, folder, c.Parameters, records, func(done, total int) { report.Advance(ctx, report.StepBuildIndex, c.Name, done, total) })
	if err == nil && c.getsAllWrites() && c.Applied > c.Indexed {
		// If this fails, the server applies the last writes again, as it does after it was killed at the same point.
		_ = db.Exec(context.WithoutCancel(ctx),
			`INSERT OR REPLACE INTO max_seq_id (segment_id, seq_id) SELECT ?, seq_id FROM max_seq_id WHERE segment_id = ?`, c.VectorSegment, c.MetadataSegment)
	}
	if err != nil {
		return fmt.Errorf("cannot build the index of %q: %w", c.Name, err)
	}
	return nil
}

func (c *Check) getsAllWrites() bool { return c.WholeIndex || c.Rebuildable() }

// partial is the suffix of a new index that lacks vectors, until the old one is set aside.
const partial = ".partial"

// buildPartial builds an index that lacks vectors, and sets the old one aside. Searches still find a record that has lost only its length.
func (c *Check) buildPartial(
	ctx context.Context, folder string, p hnsw.Parameters, records func(add func(id string, vector []byte) error) error, progress func(done, total int),
) error {
	directions := 0
	if err := hnsw.Build(ctx, folder+partial, p, func(add func(id string, vector []byte) error) error {
		if err := records(add); err != nil {
			return err
		}
		for id, r := range c.records {
			if direction := c.onlyDirection(id, r); direction != nil {
				directions++
				if err := add(id, direction); err != nil {
					return err
				}
			}
		}
		return nil
	}, progress); err != nil {
		return err
	}
	if err := hnsw.MarkLengthsLost(folder+partial, directions); err != nil {
		return err
	}
	return hnsw.Exchange(folder, folder+partial)
}

// available returns a function that adds the vectors of the log, and those that only other sources have.
func available(ctx context.Context, db sqlite.Reader, c *Check) func(add func(id string, vector []byte) error) error {
	return func(add func(id string, vector []byte) error) error {
		number, id, vector := int64(0), "", sql.RawBytes{}
		if err := db.Each(ctx, func(row sqlite.Scanner) error {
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
		}, `SELECT seq_id, id, vector FROM embeddings_queue WHERE topic = ? AND seq_id <= ? AND vector IS NOT NULL ORDER BY seq_id`,
			c.Topic(), c.Applied); err != nil {
			return err
		}
		return unlogged(ctx, db, c, add)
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
// memory limit is too small for the agent, it is too small for the server, which would be killed again and again. The same goes for the volume.
func rebuild(ctx context.Context, db sqlite.Writer, c *Check, host state.Host, found *Report) (outcome, error) {
	folder, err := chromadb.IndexFolder(db, &c.Collection), ErrKilled
	// The server keeps all vectors in memory. It would be killed with an index that the agent can only just build.
	if limit, limitErr := MemoryLimit(); limitErr != nil || int64(c.Records)*int64(c.Parameters.ElementSize()) < limit {
		err = Attempt(ctx, db, c, host)
	}
	if errors.Is(err, errNoRoom) {
		found.Lacking += c.indexSpace()
	}
	isTooLarge := errors.Is(err, ErrKilled) || errors.Is(err, errNoRoom)
	if err != nil && !isTooLarge {
		found.Failure = err.Error()
	}
	switch {
	case err == nil || ctx.Err() != nil:
		return outcomeBuilt, err
	case c.Rebuildable() && !isTooLarge:
		return outcomeLeftToServer, DeleteIndex(db, c)
	case c.Rebuildable() && c.Unusable():
		return outcomeNotBuilt, hnsw.Block(folder)
	case c.broken && c.Unusable(): // A later start takes its vectors from there.
		return outcomeUnchanged, hnsw.SetAside(folder)
	case isTooLarge && c.WithoutVector == 0:
		return outcomeNotBuilt, nil
	}
	return outcomeUnchanged, nil
}

// Attempt to build an index. If the memory could be too small, a file remembers the attempt until it ends: one that was killed is repeated
// only after a reboot, or with another memory limit.
func Attempt(ctx context.Context, db sqlite.Writer, c *Check, host state.Host) error {
	limit, err := MemoryLimit()
	if err != nil {
		return err
	}
	if c.surelyFits(limit) {
		return buildInRoom(ctx, db, c)
	}
	file, now := chromadb.IndexFolder(db, &c.Collection)+Attempted, fmt.Sprintf("boot %s, memory limit %d", host.Boot, limit)
	if before, err := os.ReadFile(file); err == nil && string(before) == now {
		return ErrKilled
	}
	if err := os.WriteFile(file, []byte(now), 0o600); err != nil {
		return fmt.Errorf("cannot record the attempt to build an index: %w", err)
	}
	return errors.Join(buildInRoom(ctx, db, c), os.Remove(file))
}

// Attempted is the suffix of the file that remembers an attempt.
const Attempted = ".attempt"
