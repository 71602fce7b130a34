package paging

import (
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

func TestNothingThatStaysIsSkipped(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		next := 0
		fresh := func(count int) (all []int) {
			for range count {
				all, next = append(all, next), next+1
			}
			return all
		}
		items := fresh(rapid.IntRange(0, 200).Draw(t, "items"))
		staying, changes := slices.Clone(items), rapid.IntRange(0, 10).Draw(t, "changes")
		list := List[int]{Size: rapid.IntRange(2, 50).Draw(t, "size"), ID: strconv.Itoa}
		most, refuses := rapid.IntRange(2, 60).Draw(t, "most"), true
		if rapid.Bool().Draw(t, "counts") { // Only then may a server cut a page without saying so.
			list.Count, refuses = func() (int, error) { return len(items), nil }, rapid.Bool().Draw(t, "refuses")
		}
		list.Fetch = func(offset, limit int) ([]int, error) {
			if refuses && limit > most {
				return nil, transfer.ErrTooLarge
			}
			if changes > 0 && rapid.Bool().Draw(t, "change") {
				changes--
				from := rapid.IntRange(0, len(items)).Draw(t, "from")
				removed := slices.Clone(items[from:rapid.IntRange(from, len(items)).Draw(t, "to")])
				staying = slices.DeleteFunc(staying, func(item int) bool { return slices.Contains(removed, item) })
				items = slices.Replace(items, from, from+len(removed), fresh(rapid.IntRange(0, 2).Draw(t, "inserted"))...)
				items = append(items, removed[:rapid.IntRange(0, len(removed)).Draw(t, "added again")]...)
			}
			return slices.Clone(items[min(offset, len(items)):min(offset+min(limit, most), len(items))]), nil
		}
		pages, err := list.Pages()
		got := slices.Concat(pages...)
		if err != nil || len(slices.Compact(slices.Sorted(slices.Values(got)))) != len(got) {
			t.Fatalf("want each item once, got %v: %v", got, err)
		}
		got = slices.DeleteFunc(got, func(item int) bool { return !slices.Contains(staying, item) })
		if diff := cmp.Diff(staying, got, cmpopts.EquateEmpty()); diff != "" {
			t.Fatalf("-want, +got:\n%s", diff)
		}
	})
}

func TestWrongCount(t *testing.T) {
	items := []int{1, 2, 3, 4, 5, 6, 7}
	for count, complete := range map[int]bool{0: true, 3: true, 8: false, 100: false} {
		pages, err := List[int]{
			Size: 4, ID: strconv.Itoa, Count: func() (int, error) { return count, nil },
			Fetch: func(offset, limit int) ([]int, error) {
				return slices.Clone(items[min(offset, len(items)):min(offset+limit, len(items))]), nil
			},
		}.Pages()
		if diff := cmp.Diff(items, slices.Concat(pages...)); diff != "" || (err == nil) != complete {
			t.Errorf("the count %d: want complete %t, got %v: -want, +got:\n%s", count, complete, err, diff)
		}
	}
}

func TestPagesFitTheCount(t *testing.T) {
	for count, want := range map[int]int{10: 4, 400: 40, 2000: 100} {
		items, largest := make([]int, count), 0
		for i := range items {
			items[i] = i
		}
		pages, err := List[int]{
			Size: 100, Fit: func(count int) int { return max(4, count/10) }, ID: strconv.Itoa, Count: func() (int, error) { return count, nil },
			Fetch: func(offset, limit int) ([]int, error) {
				largest = max(largest, limit)
				return slices.Clone(items[offset:min(offset+limit, count)]), nil
			},
		}.Pages()
		if diff := cmp.Diff(items, slices.Concat(pages...)); diff != "" || err != nil || largest != want {
			t.Errorf("%d items: want pages of %d, got %d, %v: -want, +got:\n%s", count, want, largest, err, diff)
		}
	}
}

// A compacting list shuffles the items that it indexes. Each of its writes has added an item.
type compacting struct {
	items []int
	log   Log
}

func (c *compacting) add(count int) {
	for range count {
		c.items, c.log.Written = append(c.items, c.log.Written), c.log.Written+1
	}
}

func (c *compacting) list(size int, beforeFetch func()) List[int] {
	return List[int]{
		Size: size, ID: strconv.Itoa, Count: func() (int, error) { return len(c.items), nil }, Log: func() (Log, error) { return c.log, nil },
		Fetch: func(offset, limit int) ([]int, error) {
			beforeFetch()
			return slices.Clone(c.items[min(offset, len(c.items)):min(offset+limit, len(c.items))]), nil
		},
	}
}

func TestCompactionHidesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var c compacting
		c.add(rapid.IntRange(0, 200).Draw(t, "items"))
		want, writes := slices.Clone(c.items), rapid.IntRange(0, 1).Draw(t, "writes")
		c.log.Indexed = rapid.IntRange(0, len(c.items)).Draw(t, "indexed")
		pages, err := c.list(rapid.IntRange(10, 50).Draw(t, "size"), func() {
			c.add(writes)
			if rapid.Bool().Draw(t, "compaction") {
				batch := c.items[c.log.Indexed:min(c.log.Written, c.log.Indexed+60)]
				copy(batch, rapid.Permutation(batch).Draw(t, "order"))
				c.log.Indexed += len(batch)
			}
		}).Pages()
		got := slices.DeleteFunc(slices.Concat(pages...), func(item int) bool { return item >= len(want) })
		if diff := cmp.Diff(want, slices.Sorted(slices.Values(got)), cmpopts.EquateEmpty()); diff != "" || err != nil {
			t.Fatalf("%v: -want, +got:\n%s", err, diff)
		}
	})
}

func TestMissingItemIsAnError(t *testing.T) {
	var c compacting
	c.add(30)
	c.items[0] = 29
	if pages, err := c.list(10, func() {}).Pages(); err == nil || len(slices.Concat(pages...)) != 29 {
		t.Errorf("want 29 items and an error, got %v: %v", pages, err)
	}
}
