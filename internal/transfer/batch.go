package transfer

import (
	"context"
	"errors"
	"slices"
	"sync"
)

const (
	// largestBatch is what distributed Chroma advises. Larger batches are hardly faster on a single node.
	largestBatch = 1000
	// growAfter so many full batches, the size doubles. One large record must not slow down all that follow.
	growAfter = 20
)

// A batchSize learns how many records one kind of call takes. The zero value is the largest size.
type batchSize struct {
	mutex     sync.Mutex
	limit     int
	successes int
}

func (b *batchSize) get() int {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if b.limit == 0 {
		b.limit = largestBatch
	}
	return b.limit
}

// learn from the result of a call with so many records.
func (b *batchSize) learn(records int, err error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	switch {
	case errors.Is(err, ErrTooLarge) && records > 1:
		b.limit, b.successes = min(b.limit, (records+1)/2), 0
	case err == nil && records == b.limit:
		if b.successes++; b.successes == growAfter {
			b.limit, b.successes = min(largestBatch, 2*b.limit), 0
		}
	}
}

// inBatches calls a system with all items. It halves a batch that fails until it has found the items at fault, which go
// to failed.
func inBatches[T any](size *batchSize, items []T, call func([]T) error, failed func(T, error) error) error {
	for len(items) > 0 {
		batch := items[:min(len(items), size.get())]
		items = items[len(batch):]
		err := call(batch)
		size.learn(len(batch), err)
		_, ofRecord := errors.AsType[RecordError](err)
		switch half := (len(batch) + 1) / 2; {
		case !ofRecord && !errors.Is(err, ErrTooLarge):
		case len(batch) == 1:
			err = failed(batch[0], err)
		default:
			if err = inBatches(size, batch[:half], call, failed); err == nil {
				err = inBatches(size, batch[half:], call, failed)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// A lister passes IDs in pages, like Reader.IDs.
type lister func(ctx context.Context, page func(ids []string) error) error

func listOf(ids []string) lister {
	return func(_ context.Context, page func([]string) error) error { return page(ids) }
}

func withoutRepeats(ids []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(ids, func(id string) bool {
		repeated := seen[id]
		seen[id] = true
		return repeated
	})
}

func byID(records []Record) map[string]Record {
	out := make(map[string]Record, len(records))
	for _, record := range records {
		out[record.ID] = record
	}
	return out
}

func idsOf(records []Record) []string {
	ids := make([]string, len(records))
	for i, record := range records {
		ids[i] = record.ID
	}
	return ids
}

func send[T any](ctx context.Context, to chan<- T, value T) error {
	select {
	case to <- value:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
