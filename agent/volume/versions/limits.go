package versions

import (
	"slices"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
)

// NewLimits of the wanted version, which the server that opened the data last did not have. migrated says that the data has the migrations
// of a format with limits. Then such a server may have run without the agent, and only the function knows it.
func (r Record) NewLimits(request Request, migrated bool) compatibility.Limits {
	switch {
	case !migrated:
		return request.Wanted.Format().Limits
	case r.Last.IsZero(), len(request.Wanted.LimitsAfter(request.Last)) == 0:
		return nil
	}
	return request.Wanted.LimitsAfter(r.Last)
}

// RefusedSettings is the status of a volume with settings outside the limits. Only this refusal names collections: the function
// recognizes it by them.
func (r Record) RefusedSettings(limits compatibility.Limits, outside []compatibility.Setting) v1alpha1.VolumeStatus {
	const explained, named = 3, 5 // The report has 1,024 bytes.
	status := v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused, Message: limits.Explain(outside, explained)}
	for _, setting := range outside {
		status.Collections = append(status.Collections, setting.Collection)
	}
	if status.Collections = slices.Compact(status.Collections); len(status.Collections) > named {
		status.Collections = append(status.Collections[:named], "…")
	}
	return r.Report(status)
}
