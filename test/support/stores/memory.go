// Package stores has the contract of all systems of a transfer, and a system in memory.
package stores

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/paging"
)

// A Call is a kind of request.
type Call int

// The calls.
const (
	Count Call = iota
	List
	Get
	Search
	Add
	Replace
	Delete
)

// A Memory has one collection. Like Chroma, it lists records by offset, in the order in which they were added.
type Memory struct {
	// PageSize is that of a listing. 0: 64.
	PageSize int
	// Before can be nil. It runs before each call, and may use Put and Remove as a client would. It returns how many
	// items the call handles at most, or its error.
	Before func(call Call, ids []string) (most int, err error)
	// Manhattan makes the searches use another distance, which the catalog does not say.
	Manhattan bool

	mutex   sync.Mutex
	order   []string
	records map[string]transfer.Record
}

// Put adds or replaces records. Only Before may call it during a transfer.
func (m *Memory) Put(records ...transfer.Record) {
	if m.records == nil {
		m.records = map[string]transfer.Record{}
	}
	for _, record := range records {
		if _, exists := m.records[record.ID]; !exists {
			m.order = append(m.order, record.ID)
		}
		m.records[record.ID] = record
	}
}

// Remove deletes records. Only Before may call it during a transfer.
func (m *Memory) Remove(ids ...string) {
	for _, id := range ids {
		delete(m.records, id)
	}
	m.order = slices.DeleteFunc(m.order, func(id string) bool { return m.records[id].ID == "" })
}

// Order returns all IDs.
func (m *Memory) Order() []string { return slices.Clone(m.order) }

// Records returns all records by their IDs.
func (m *Memory) Records() map[string]transfer.Record { return maps.Clone(m.records) }

// answer runs a call, and passes it the number of items that it may handle.
func (m *Memory) answer(call Call, ids []string, run func(most int)) (err error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	most := math.MaxInt
	if m.Before != nil {
		most, err = m.Before(call, ids)
	}
	if err == nil {
		run(most)
	}
	return err
}

func first[T any](most int, all []T) []T { return all[:min(most, len(all))] }

// Catalog has the collection "records" from the first Put on.
func (m *Memory) Catalog(context.Context, transfer.Selection) (transfer.Catalog, error) {
	if m.records == nil {
		return transfer.Catalog{}, nil
	}
	return transfer.Catalog{Collections: []transfer.Collection{{Name: "records"}}}, nil
}

// Admit accepts everything.
func (*Memory) Admit(context.Context, transfer.Collection, *transfer.Collection) (transfer.Admission, error) {
	return transfer.Admission{SameDistance: func(_, _ []float32, a, b float64) bool { return a == b }}, nil
}

// CreateDatabase has nothing to do.
func (*Memory) CreateDatabase(context.Context, transfer.Database) error { return nil }

// Read opens the collection.
func (m *Memory) Read(context.Context, transfer.Collection) (transfer.Reader, error) {
	return opened{m}, nil
}

// Write opens the collection.
func (m *Memory) Write(context.Context, transfer.Collection, *transfer.Collection) (transfer.Writer, error) {
	return opened{m}, nil
}

type opened struct{ *Memory }

func (opened) Close(context.Context) error { return nil }

func (o opened) IDs(_ context.Context, page func([]string) error) error {
	pages, incomplete := paging.List[string]{
		Size: cmp.Or(o.PageSize, 64), ID: func(id string) string { return id },
		Count: func() (count int, err error) {
			err = o.answer(Count, nil, func(int) { count = len(o.order) })
			return count, err
		},
		Fetch: func(offset, limit int) (ids []string, err error) {
			err = o.answer(List, nil, func(most int) {
				ids = slices.Clone(first(min(most, limit), o.order[min(offset, len(o.order)):]))
			})
			return ids, err
		},
	}.Pages()
	for _, ids := range pages {
		if err := page(ids); err != nil {
			return err
		}
	}
	return incomplete
}

func (o opened) Get(_ context.Context, ids []string) (found []transfer.Record, err error) {
	err = o.answer(Get, ids, func(most int) {
		for _, id := range slices.Backward(ids) {
			if record, has := o.records[id]; has && len(found) < most {
				found = append(found, record)
			}
		}
	})
	return found, err
}

func (o opened) Search(_ context.Context, query transfer.Query) (found []transfer.Neighbour, err error) {
	err = o.answer(Search, nil, func(most int) {
		power := map[bool]float64{false: 2, true: 1}[o.Manhattan]
		for _, id := range o.order {
			neighbour := transfer.Neighbour{ID: id}
			for i, component := range o.records[id].Vector {
				neighbour.Distance += math.Pow(math.Abs(float64(component-query.Vector[i])), power)
			}
			found = append(found, neighbour)
		}
		slices.SortStableFunc(found, func(a, b transfer.Neighbour) int { return cmp.Compare(a.Distance, b.Distance) })
		found = first(min(most, query.Limit), found)
	})
	return found, err
}

func (o opened) Add(_ context.Context, records []transfer.Record) error {
	return o.answer(Add, idsOf(records), func(most int) {
		for _, record := range first(most, records) {
			if _, exists := o.records[record.ID]; !exists {
				o.Put(record)
			}
		}
	})
}

func (o opened) Replace(_ context.Context, changes []transfer.Change) error {
	var records []transfer.Record
	for _, change := range changes {
		records = append(records, change.New)
	}
	return o.answer(Replace, idsOf(records), func(most int) { o.Put(first(most, records)...) })
}

func (o opened) Delete(_ context.Context, ids []string) error {
	return o.answer(Delete, ids, func(most int) { o.Remove(first(most, ids)...) })
}

func idsOf(records []transfer.Record) (ids []string) {
	for _, record := range records {
		ids = append(ids, record.ID)
	}
	return ids
}
