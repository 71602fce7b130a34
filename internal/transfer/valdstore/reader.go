package valdstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// pageSize is the number of IDs in a page, and of vectors that are repaired together.
const pageSize = 1000

// A reader goes on without an agent that fails, and says so in Close.
type reader struct {
	members   []*member
	dimension int
	settings  settings
	timing    timing
	timeout   time.Duration
	// listed is nil before IDs.
	listed atomic.Pointer[listing]
	// asked can be nil. It has the IDs that Get was called with.
	asked *idSet
}

// A member is an agent, with what has gone wrong during one reading.
type member struct {
	agent
	// interrupted says that a call has failed, so the agent may have restarted.
	interrupted atomic.Bool
	// failure is set when the agent is given up.
	failure atomic.Pointer[error]
	// tally is of what the agent has listed the last time.
	tally atomic.Pointer[tally]
	// lost counts the vectors that the agent has listed, and that are gone after an interruption.
	lost atomic.Int64
	// unnamed is set if the agent cannot read a vector, and does not say which.
	unnamed atomic.Pointer[valdclient.UnreadableError]
}

func newReader(of *fleet, timing timing, timeout time.Duration) *reader {
	r := &reader{dimension: int(of.index.Dimension), settings: settingsOf(of.index), timing: timing, timeout: timeout}
	for _, a := range of.agents {
		r.members = append(r.members, &member{agent: a})
	}
	return r
}

// call repeats a call while the agent restarts, and then gives the agent up.
func (r *reader) call(ctx context.Context, m *member, call func(context.Context) error) {
	if m.failure.Load() != nil {
		return
	}
	err := retry.Policy{Timeout: r.timeout, Pause: r.timing.pause}.Do(ctx, func() (transient bool, _ error) {
		err := m.watch(ctx, call)
		if err != nil && ctx.Err() == nil {
			m.interrupted.Store(true)
		}
		_, final := errors.AsType[finalError](err)
		return !final, err
	})
	if err != nil && ctx.Err() == nil {
		m.failure.CompareAndSwap(nil, new(fmt.Errorf("%s has failed: %w", m.agent, err)))
	}
}

// each calls a function for all agents at the same time.
func (r *reader) each(call func(i int, m *member)) {
	var group sync.WaitGroup
	for i, m := range r.members {
		group.Go(func() { call(i, m) })
	}
	group.Wait()
}

