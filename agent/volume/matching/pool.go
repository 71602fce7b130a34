package matching

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// longestRead includes the wait for a connection. It keeps the slow filters of one client from blocking all others.
const longestRead = 5 * time.Second

// A pool opens its connections when reads need them.
type pool struct {
	folder string
	// cache is the size of each connection's page cache, in bytes.
	cache  int64
	places *semaphore.Weighted

	mutex sync.Mutex
	// idle is a stack, because the last connection has the most useful pages in its cache.
	idle []*sqlite.Running
}

func newPool(folder string, size, cacheOfAll int64) *pool {
	return &pool{folder: folder, cache: cacheOfAll / size, places: semaphore.NewWeighted(size)}
}

// read one snapshot, in the order of arrival. A function that can take long must look at its context.
func (p *pool) read(ctx context.Context, with func(context.Context, sqlite.Reader) error) error {
	ctx, cancel := context.WithTimeout(ctx, longestRead)
	defer cancel()
	if err := p.places.Acquire(ctx, 1); err != nil {
		return fmt.Errorf("cannot get a connection to the database: %w", err)
	}
	defer p.places.Release(1)
	db, err := p.take(context.WithoutCancel(ctx))
	if err != nil {
		return err
	}
	err = db.Snapshot(context.WithoutCancel(ctx), func() error { return with(ctx, uninterrupted{db}) })
	if err != nil && ctx.Err() == nil && !errors.Is(err, ErrUndecided) && !errors.Is(err, errNotFound) {
		return errors.Join(err, db.Close())
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.idle = append(p.idle, db)
	return err
}

func (p *pool) take(ctx context.Context) (*sqlite.Running, error) {
	if db := p.pop(); db != nil {
		return db, nil
	}
	db, err := chromadb.OpenAny(ctx, p.folder, sqlite.OpenRunning)
	if err != nil {
		return nil, err
	}
	if err := db.Local(ctx, fmt.Sprint(`PRAGMA cache_size = -`, p.cache>>10)); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

// pop returns nil if no connection is idle.
func (p *pool) pop() (db *sqlite.Running) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		db, p.idle = p.idle[last], p.idle[:last]
	}
	return db
}

func (p *pool) close() {
	for db := p.pop(); db != nil; db = p.pop() {
		_ = db.Close() // It was only read.
	}
}

// uninterrupted statements are faster, because the driver starts a goroutine for each statement whose context can be canceled.
type uninterrupted struct{ sqlite.Reader }

func (u uninterrupted) Each(ctx context.Context, scan func(sqlite.Scanner) error, query string, arguments ...any) error {
	return u.Reader.Each(context.WithoutCancel(ctx), scan, query, arguments...)
}

func (u uninterrupted) Number(ctx context.Context, query string, arguments ...any) (int64, error) {
	return u.Reader.Number(context.WithoutCancel(ctx), query, arguments...)
}
