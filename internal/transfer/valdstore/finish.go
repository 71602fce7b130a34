package valdstore

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// Close indexes and saves. Then it counts what the agents have: one that has crashed has lost vectors that were already verified.
func (w *writer) Close(ctx context.Context) error {
	const rounds = 3
	for round := 1; ; round++ {
		if err := w.agents.settle(ctx); err != nil {
			return err
		}
		all := &listing{}
		w.agents.list(ctx, all)
		if err := errors.Join(ctx.Err(), w.agents.failures()); err != nil {
			return err
		}
		lost, short := w.audit(all)
		switch {
		case lost > 0:
			return fmt.Errorf("%d of the written vectors are gone: an agent has restarted, or could not index them. Run the command again", lost)
		case len(short) == 0:
			return nil
		case round == rounds:
			return fmt.Errorf("%d vectors have fewer than %d replicas, like %q. Run the command again", len(short), w.replicas, short[0])
		}
		for ids := range slices.Chunk(short, pageSize) {
			if err := w.replicate(ctx, ids); err != nil {
				return err
			}
		}
	}
}

// audit counts the written vectors that no agent has, and returns the IDs with too few replicas.
func (w *writer) audit(all *listing) (lost int, short []string) {
	w.lock.Lock()
	defer w.lock.Unlock()
	lost = len(w.written)
	for _, e := range all.entries {
		if _, written := w.written[maphash.String(w.seed, e.id)]; written {
			lost--
		} else if w.store.InUse { // A client may be writing or removing its replicas just now.
			continue
		}
		if int(e.copies) < w.replicas {
			short = append(short, e.id)
		}
	}
	return lost, short
}

// replicate writes to the agents, like Vald's index correction. The gateway would answer that the vectors exist.
func (w *writer) replicate(ctx context.Context, ids []string) error {
	found, holders := newest{}, map[string][]int{}
	for i, vectors := range w.agents.fetch(ctx, w.agents.fromAll(ids), found) {
		for _, vector := range vectors {
			holders[vector.ID] = append(holders[vector.ID], i)
		}
	}
	load := make([]int64, len(w.agents.members))
	for i, count := range w.agents.counts(ctx) {
		load[i] = count.Stored + count.Uncommitted
	}
	wanted := make([][]valdclient.Vector, len(load))
	for id, vector := range found {
		for has := holders[id]; len(has) < w.replicas; {
			to := emptiest(load, has)
			has, wanted[to] = append(has, to), append(wanted[to], vector)
			load[to]++
		}
	}
	w.agents.each(func(i int, m *member) {
		w.agents.call(ctx, m, func(ctx context.Context) error {
			return concurrently(ctx, wanted[i], func(ctx context.Context, vector valdclient.Vector) error {
				if _, err := m.client.Insert(ctx, vector); !valdclient.IsAlreadyExists(err) {
					return err
				}
				return nil
			})
		})
	})
	return errors.Join(ctx.Err(), w.agents.failures())
}

func emptiest(load []int64, except []int) int {
	best := -1
	for i := range load {
		if !slices.Contains(except, i) && (best < 0 || load[i] < load[best]) {
			best = i
		}
	}
	return best
}

// settle lets all agents index and save.
func (r *reader) settle(ctx context.Context) error {
	r.each(func(_ int, m *member) { r.call(ctx, m, m.indexAndSave) })
	return errors.Join(ctx.Err(), r.failures())
}

// Save lets the agents that answer index and save all that they have now. Clients may go on writing.
func (s *Store) Save(ctx context.Context) error {
	found := s.findAgents(ctx)
	for i := range found.agents {
		found.agents[i].inUse = true
	}
	return newReader(found, s.timing, s.timing.read).settle(ctx)
}

// A finalError is a failure of an agent that no retry fixes.
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

// indexAndSave ends when the agent was idle twice in a row. Both calls return at once while Vald does the same work for another
// caller, so only a save that begins on an idle agent is sure to have everything.
func (a agent) indexAndSave(ctx context.Context) error {
	for idle, stuck := 0, 0; ; {
		if err := a.client.CreateIndex(ctx); err != nil {
			return err
		}
		if err := a.client.SaveIndex(ctx); valdclient.IsUnavailable(err) {
			return err
		} else if err != nil {
			// The next call would succeed without a save.
			return finalError{fmt.Errorf("cannot save the index, check the free space on its volume: %w", err)}
		}
		count, err := a.count(ctx)
		switch {
		case err != nil:
			return err
		case count.Indexing || count.Saving:
			idle = 0
		case count.Uncommitted > 0 && a.inUse: // The queue is never empty, but an indexing takes all that came before it.
			if idle++; idle > 2 {
				return nil
			}
		case count.Uncommitted > 0:
			if idle, stuck = 0, stuck+1; stuck > int(a.timing.read/a.timing.pause) {
				return finalError{fmt.Errorf("%d changes are still not indexed: stop the clients that write to Vald", count.Uncommitted)}
			}
		case idle > 0:
			return nil
		default:
			idle = 1
		}
		if err := sleep(ctx, a.timing.pause); err != nil {
			return err
		}
	}
}
