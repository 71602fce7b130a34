package valdstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// concurrency is the number of writes on their way. Single calls say which vector has failed, and errors in a stream do not.
const concurrency = 32

// A writer needs all agents.
type writer struct {
	store   *Store
	agents  *reader
	gateway *valdclient.Client
	index   valdclient.Property
	// replicas is the number of agents that must have each vector.
	replicas int

	lock sync.Mutex
	// written has the hashes of the IDs that must exist in the end. The IDs themselves would need too much memory.
	written map[uint64]struct{}
	seed    maphash.Seed
}

func (s *Store) newWriter(ctx context.Context, of *fleet) (*writer, error) {
	gateway, err := s.client(s.addresses.Gateway)
	if err != nil {
		return nil, err
	}
	w := &writer{
		store: s, agents: newReader(of, s.timing, s.timing.write), gateway: gateway, index: of.index,
		written: map[uint64]struct{}{}, seed: maphash.MakeSeed(),
	}
	for _, e := range s.takeCompared() {
		w.written[maphash.String(w.seed, e.id)] = struct{}{}
	}
	// A gateway that lacks an agent would crowd the others.
	err = w.call(ctx, func(ctx context.Context) error {
		layout, err := gateway.Layout(ctx)
		if w.replicas = max(1, min(int(layout.Replicas), len(of.agents))); err == nil && len(layout.Answering) < len(of.agents) {
			return fmt.Errorf("it reaches only %d of %d agents", len(layout.Answering), len(of.agents))
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	// While a removal waits for the next indexing, an agent accepts and ignores a vector with an older timestamp.
	for _, count := range w.agents.counts(ctx) {
		if count.Uncommitted > 0 {
			return w, w.agents.settle(ctx)
		}
	}
	return w, w.agents.failures()
}

// call repeats a call of the gateway while it or an agent restarts.
func (w *writer) call(ctx context.Context, call func(context.Context) error) error {
	timing := w.store.timing
	err := retry.Policy{Timeout: timing.write, Pause: timing.pause}.Do(ctx, func() (transient bool, _ error) {
		ctx, cancel := context.WithTimeout(ctx, timing.answer)
		defer cancel()
		err := call(ctx)
		if valdclient.IsInvalid(err) {
			return false, transfer.RecordError{Cause: err}
		}
		return true, err
	})
	if err != nil {
		return fmt.Errorf("the gateway of Vald has failed: %w", err)
	}
	return nil
}

func (w *writer) IDs(ctx context.Context, page func(ids []string) error) error {
	return errors.Join(w.agents.IDs(ctx, page), w.agents.failures())
}

// Get asks all agents, because the gateway chooses where a vector goes.
func (w *writer) Get(ctx context.Context, ids []string) ([]transfer.Record, error) {
	found := newest{}
	w.agents.fetch(ctx, w.agents.fromAll(ids), found)
	if err := errors.Join(ctx.Err(), w.agents.failures()); err != nil {
		return nil, err
	}
	return found.records(ids, w.agents.dimension)
}

// Add keeps the timestamps.
func (w *writer) Add(ctx context.Context, records []transfer.Record) error {
	return w.write(ctx, records, w.gateway.Insert)
}

// Replace gives the vectors the current time, because an agent ignores an update that is older than its vector.
func (w *writer) Replace(ctx context.Context, changes []transfer.Change) error {
	records := make([]transfer.Record, len(changes))
	for i, change := range changes {
		records[i] = change.New
		records[i].Timestamp = 0
	}
	if err := w.write(ctx, records, w.gateway.Upsert); err != nil {
		return err
	}
	return w.replaceOutdated(ctx, records)
}

func (w *writer) write(ctx context.Context, records []transfer.Record, send func(context.Context, valdclient.Vector) (int, error)) error {
	for _, record := range records {
		if err := fits(w.index, record); err != nil {
			return transfer.RecordError{Cause: err}
		}
	}
	return concurrently(ctx, records, func(ctx context.Context, record transfer.Record) error {
		vector := valdclient.Vector{ID: record.ID, Values: record.Vector, Timestamp: record.Timestamp}
		if vector.Timestamp > time.Now().UnixNano() { // It would not be indexed before that time.
			vector.Timestamp = 0
		}
		return w.call(ctx, func(ctx context.Context) error {
			// Close adds the replicas that are missing.
			copies, err := send(ctx, vector)
			if err == nil && copies == 0 {
				return errors.New("no agent has taken the vector")
			}
			if err != nil && !valdclient.IsAlreadyExists(err) {
				return err
			}
			w.lock.Lock()
			defer w.lock.Unlock()
			w.written[maphash.String(w.seed, vector.ID)] = struct{}{}
			return nil
		})
	})
}

func (w *writer) Delete(ctx context.Context, ids []string) error {
	return concurrently(ctx, ids, func(ctx context.Context, id string) error {
		return w.call(ctx, func(ctx context.Context) error {
			if err := w.gateway.Remove(ctx, id); err != nil && !valdclient.IsNotFound(err) {
				return err
			}
			w.lock.Lock()
			defer w.lock.Unlock()
			delete(w.written, maphash.String(w.seed, id))
			return nil
		})
	})
}

// concurrently starts no call after a failure. It cancels none either: the gateway would leave that vector with too few replicas.
func concurrently[T any](ctx context.Context, all []T, call func(context.Context, T) error) error {
	group, failed := errgroup.WithContext(ctx)
	group.SetLimit(concurrency)
	for _, item := range all {
		if failed.Err() == nil {
			group.Go(func() error { return call(ctx, item) })
		}
	}
	return cmp.Or(group.Wait(), ctx.Err())
}
