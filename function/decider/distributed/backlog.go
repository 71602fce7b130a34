package distributed

import (
	"cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
)

// defaultBacklog is that of the chart's memory limits.
const defaultBacklog = 16 << 20

// Backlog returns how many bytes of large records a writer lets wait for the compactor in one collection. Only a
// distributed Chroma with the profile has such a limit.
func Backlog(spec v1alpha1.ChromaSpec) int {
	if spec.Distributed == nil || spec.Distributed.Profile == "" {
		return 0
	}
	// The components still run while the function refuses the spec, and a plugin can be older than their version.
	version, _ := Version(spec.Distributed.Version)
	values, _ := chart.Derive("", "", *spec.Distributed, version)
	return cmp.Or(backlogOf(values), defaultBacklog)
}

func backlogOf(values chart.Values) int {
	if values.Production == nil {
		return 0
	}
	memory := func(component string) int64 { return new(values.Components[component].Limits).Memory().Value() }
	return int(profile.Backlog(memory(chart.CompactionService), memory(chart.QueryService), memory(chart.LogService)))
}

// backlog of the gateway. It stays while the function refuses the spec.
func (f frontDoor) backlog(desired plan) int {
	if !desired.refused.None() {
		return f.gateway.RunningBacklog()
	}
	return backlogOf(desired.values)
}
