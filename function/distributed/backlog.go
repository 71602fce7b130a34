package distributed

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/distributed/chart"
	"github.com/function-chroma/function-chroma/function/distributed/profile"
)

// Backlog returns how many bytes of large records a writer lets wait for the compactor in one collection. Only a valid
// distributed Chroma with the profile has such a limit.
func Backlog(spec v1alpha1.ChromaSpec) int {
	if spec.Distributed == nil {
		return 0
	}
	version, _ := Version(spec.Distributed.Version)
	values, wrong := chart.Derive("", "", *spec.Distributed, version)
	if !wrong.None() {
		return 0
	}
	return backlogOf(values)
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
