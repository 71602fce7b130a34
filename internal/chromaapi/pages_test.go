package chromaapi

import (
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

func TestListingSkipsNothingThatStays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var items []string
		next := 0
		add := func(count int) {
			for range count {
				items, next = append(items, strconv.Itoa(next)), next+1
			}
		}
		add(rapid.IntRange(0, 200).Draw(t, "items"))
		staying, changes := slices.Clone(items), rapid.IntRange(0, 10).Draw(t, "changes")
		l := listing[string]{size: rapid.IntRange(2, 50).Draw(t, "size"), id: func(id string) string { return id }, expected: len(items)}
		// A server can cut a page without saying so, but then the number of items must be true.
		most := l.size
		if changes == 0 {
			most = rapid.IntRange(2, 50).Draw(t, "most")
		}
		l.fetch = func(offset, limit int) ([]string, error) {
			if changes > 0 {
				changes--
				from := rapid.IntRange(0, len(items)).Draw(t, "from")
				items = slices.Delete(items, from, rapid.IntRange(from, len(items)).Draw(t, "to"))
				add(rapid.IntRange(0, 5).Draw(t, "added"))
			}
			return slices.Clone(items[min(offset, len(items)):min(offset+min(limit, most), len(items))]), nil
		}
		got, err := l.all()
		if err != nil || len(slices.Compact(slices.Sorted(slices.Values(got)))) != len(got) {
			t.Fatalf("want each item once, got %v: %v", got, err)
		}
		for _, id := range staying {
			if slices.Contains(items, id) && !slices.Contains(got, id) {
				t.Fatalf("the item %s is skipped: %v", id, got)
			}
		}
	})
}
