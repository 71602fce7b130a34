//go:build e2e && linux

package e2e

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// TestValdSequences runs 20 random sequences of changes and kills, and gives no permission. The test does not know which changes are
// safe: the function decides, and no saved vector may be lost. Each Vald runs five sequences, because a new Vald takes long.
func TestValdSequences(t *testing.T) { //nolint:tparallel // Its Valds fill the node, so no other test may overlap.
	const valds, sequences = 4, 5
	for i := range uint64(valds) {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			s := newValdScene(t)
			s.change(s.spec)
			for seed := i * sequences; seed < (i+1)*sequences; seed++ {
				s.runSequence(s.firstSeed() + seed)
			}
		})
	}
}

// runSequence ends with new processes, because only they read a changed configuration and the volume.
func (s *valdScene) runSequence(seed uint64) {
	s.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	s.fill()
	s.waitSaved()
	changes := []struct {
		path   string
		values []any
	}{
		{atDimension, []any{2, 4}},
		{atOverlay + ".agent.ngt.dimension", []any{3, 5}},
		{"vald.agent.ngt.distanceType", []any{"cos", "normalizedcosine"}},
		{"vald.agent.ngt.objectType", []any{"uint8", "float16"}},
		{atOverlay + ".agent.ngt.index_path", []any{"/var/ngt/other"}},
		{atOverlay + ".agent.ngt.enable_in_memory_mode", []any{true}},
		{atVolumes, []any{false}},
		{atClass, []any{"local"}},
		{atAgents, []any{1, 2, 3}},
		{atMachines, []any{1, 2}},
		{atMemory, []any{"1Gi", "1500Mi", "3Gi"}},
		{atTag, []any{valdTag, otherValdTag}},
		{atSaves, []any{"1s", "3s"}},
	}
	spec := s.spec
	for range 3 {
		change := changes[random.IntN(len(changes))]
		value := change.values[random.IntN(len(change.values))]
		if random.IntN(3) > 0 { // Otherwise, the change is added to one that may be held.
			spec = s.spec
		}
		spec = spec.With(change.path, value)
		s.propose(spec)
		held := s.condition("UpgradeBlocked").Status == "True"
		s.logf("%s: seed %d: %s=%v, held: %t", s.Name(), seed, change.path, value, held)
		if !held {
			s.spec = spec
		}
	}
	s.waitServing()
	switch agents := s.valdAgents(); random.IntN(4) {
	case 0:
		s.restart(agents...)
	case 1:
		s.kill(agents[random.IntN(len(agents))])
	default:
		s.kill(agents...)
	}
	s.hasAllVectors()
}
