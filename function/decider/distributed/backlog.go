package distributed

import (
	"cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
)

// defaultBacklog is that of the chart's memory limits.
const defaultBacklog = 16 << 20

// Backlog returns how many bytes of large records a writer lets wait for the compactor in one collection. Only a
// distributed Chroma with the profile Production has such a limit.
func Backlog(spec v1alpha1.ChromaSpec) int {
	if spec.Distributed == nil || spec.Distributed.Profile == v1alpha1.ProfileChart {
		return 0
	}
	return cmp.Or(valuesOf(*spec.Distributed).Backlog(), defaultBacklog)
}

// CompactorMemory returns the limit of the compactors in bytes. Zero: there are none, or it is unknown.
func CompactorMemory(spec v1alpha1.ChromaSpec) int64 {
	if spec.Distributed == nil {
		return 0
	}
	return memoryOf(valuesOf(*spec.Distributed), chart.CompactionService)
}

// valuesOf a spec can be empty. The components still run while the function refuses the spec, and a plugin can be older
// than their version.
func valuesOf(spec v1alpha1.Distributed) chart.Values {
	version, _ := Version(spec.Version)
	values, _ := chart.Derive("", "", spec, version)
	return values
}

func memoryOf(values chart.Values, component string) int64 {
	return new(values.Components[component].Limits).Memory().Value()
}
