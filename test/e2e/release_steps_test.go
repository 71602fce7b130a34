//go:build e2e && linux

package e2e

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func manifestWithSteps() map[string]any {
	return manifest("steps", "1.5.9", func(spec map[string]any) {
		spec["crossplane"] = installedComposition("chromas." + chroma.Group)
		spec["backup"] = map[string]any{
			"schedule": "0 3 1 1 *", "repositorySecret": map[string]any{"name": "demo-backup"},
			"continuous": map[string]any{"interval": "2s"}, "restoreOnCreate": true,
		}
	})
}

// createWithSteps creates the Chroma "steps". Its full backup is empty, so only the steps have its records.
func (s *upgrade) createWithSteps() {
	s.Helper()
	s.apply(manifestWithSteps())
	s.waitReady("steps", "1.5.9")
	s.waitCondition("steps", continuousReady, "True", "ContinuousCurrent")
	s.write("steps")
	s.waitSaved("steps")
}

// checkWithSteps goes on with the agents of the release. Today's agent then restores their steps.
func (s *upgrade) checkWithSteps() {
	s.Helper()
	s.waitSaved("steps")
	s.kubectl("delete", "chroma/steps", "pvc/"+chroma.PVCName("steps"), "--timeout=3m")
	s.apply(manifestWithSteps())
	s.waitCondition("steps", "DataRestored", "True", "Restored")
	s.waitReady("steps", "1.5.9")
	s.verify("steps")
}
