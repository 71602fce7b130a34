package valdstore

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

var _ transfer.Replicated = (*reader)(nil)

// HasVectorsBefore says whether a vector was last written before a time. All agents must answer.
func (s *Store) HasVectorsBefore(ctx context.Context, moment time.Time) (bool, error) {
	found, err := s.wholeFleet(ctx)
	if err != nil {
		return false, err
	}
	agents, all := newReader(found, s.timing, s.timing.read), &listing{}
	agents.list(ctx, all)
	earlier := func(e entry) bool { return e.timestamp < moment.UnixNano() }
	return slices.ContainsFunc(all.entries, earlier), errors.Join(ctx.Err(), agents.failures())
}

// Outdated replicas are on an agent that was down during an update.
func (r *reader) Outdated(ctx context.Context, desired []transfer.Record) ([]string, error) {
	return slices.Concat(r.differing(ctx, desired)...), errors.Join(ctx.Err(), r.failures())
}

// differing returns, for each agent, the IDs of its replicas that differ from the records.
func (r *reader) differing(ctx context.Context, desired []transfer.Record) [][]string {
	ids, vectors := make([]string, len(desired)), map[string][]float32{}
	for i, record := range desired {
		ids[i], vectors[record.ID] = record.ID, record.Vector
	}
	all := make([][]string, len(r.members))
	for i, replicas := range r.fetch(ctx, r.fromAll(ids), newest{}) {
		for _, replica := range replicas {
			if !r.settings.same(vectors[replica.ID], replica.Values) {
				all[i] = append(all[i], replica.ID)
			}
		}
	}
	return all
}

// replaceOutdated writes to the agents. The gateway skips an update if the one replica that it reads is the same.
func (w *writer) replaceOutdated(ctx context.Context, desired []transfer.Record) error {
	outdated := w.agents.differing(ctx, desired)
	w.agents.each(func(i int, m *member) {
		w.agents.call(ctx, m, func(ctx context.Context) error {
			return concurrently(ctx, desired, func(ctx context.Context, record transfer.Record) error {
				if !slices.Contains(outdated[i], record.ID) {
					return nil
				}
				if err := m.client.Remove(ctx, record.ID); err != nil && !valdclient.IsNotFound(err) {
					return err
				}
				_, err := m.client.Insert(ctx, valdclient.Vector{ID: record.ID, Values: record.Vector})
				return err
			})
		})
	})
	return errors.Join(ctx.Err(), w.agents.failures())
}
