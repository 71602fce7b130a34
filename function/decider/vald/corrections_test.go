package vald

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/config"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
)

// withoutCorrections returns the ValdRelease of the Vald Operator. It undoes the whole list of differences.
func withoutCorrections(r Release, vor *valdv1.ValdOperatorRelease, with config.Config) map[string]any {
	v := values.Of(r.Manifest)
	// A volume must hold two saves.
	if r.OperatorVolume != "" && vor.Spec.VectorEngine.Vald.Agent.PersistentVolume.Enabled {
		v = v.With(volumeSizePath, r.OperatorVolume)
	}
	// Only this key makes the index manager save.
	if v.IndexPath() != "" && v.At(values.SaveIntervalPath) == vor.Spec.VectorEngine.Vald.Indexer.SaveDuration {
		v = v.With(values.SaveIntervalPath, with.VRS.Indexer.AutoSaveIndexDurationLimit)
	}
	manifest := maps.Clone(r.Manifest)
	manifest["spec"] = map[string]any(v)
	return manifest
}

func TestSaveDurationTakesEffect(t *testing.T) {
	memory := values.Values{}.With(values.SaveIntervalPath, "-1h")
	disk := values.Values{}.With("agent.ngt", map[string]any{"enable_in_memory_mode": false, "index_path": indexPath})
	off := disk.With(values.SaveIntervalPath, "-1h")
	for name, tc := range map[string]struct {
		base, overlay  values.Values
		duration, want string
	}{
		"Volumes":              {off, nil, "30s", "30s"},
		"VolumesOfOverlay":     {memory, disk, "1h", "1h"},
		"OnlyInMemory":         {memory, nil, "30s", "-1h"},
		"CronJobs":             {off.With("manager.index.enabled", false), nil, "30s", "-1h"},
		"ShorterConfiguration": {disk.With(values.SaveIntervalPath, "5m"), nil, "1h", "5m"},
		"LongerConfiguration":  {disk.With(values.SaveIntervalPath, "3h"), nil, "1h", "1h"},
		"SwitchedOff":          {off, nil, "0s", "-1h"},
		"NoDuration":           {off, nil, "1 hour", "-1h"},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, withSaves(tc.base, tc.overlay, tc.duration).At(values.SaveIntervalPath)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
