//go:build linux

package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

// request to compact a volume.
const request = "trial"

// cutCompaction begins a compaction without history, and cuts the power soon after it has merged its first entries. The server syncs them
// with its own writes.
func (t *trial) cutCompaction(ctx context.Context, logKeeper *keeper.Keeper, disk, name string) (c clone, err error) {
	before, err := mergedUpTo(ctx, logKeeper.Folder)
	if err != nil {
		return c, err
	}
	ended := make(chan error, 1)
	go func() {
		_, err := logKeeper.Keep(ctx)
		ended <- err
	}()
	defer func() { err = errors.Join(err, <-ended) }()
	for now := before; now == before && len(ended) == 0; time.Sleep(time.Duration(t.random.IntN(20)) * time.Millisecond) {
		if now, err = mergedUpTo(ctx, logKeeper.Folder); err != nil {
			return c, err
		}
	}
	c = clone{disk: name, acknowledged: t.writer.acknowledged(), during: workNone}
	if len(ended) == 0 && t.keepLog {
		c.during = workCompaction
	}
	err = t.clone(disk, name)
	c.begun = t.writer.acknowledged() + 1
	return c, err
}

// mergedUpTo returns a number that each transaction of a compaction with new entries raises.
func mergedUpTo(ctx context.Context, folder string) (sum int64, err error) {
	database, err := sql.Open("sqlite", filepath.Join(folder, sqlite.Database)+"?_pragma=busy_timeout(10000)")
	if err != nil {
		return 0, fmt.Errorf("cannot open the database: %w", err)
	}
	defer database.Close()
	// Without the log, the table is missing, and nothing is merged.
	_ = database.QueryRowContext(ctx, `SELECT coalesce(sum(merged), 0) FROM function_chroma_collections`).Scan(&sum)
	return sum, nil
}

// cutErasure cuts the power several times while the agent compacts a volume.
func (t *trial) cutErasure(ctx context.Context, disk string, times int) ([]clone, error) {
	return t.cutAgent(ctx, disk, times, workErasure, func(folder string, begin func()) error {
		_, err := t.prepare(ctx, folder, prepare.Options{Erase: erase.Erasure{Request: request}, Progress: func(p report.Progress) {
			if p.Step == report.StepCompactLog {
				begin()
			}
		}})
		return err
	})
}

// cutAgent cuts the power several times while the agent works. Each moment after begin has the same chance, although the duration is unknown.
func (t *trial) cutAgent(ctx context.Context, disk string, times int, during work, do func(folder string, begin func()) error) (clones []clone, err error) {
	folder, err := t.mount(ctx, disk, t.filesystem)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, t.unmount()) }()
	began, ended := make(chan struct{}), make(chan error, 1)
	begin := sync.OnceFunc(func() { close(began) })
	go func() {
		defer begin()
		ended <- do(folder, begin)
	}()
	defer func() { err = errors.Join(err, <-ended) }()
	<-began
	writes := t.writer.acknowledged()
	for moment := 0; len(ended) == 0; moment++ {
		slot := moment
		if moment >= times {
			slot = t.random.IntN(moment + 1)
		}
		if slot < times {
			c := clone{disk: fmt.Sprint("clone-", slot), acknowledged: writes, begun: writes, during: during}
			if err := t.clone(disk, c.disk); err != nil {
				return nil, err
			}
			if slot == len(clones) {
				clones = append(clones, c)
			}
		}
		time.Sleep(10 * time.Millisecond)
	}
	if len(clones) == 0 {
		return nil, fmt.Errorf("%s has ended before the power failed", during)
	}
	return clones, nil
}
