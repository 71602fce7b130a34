package valdstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// A Baseline is what is known about the agents before a backup. Its maps are by the names of the Pods, and can be nil.
type Baseline struct {
	// Time, Counts and Samples are those of the previous backup of this Vald. It can lack samples.
	Time    time.Time
	Counts  map[string]int64
	Samples map[string]string
	// Restarts are those that no user has handled.
	Restarts map[string]arguments.ValdRestart
}

// A Census describes the agents at a backup. It is the Baseline of the next one.
type Census struct {
	Counts  map[string]int64
	Samples map[string]string
	// Lost agents had vectors at the baseline, and have restarted without them since.
	Lost []string
	// StartedEmpty are agents that have restarted without an index, and may have had one. They get no sample, so that
	// the next backup judges the restart again.
	StartedEmpty []string
}

// Census compares what the last reader has listed with a baseline. Numbers cannot show a lost index, because the
// gateway gives new vectors to the emptiest agent.
func (s *Store) Census(ctx context.Context, before Baseline) (Census, error) {
	s.lock.Lock()
	r := s.compared
	s.lock.Unlock()
	if r == nil || r.listed.Load() == nil || r.failures() != nil {
		return Census{}, errors.New("cannot compare the agents of Vald before all are listed")
	}
	earlier, current := make([]sample, len(r.members)), make([]sample, len(r.members))
	for i, m := range r.members {
		earlier[i], current[i] = parseSample(before.Samples[m.name]), m.tally.Load().sample
	}
	entries := r.listed.Load().entriesOf(slices.Concat(earlier, current))
	lacksSample := r.lackingSamples(ctx, earlier, entries)
	if err := errors.Join(ctx.Err(), r.failures()); err != nil {
		return Census{}, fmt.Errorf("cannot compare the agents of Vald with the previous backup: %w", err)
	}
	census := Census{Counts: map[string]int64{}, Samples: map[string]string{}}
	for i, m := range r.members {
		census.Counts[m.name] = m.tally.Load().count
		emptyAt, startedEmpty := before.emptyStart(m.name, m.tally.Load())
		hasRestarted := before.Restarts[m.name].Time.After(before.Time)
		switch {
		case lacksSample[i] && hasRestarted, startedEmpty && before.hadVectors(m.name, emptyAt):
			census.Lost = append(census.Lost, m.name)
		case startedEmpty && r.hasVectorBefore(emptyAt): // Otherwise the whole Vald was filled after the restart.
			census.StartedEmpty = append(census.StartedEmpty, m.name)
			continue
		case lacksSample[i]: // Clients have replaced its vectors, unless the function has yet to report a restart.
			census.Samples[m.name] = unjudged
			continue
		}
		for j, one := range current[i] {
			current[i][j].Replicas = entries[one.Hash].copies
		}
		census.Samples[m.name] = current[i].String()
	}
	return census, nil
}

// unjudged stands in the place of a sample, so that the next backup judges the restarts of the agent by its vectors.
const unjudged = "?"

// emptyStart returns the last restart from before which an agent has no vector, unless a sample shows what the
// agent had last.
func (b Baseline) emptyStart(agent string, has *tally) (at time.Time, found bool) {
	restart, restarted := b.Restarts[agent]
	sample, hasSample := b.Samples[agent]
	if !restarted || hasSample && sample != unjudged && restart.Restored == 0 {
		return at, false
	}
	for _, at := range append([]time.Time{restart.Time}, restart.Earlier...) {
		if !has.hasVectorBefore(at) {
			return at, true
		}
	}
	return at, false
}

// hadVectors says whether a restore or a backup has counted vectors before a restart of an agent.
func (b Baseline) hadVectors(agent string, restart time.Time) bool {
	return b.Time.Before(restart) && b.Restarts[agent].Restored+b.Counts[agent] > 0
}

func (r *reader) hasVectorBefore(moment time.Time) bool {
	return slices.ContainsFunc(r.members, func(m *member) bool { return m.tally.Load().hasVectorBefore(moment) })
}

// lackingSamples says for each agent whether it has lost its sample. One unchanged vector proves that the agent has its
// index. Updates change and move vectors too, so a quarter of them must also have lost a replica.
func (r *reader) lackingSamples(ctx context.Context, samples []sample, entries map[uint64]entry) []bool {
	asked, missing := make([][]string, len(samples)), make([]int, len(samples))
	for i, ofAgent := range samples {
		for _, one := range ofAgent {
			now := entries[one.Hash]
			if now.copies > 0 {
				asked[i] = append(asked[i], now.id)
			}
			if now.copies < one.Replicas {
				missing[i]++
			}
		}
	}
	lacking := make([]bool, len(samples))
	for i, held := range r.fetch(ctx, asked, newest{}) {
		lacking[i] = 4*missing[i] > len(samples[i]) && !slices.ContainsFunc(held, samples[i].has)
	}
	return lacking
}
