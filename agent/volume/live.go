package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/report"
)

// Describe the volume of a running server.
func Describe(ctx context.Context, folder string) (found report.Volume, err error) {
	s, err := readState(folder)
	if err != nil {
		return found, err
	}
	disk, err := readDisk(folder)
	if err != nil {
		return found, err
	}
	found.Size, found.Free = int64(disk.size), int64(disk.free)
	found.Prepared, found.Checked, found.BackedUp = s.status(), s.Checked, s.BackedUp
	running := s.Record.Running()
	found.Product, found.Version = running.Product, running.String()
	v, err := Open(ctx, folder)
	if errors.Is(err, ErrEmpty) || errors.Is(err, ErrUnknownFormat) {
		return found, nil
	}
	if err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	// These queries need no cache. SQLite's default has 2 MB, which the agent would keep.
	if _, err := v.database.ExecContext(ctx, `PRAGMA cache_size = -200`); err != nil {
		return found, fmt.Errorf("cannot limit the cache: %w", err)
	}
	if found.LogKept, err = v.keepsLog(ctx); err != nil && !errors.Is(err, ErrEmpty) {
		return found, err
	}
	// The last entries stand for all: the whole log can have gigabytes.
	err = v.each(ctx, func(row scanner) error {
		return row.Scan(&found.Collections, &found.Records, &found.VectorSize, &found.LogSize)
	}, `WITH counts AS (SELECT segment_id, count(*) AS records FROM embeddings GROUP BY segment_id)
		SELECT (SELECT count(*) FROM collections),
			(SELECT coalesce(sum(records), 0) FROM counts),
			(SELECT coalesce(sum(4 * dimension * records), 0) FROM counts JOIN segments s ON s.id = segment_id JOIN collections c ON c.id = s.collection),
			(SELECT count(*) FROM embeddings_queue) * (SELECT CAST(coalesce(avg(150 + coalesce(length(vector), 0) + length(metadata)), 0) AS INTEGER)
				FROM (SELECT vector, metadata FROM embeddings_queue ORDER BY seq_id DESC LIMIT 100))`)
	return found, err
}

// CheckAll lets the next start of the Pod compare every vector, and try again to build an index that needed too much memory. The request needs
// no token, so it is written only once.
func CheckAll(folder string) error {
	if s, err := readState(folder); err != nil || s.CheckAll {
		return err
	}
	attempts, err := filepath.Glob(filepath.Join(folder, uuid+attempted))
	for _, attempt := range attempts {
		err = errors.Join(err, os.Remove(attempt))
	}
	if err != nil {
		return fmt.Errorf("cannot allow another attempt to build an index: %w", err)
	}
	return remember(folder, func(s *state) { s.CheckAll = true })
}

// BackedUp remembers when the last successful backup was started.
func BackedUp(folder string, began time.Time) error {
	return remember(folder, func(s *state) { s.BackedUp = began })
}

func remember(folder string, change func(*state)) error {
	s, err := readState(folder)
	if err != nil {
		return err
	}
	change(&s)
	return writeState(folder, s)
}

// Unbuilt returns the collections whose index was deleted. The server builds it again at the first request to the collection.
func Unbuilt(ctx context.Context, folder string) (unbuilt []Collection, err error) {
	v, err := Open(ctx, folder)
	if errors.Is(err, ErrUnknownFormat) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	collections, err := v.Collections(ctx)
	for _, c := range collections {
		if _, missing := os.Stat(v.indexFolder(&c)); c.indexed != 0 && errors.Is(missing, fs.ErrNotExist) {
			unbuilt = append(unbuilt, c)
		}
	}
	return unbuilt, err
}
