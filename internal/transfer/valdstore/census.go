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
	// Time, Counts and Samples are those of the previous backup of this Vald. Earlier releases took no samples.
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
	// Lost agents had vectors at the baseline, and have lost their index since.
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
		restart, restarted := before.unjudgedRestart(m.name)
		startedEmpty := restarted && !m.tally.Load().hasVectorBefore(restart.Time)
		switch {
		case lacksSample[i], startedEmpty && before.hadVectors(m.name):
			census.Lost = append(census.Lost, m.name)
		case startedEmpty && r.hasVectorBefore(restart.Time): // Otherwise the whole Vald was filled after the restart.
			census.StartedEmpty = append(census.StartedEmpty, m.name)
			continue
		}
		for j, one := range current[i] {
			current[i][j].Replicas = entries[one.Hash].copies
		}
		census.Samples[m.name] = current[i].String()
	}
	return census, nil
}

// unjudgedRestart returns the restart of an agent, unless a sample shows what the agent had last.
func (b Baseline) unjudgedRestart(agent string) (_ arguments.ValdRestart, found bool) {
	restart, restarted := b.Restarts[agent]
	_, hasSample := b.Samples[agent]
	return restart, restarted && (!hasSample || restart.Restored > 0)
}

// hadVectors says whether a restore or a backup has counted vectors before the restart of an agent.
func (b Baseline) hadVectors(agent string) bool {
	restart := b.Restarts[agent]
	return b.Time.Before(restart.Time) && restart.Restored+b.Counts[agent] > 0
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
