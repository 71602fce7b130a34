package paging

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// mostAttempts limits the pages in a row that prove nothing.
const mostAttempts = 30

// A List keeps the order of its items, unless it has a Log. A new item can appear anywhere. An item that is deleted and added again
// returns to its place, or goes to the end.
type List[T any] struct {
	// Size is the largest page, and at least 2.
	Size int
	// Fit gives a smaller Size for a list with this count. It can be nil.
	Fit   func(count int) int
	Fetch func(offset, limit int) ([]T, error)
	ID    func(T) string
	// Count tells the last page from one that the server has cut. Nil: a short page is the last.
	Count func() (int, error)
	// Log is for a server that reorders new items when it indexes them. It needs Count, and can be nil.
	// If it always returns zero, only the count proves the listing.
	Log func() (Log, error)
	// Lag is how long an answer can ignore a compaction.
	Lag time.Duration
}

// Pages returns each item once, in the order of the list. Without an error, they include each item that existed all
// the time. With an error, they are the items that could be listed.
func (l List[T]) Pages() ([][]T, error) {
	if l.Log != nil {
		return l.acrossCompactions()
	}
	r, err := l.read()
	return r.pages, err
}

// read the list once.
//
// It reads backwards, and accepts a page only if it reaches the end or a known item. Forwards, a known item would
// prove nothing: a client can have deleted it and added it again, behind the items that were not read yet.
func (l List[T]) read() (*reading[T], error) {
	r := &reading[T]{List: l, known: map[transfer.Key]struct{}{}}
	err := r.run()
	slices.Reverse(r.pages)
	return r, err
}

type reading[T any] struct {
	List[T]

	pages [][]T
	known map[transfer.Key]struct{}
	// counted is the last result of Count.
	counted int
	// longest and unjoined are the lengths of the longest page, and of the last one that proved nothing.
	longest, unjoined int
}

func (r *reading[T]) run() (unproven error) {
	if err := r.count(); err != nil {
		return err
	}
	initial := r.counted
	if r.Fit != nil {
		r.Size = min(r.Size, r.Fit(initial))
	}
	offset, lowest, attempts := r.before(initial), initial, 0
	for {
		items, err := r.Fetch(offset, r.Size)
		if errors.Is(err, transfer.ErrTooLarge) && r.Size > 2 {
			smaller := max(2, r.Size/2)
			offset, r.Size = min(offset+r.Size-smaller, max(0, r.counted-smaller/2)), smaller
			continue
		}
		if err != nil {
			return err
		}
		joins, err := r.joins(offset, items)
		if err != nil {
			return err
		}
		if !joins && (r.Count == nil || attempts < mostAttempts) {
			if len(items) < r.Size || offset >= initial { // Otherwise it is on its way to the end.
				attempts++
			}
			offset = r.after(offset, len(items))
			continue
		}
		if !joins && unproven == nil {
			unproven = miscounted(r.counted)
		}
		if r.accept(items); offset == 0 {
			return unproven
		}
		if offset < lowest && unproven == nil {
			lowest, attempts = offset, 0
		}
		offset = r.before(offset)
	}
}

func miscounted(count int) error {
	return fmt.Errorf("the server counts %d, but its pages do not add up to that. If clients write to it, pause them", count)
}

func (r *reading[T]) count() (err error) {
	if r.Count != nil {
		r.counted, err = r.Count()
	}
	return err
}

// before returns the offset of a page that ends a little after another offset.
func (r *reading[T]) before(offset int) int { return max(0, offset-r.Size+max(1, r.Size/20)) }

// after returns the next offset to try, when a page has reached neither the end nor a known item.
func (r *reading[T]) after(offset, length int) int {
	if again := length == r.unjoined; again && length == r.longest && length > 1 {
		r.Size = length // The server seems to give no more than this.
	}
	r.unjoined = length
	if offset += length / 2; len(r.known) == 0 {
		return max(offset, r.counted-r.Size/2)
	}
	return offset
}

// joins says whether no unread item can be behind a page.
func (r *reading[T]) joins(offset int, items []T) (bool, error) {
	belowLimit := len(items) < r.longest || len(items) == 0
	r.longest = max(r.longest, len(items))
	if slices.ContainsFunc(items, r.isKnown) {
		return true, nil
	}
	before := r.counted
	err := r.count()
	// Clients write between the requests. A page that the server may have cut must fit both counts, and another one either.
	needed := max(before, r.counted)
	if belowLimit {
		needed = min(before, r.counted)
	}
	return len(items) < r.Size && offset+len(items) >= needed, err
}

func (r *reading[T]) isKnown(item T) bool {
	_, found := r.known[transfer.KeyOf(r.ID(item))]
	return found
}

func (r *reading[T]) accept(items []T) {
	r.pages = append(r.pages, slices.DeleteFunc(items, func(item T) bool {
		before := len(r.known)
		r.known[transfer.KeyOf(r.ID(item))] = struct{}{}
		return len(r.known) == before
	}))
}
