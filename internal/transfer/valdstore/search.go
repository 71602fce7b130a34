package valdstore

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

var (
	_ transfer.Searcher = (*reader)(nil)
	_ transfer.Searcher = (*writer)(nil)
)

// A result is what one agent has found.
type result struct {
	distances map[string]float64
	// replicas are the agent's vectors for the IDs that matter, indexed or not.
	replicas []valdclient.Vector
	// changing says that the index may have other vectors than the replicas.
	changing bool
}

// Search leaves out agents that do not answer, and each distance that belongs to another vector than the listed one.
// An index keeps the old vector of an update or a removal until the next indexing.
func (r *reader) Search(ctx context.Context, query transfer.Query) ([]transfer.Neighbour, error) {
	results := make([]result, len(r.members))
	r.try(ctx, func(ctx context.Context, i int, m *member) {
		results[i].changing = !m.isIndexed(ctx)
		found, _ := m.client.Search(ctx, query.Vector, query.Limit)
		results[i].distances = byID(found)
	})
	ids, listed := foundIDs(results), r.listed.Load()
	r.try(ctx, func(ctx context.Context, i int, m *member) {
		replicas, _ := m.client.GetObjects(ctx, ids)
		results[i].replicas = replicas
		changing := results[i].changing || !m.isIndexed(ctx)
		for _, replica := range replicas {
			if listed != nil && !listed.has(replica.ID, replica.Timestamp) ||
				changing && !r.settings.explains(query.Vector, replica.Values, results[i].distances[replica.ID]) {
				delete(results[i].distances, replica.ID)
			}
		}
	})
	return nearest(results, query.Limit), ctx.Err()
}

// try calls each working agent once. A failure loses no vector, so Close does not report it.
func (r *reader) try(ctx context.Context, call func(ctx context.Context, i int, m *member)) {
	ctx, cancel := context.WithTimeout(ctx, r.timing.answer)
	defer cancel()
	r.each(func(i int, m *member) {
		if m.failure.Load() == nil {
			call(ctx, i, m)
		}
	})
}

func (a agent) isIndexed(ctx context.Context) bool {
	count, err := a.count(ctx)
	return err == nil && count.Uncommitted == 0 && !count.Indexing
}

// Search indexes first. It finds nothing for a query that the index would destroy.
func (w *writer) Search(ctx context.Context, query transfer.Query) ([]transfer.Neighbour, error) {
	if len(query.Vector) != w.agents.dimension || w.agents.settings.destroys(query.Vector) != "" {
		return nil, nil
	}
	results := make([]result, len(w.agents.members))
	w.agents.each(func(i int, m *member) {
		w.agents.call(ctx, m, func(ctx context.Context) (err error) {
			if !m.isIndexed(ctx) {
				if err := m.indexAndSave(ctx); err != nil {
					return err
				}
			}
			results[i].distances, err = m.scan(ctx, query)
			return err
		})
	})
	ids := query.Among
	if len(ids) == 0 {
		ids = foundIDs(results)
	}
	for i, replicas := range w.agents.fetch(ctx, w.agents.fromAll(ids), newest{}) {
		results[i].replicas = replicas
	}
	return nearest(results, query.Limit), errors.Join(ctx.Err(), w.agents.failures())
}

// scan compares the query with all vectors, because the graph misses some. Vald cannot filter by IDs, and equal vectors
// can crowd out those that matter, so it asks for more results until it has them.
func (a agent) scan(ctx context.Context, query transfer.Query) (distances map[string]float64, err error) {
	const growth, most = 32, 100_000
	held, err := a.client.GetObjects(ctx, query.Among)
	if err != nil {
		return nil, err
	}
	for limit := max(1, query.Limit); ; limit = min(most, limit*growth) {
		found, err := a.client.LinearSearch(ctx, query.Vector, limit)
		if valdclient.IsNotFound(err) || valdclient.IsTooLarge(err) {
			return distances, nil
		} else if err != nil {
			return nil, err
		}
		distances = byID(found)
		held = slices.DeleteFunc(held, func(replica valdclient.Vector) bool {
			_, has := distances[replica.ID]
			return has
		})
		if len(held) == 0 || len(found) < limit || limit >= most {
			return distances, nil
		}
	}
}

func byID(found []valdclient.Neighbor) map[string]float64 {
	distances := make(map[string]float64, len(found))
	for _, neighbor := range found {
		distances[neighbor.ID] = float64(neighbor.Distance)
	}
	return distances
}

func foundIDs(results []result) (ids []string) {
	for _, r := range results {
		ids = slices.AppendSeq(ids, maps.Keys(r.distances))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// nearest joins the finite distances of the newest replicas.
func nearest(results []result, limit int) (all []transfer.Neighbour) {
	pending := newest{}
	for _, r := range results {
		pending.add(r.replicas)
	}
	for _, r := range results {
		for _, replica := range r.replicas {
			distance, found := r.distances[replica.ID]
			latest, wanted := pending[replica.ID]
			if found && wanted && replica.Timestamp == latest.Timestamp && math.Abs(distance) <= math.MaxFloat32 {
				all = append(all, transfer.Neighbour{ID: replica.ID, Distance: distance})
				delete(pending, replica.ID)
			}
		}
	}
	slices.SortFunc(all, func(a, b transfer.Neighbour) int {
		return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.ID, b.ID))
	})
	return all[:min(limit, len(all))]
}
