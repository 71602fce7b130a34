package sqlite

import (
	"context"
	"errors"
	"fmt"
)

// fewPages are enough for the inner pages of a few tables.
const fewPages = 64

// ReadOnce is for queries that read many pages, and each of them once. Filling SQLite's cache with them would double the time.
func ReadOnce(ctx context.Context, db Reader, read func() error) error {
	usual, err := db.Number(ctx, `PRAGMA cache_size`)
	if err != nil {
		return err
	}
	resize := func(size int64) error {
		return db.Local(context.WithoutCancel(ctx), fmt.Sprint(`PRAGMA cache_size = `, size))
	}
	if err := resize(fewPages); err != nil {
		return err
	}
	return errors.Join(read(), resize(usual))
}
