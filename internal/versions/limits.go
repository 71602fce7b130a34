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

// withoutOwnIndexes begins the message of a volume that keeps its tuning. It is stored in the status, so it must not change.
const withoutOwnIndexes = "Chroma's own SQL indexes cannot be brought back: "

// StaysTuned says why the agent cannot undo its tuning.
func StaysTuned(cause error) string { return withoutOwnIndexes + cause.Error() + "." }

// IsStillTuned says whether this is the message of such a refusal.
func IsStillTuned(message string) bool { return strings.HasPrefix(message, withoutOwnIndexes) }

// RefusedTuned is the status of a volume that an unknown version must not open with the tuning.
func (r Record) RefusedTuned(cause error) v1alpha1.VolumeStatus {
	return r.refusedFor(nil, StaysTuned(cause))
}

// IsRefusedForContents says whether the last server can start again after a status.
func IsRefusedForContents(status v1alpha1.VolumeStatus) bool {
	return status.State == v1alpha1.VolumeRefused && (len(status.Collections) > 0 || IsStillTuned(status.Message))
}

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