// IDs are sorted, so that the backups of the same vectors are the same.
func (r *reader) IDs(ctx context.Context, page func(ids []string) error) error {
	r.listed.Store(nil) // Two listings would need twice the memory.
	all := &listing{}
	before := r.counts(ctx)
	r.list(ctx, all)
	// An update can move a vector to an agent that was already listed.
	if after := r.counts(ctx); !slices.Equal(before, after) || slices.ContainsFunc(after, func(c valdclient.Count) bool { return c.Indexing }) {
		all.recount()
		r.list(ctx, all)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	r.listed.Store(all)
	for entries := range slices.Chunk(all.entries, pageSize) {
		ids := make([]string, len(entries))
		for i, e := range entries {
			ids[i] = e.id
		}
		if err := page(ids); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) counts(ctx context.Context) []valdclient.Count {
	counts := make([]valdclient.Count, len(r.members))
	r.each(func(i int, m *member) {
		r.call(ctx, m, func(ctx context.Context) (err error) {
			counts[i], err = m.count(ctx)
			return err
		})
	})
	return counts
}

func (r *reader) list(ctx context.Context, into *listing) {
	for i, m := range r.members {
		number := uint16(i)
		r.call(ctx, m, func(ctx context.Context) error {
			defer into.merge()
			seen := &tally{}
			defer m.tally.Store(seen)
			return m.client.EachObject(ctx,
				func(vector valdclient.Vector) {
					seen.add(vector)
					into.add(number, vector.ID, vector.Timestamp, digestOf(vector.Values))
				},
				func(cause valdclient.UnreadableError) {
					if cause.ID == "" {
						m.unnamed.Store(&cause)
					} else {
						into.add(number, cause.ID, 0, mixed) // Get finds another replica, or names the ID.
					}
				})
		})
	}
}

// newest has the newest replica of each vector.
type newest map[string]valdclient.Vector

// Get asks the agent that has listed a vector. It asks the others only if the vector is no longer there.
func (r *reader) Get(ctx context.Context, ids []string) ([]transfer.Record, error) {
	if r.asked != nil {
		r.asked.add(ids)
	}
	found, listed := newest{}, r.listed.Load()
	if listed == nil {
		listed = &listing{}
	}
	asked := make([][]string, len(r.members))
	for _, id := range ids {
		if e := listed.find(id); e != nil {
			asked[e.holder] = append(asked[e.holder], id)
		}
	}
	r.fetch(ctx, asked, found)
	r.fetch(ctx, r.fromAll(found.lacks(ids)), found)
	vanished := slices.DeleteFunc(found.lacks(ids), func(id string) bool { return listed.find(id) == nil })
	if len(vanished) > 0 && sleep(ctx, r.timing.update) == nil {
		r.fetch(ctx, r.fromAll(vanished), found)
	}
	err := r.explain(ctx, listed, found.lacks(vanished), found)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, err
	}
	return found.records(ids, r.dimension)
}

func (r *reader) fromAll(ids []string) [][]string {
	return slices.Repeat([][]string{ids}, len(r.members))
}

// fetch asks each agent for its IDs. It returns the answers of each agent.
func (r *reader) fetch(ctx context.Context, asked [][]string, into newest) [][]valdclient.Vector {
	answers := make([][]valdclient.Vector, len(r.members))
	r.each(func(i int, m *member) {
		if len(asked[i]) > 0 {
			r.call(ctx, m, func(ctx context.Context) (err error) {
				answers[i], err = m.client.GetObjects(ctx, asked[i])
				return err
			})
		}
	})
	for _, vectors := range answers {
		into.add(vectors)
	}
	return answers
}

func (n newest) add(vectors []valdclient.Vector) {
	for _, vector := range vectors {
		if known, has := n[vector.ID]; !has || vector.Timestamp > known.Timestamp {
			n[vector.ID] = vector
		}
	}
}

// explain tells a removed vector from a damaged or a lost one. An agent says "not found" for all three.
func (r *reader) explain(ctx context.Context, listed *listing, vanished []string, found newest) error {
	var losers []*member
	for _, id := range vanished {
		holder, exists := r.members[listed.find(id).holder], false
		r.call(ctx, holder, func(ctx context.Context) (err error) {
			exists, err = holder.client.Exists(ctx, id)
			return err
		})
		if exists {
			// A client may just have inserted it again.
			if r.fetch(ctx, r.fromAll([]string{id}), found); found[id].ID == "" {
				return transfer.RecordError{Cause: fmt.Errorf("%s has the vector, but cannot read it", holder.agent)}
			}
		} else if holder.interrupted.Load() {
			losers = append(losers, holder)
		}
	}
	for _, holder := range losers {
		holder.lost.Add(1)
	}
	return nil
}

func (n newest) lacks(ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		_, has := n[id]
		return has
	})
}

func (n newest) records(ids []string, dimension int) ([]transfer.Record, error) {
	for vector := range maps.Values(n) {
		if len(vector.Values) != dimension {
			return nil, transfer.RecordError{Cause: fmt.Errorf("the vector has the dimension %d, but the index has %d", len(vector.Values), dimension)}
		}
	}
	records := make([]transfer.Record, 0, len(n))
	for _, id := range ids {
		if vector, has := n[id]; has {
			records = append(records, transfer.Record{ID: id, Vector: vector.Values, Timestamp: vector.Timestamp})
		}
	}
	return records, nil
}

// Close fails if vectors may be missing in what was read.
func (r *reader) Close(context.Context) error { return r.failures() }

func (r *reader) failures() (err error) {
	for _, m := range r.members {
		if failure := m.failure.Load(); failure != nil {
			err = errors.Join(err, *failure)
		} else if lost := m.lost.Load(); lost > 0 {
			err = errors.Join(err, fmt.Errorf("%s was interrupted, and has lost %d of the vectors that it had listed", m.agent, lost))
		}
		if cause := m.unnamed.Load(); cause != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", m.agent, *cause))
		}
	}
	return err
}
