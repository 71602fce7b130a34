package versions

import (
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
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

// RefusedSettings is the status of a volume with settings outside the limits.
func (r Record) RefusedSettings(limits compatibility.Limits, outside []compatibility.Setting) v1alpha1.VolumeStatus {
	const explained = 3 // The report has 1,024 bytes.
	names := make([]string, 0, len(outside))
	for _, setting := range outside {
		names = append(names, setting.Collection)
	}
	return r.refusedFor(slices.Compact(names), limits.Explain(outside, explained))
}

// LeavesSparse says whether the wanted server crashes on sparse vectors in the log, and the last server may have written some.
func (r Record) LeavesSparse(wanted compatibility.Version) bool {
	return wanted.Known() && !wanted.Format().Migrations.Sparse && r.Last.Product != wanted.Product
}

// RefusedWrites is the status of a volume with writes that only the last server can finish.
func (r Record) RefusedWrites(collections []string) v1alpha1.VolumeStatus {
	return r.refusedFor(collections, "Collections with such writes: "+strings.Join(firstNames(collections), ", ")+".")
}

// refusedFor some collections. No other refusal names collections: the function then starts the last server again.
func (r Record) refusedFor(collections []string, message string) v1alpha1.VolumeStatus {
	return r.Report(v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused, Collections: firstNames(collections), Message: message})
}

func firstNames(all []string) []string {
	const named = 5
	if len(all) <= named {
		return all
	}
	return append(all[:named:named], "…")
}
