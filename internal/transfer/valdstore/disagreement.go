package valdstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// mostSuspects limits the time and the log of a comparison.
const mostSuspects = 10 * pageSize

// A Disagreement has the IDs of vectors whose replicas differ. An agent misses all writes while it is down.
type Disagreement struct {
	// Outdated vectors have replicas with different numbers.
	Outdated []string
	// TooFew agents have these vectors: an agent has lost them, or has missed their removal.
	TooFew []string
	// Partial says that there can be more.
	Partial bool
}

// Warnings has one text, or none if the replicas agree.
func (d Disagreement) Warnings() []string {
	if len(d.Outdated)+len(d.TooFew) == 0 {
		return nil
	}
	bound := ""
	if d.Partial {
		bound = "at least "
	}
	return []string{fmt.Sprintf("Replicas disagree. Vectors with an outdated replica: %s%d. With too few replicas: %s%d. "+
		"The log of the Job has the IDs. If you had removed some of them, they have returned: remove only those again. "+
		"Then stop your writes, back up, and restore that backup with --overwrite.",
		bound, len(d.Outdated), bound, len(d.TooFew))}
}

// Disagreement compares the replicas that the last reader has listed. They also differ during each write, so a vector
// counts only if its replicas stay unchanged for some time.
func (s *Store) Disagreement(ctx context.Context) (found Disagreement, _ error) {
	s.lock.Lock()
	r := s.compared
	s.lock.Unlock()
	if r == nil || r.listed.Load() == nil {
		return found, nil
	}
	layout, err := s.layout(ctx)
	if err != nil {
		return found, fmt.Errorf("the gateway of Vald has failed: %w", err)
	}
	desired, suspects := min(int(layout.Replicas), len(r.members)), map[string]replicas{}
	for entries := range slices.Chunk(r.listed.Load().entries, pageSize) {
		if found.Partial = len(suspects) >= mostSuspects; found.Partial {
			break
		}
		var ids []string
		for _, e := range entries {
			if int(e.copies) < desired || e.digest == mixed {
				ids = append(ids, e.id)
			}
		}
		for id, now := range r.replicasOf(ctx, ids) {
			if now.differ || len(now.timestamps) < desired {
				suspects[id] = now
			}
		}
	}
	r.dropChanging(ctx, suspects)
	for _, id := range slices.Sorted(maps.Keys(suspects)) {
		if suspects[id].differ {
			found.Outdated = append(found.Outdated, id)
		} else {
			found.TooFew = append(found.TooFew, id)
		}
	}
	return found, errors.Join(ctx.Err(), r.failures())
}

// The replicas of one vector.
type replicas struct {
	// timestamps are by agent. Equal replicas can have different ones, because each agent can use its own clock.
	timestamps map[int]int64
	differ     bool
}

func (r *reader) replicasOf(ctx context.Context, ids []string) map[string]replicas {
	all, latest := map[string]replicas{}, newest{}
	for agent, vectors := range r.fetch(ctx, r.fromAll(ids), latest) {
		for _, vector := range vectors {
			known, has := all[vector.ID]
			if !has {
				known.timestamps = map[int]int64{}
			}
			known.timestamps[agent] = vector.Timestamp
			known.differ = known.differ || !r.agree(latest[vector.ID], vector)
			all[vector.ID] = known
		}
	}
	return all
}

// agree allows that only one of the agents has indexed the vector, which can round or scale it.
func (r *reader) agree(a, b valdclient.Vector) bool {
	return r.settings.same(a.Values, b.Values) || r.settings.same(b.Values, a.Values)
}

// dropChanging watches the suspects for longer than the five seconds in which a gateway retries a write.
func (r *reader) dropChanging(ctx context.Context, suspects map[string]replicas) {
	const rounds = 4
	for round := 0; round < rounds && len(suspects) > 0 && sleep(ctx, r.timing.pause) == nil; round++ {
		for ids := range slices.Chunk(slices.Collect(maps.Keys(suspects)), pageSize) {
			now := r.replicasOf(ctx, ids)
			for _, id := range ids {
				if was := suspects[id]; was.differ != now[id].differ || !maps.Equal(was.timestamps, now[id].timestamps) {
					delete(suspects, id)
				}
			}
		}
	}
}
