//go:build e2e && linux && bench

package e2e

import (
	"testing"
	"time"
)

// TestMeasurePrompt is TestPrompt with the limits of time for an idle machine.
func TestMeasurePrompt(t *testing.T) {
	wantPrompt(t, newScene(t, 1).changeFiveTimes(kindChroma))
}

func TestMeasurePromptClaimVariant(t *testing.T) {
	s := newScene(t, 1)
	s.useClaims()
	wantPrompt(t, s.changeFiveTimes(kindXChroma))
}

func wantPrompt(t *testing.T, changes map[string]changeTimes) {
	t.Helper()
	for name, took := range changes {
		if limit := time.Second; took.effect > limit {
			t.Errorf("%s: took effect after %s, not within %s", name, took.effect, limit)
		}
		if limit := 7 * time.Second; name == "image" && took.gap > limit {
			t.Errorf("the server was down for %s, want at most %s", took.gap, limit)
		}
		if limit := 2 * time.Second; took.ready > limit {
			t.Errorf("%s: Ready %s after the server, not within %s", name, took.ready, limit)
		}
	}
}
