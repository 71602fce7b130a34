package chromaapi

import (
	"errors"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A listing of Chroma has pages by offset, and no cursor.
type listing[T any] struct {
	// size of a page.
	size int
	// expected is the number of items, if it is known. A server can return less than a page although it has more.
	expected int
	fetch    func(offset, limit int) ([]T, error)
	id       func(T) string
}

// each passes every item once. A deletion moves the later items to earlier offsets. So pages overlap, and one that does
// not begin with a known item is read again from an earlier offset.
func (l listing[T]) each(page func([]T) error) error {
	seen := map[transfer.Key]struct{}{}
	known := func(item T) bool { _, found := seen[transfer.KeyOf(l.id(item))]; return found }
	for offset := 0; ; {
		items, err := l.fetch(offset, l.size)
		if errors.Is(err, transfer.ErrTooLarge) && l.size > 2 {
			l.size = max(2, l.size/2)
			continue
		}
		if err != nil {
			return err
		}
		if offset > 0 && (len(items) == 0 || !known(items[0])) {
			offset = max(0, offset-l.size/2)
			continue
		}
		fresh := make([]T, 0, len(items))
		for _, item := range items {
			if !known(item) {
				seen[transfer.KeyOf(l.id(item))] = struct{}{}
				fresh = append(fresh, item)
			}
		}
		if err := page(fresh); err != nil {
			return err
		}
		next := offset + len(items) - min(max(1, len(items)/20), 5000)
		if len(items) < l.size && (offset+len(items) >= l.expected || next <= offset) {
			return nil
		}
		offset = next
	}
}

func (l listing[T]) all() (all []T, err error) {
	err = l.each(func(items []T) error {
		all = append(all, items...)
		return nil
	})
	return all, err
}
