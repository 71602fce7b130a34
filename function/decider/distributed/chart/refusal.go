package chart

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// invalid value of a field below spec.distributed.
func invalid(field, format string, args ...any) finding.Finding {
	return finding.Finding{Reason: finding.InvalidSpec, Detail: "spec.distributed." + field + " " + fmt.Sprintf(format, args...)}
}

// mergeResources over the chart's, leaf by leaf, as Helm merges values.
func mergeResources(values *ComponentValues, component string, wanted v1alpha1.Resources) finding.Finding {
	path := component + ".resources"
	names := []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}
	for _, list := range []struct {
		name   string
		merged *corev1.ResourceList
		wanted corev1.ResourceList
	}{{"limits", &values.Limits, wanted.Limits}, {"requests", &values.Requests, wanted.Requests}} {
		*list.merged = maps.Clone(*list.merged)
		for _, name := range slices.Sorted(maps.Keys(list.wanted)) {
			quantity, field := list.wanted[name], path+"."+list.name+"."+string(name)
			switch {
			case !slices.Contains(names, name):
				return invalid(field, "is not possible: use cpu, memory or ephemeral-storage")
			case quantity.Sign() < 0:
				return invalid(field, "is %s, and must not be negative", quantity.String())
			}
			(*list.merged)[name] = quantity
		}
	}
	for _, name := range names {
		limit, limited := values.Limits[name]
		if request := values.Requests[name]; limited && request.Cmp(limit) > 0 {
			return finding.New(finding.RequestAboveLimit, finding.Facts{
				"resources": "spec.distributed." + path, "resource": string(name), "request": request.String(), "limit": limit.String(),
			})
		}
	}
	return finding.Finding{}
}

// requestDisk for the cache of a query service. The scheduler ignores the size of an emptyDir.
func requestDisk(values *ComponentValues) finding.Finding {
	request := profile.DiskRequest(values.Requests, values.Limits)
	if request.CmpInt64(profile.LeastDisk) < 0 {
		return invalid(QueryService+".resources", "has %s of ephemeral-storage: set at least 1Gi", request.String())
	}
	values.Requests = maps.Clone(values.Requests)
	values.Requests[corev1.ResourceEphemeralStorage] = request
	return finding.Finding{}
}
