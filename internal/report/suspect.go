package report

import (
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// MessageSuspectVectors is a warning that a status of any state can have.
const MessageSuspectVectors = "The agent took vectors from a damaged index, because the log lacked them. " +
	"Some of them can be old or torn."

// WithSuspectVectors adds the warning if it applies. It comes first, because a long message loses its end.
func WithSuspectVectors(status chroma.VolumeStatus, suspect bool) chroma.VolumeStatus {
	status.SuspectVectors = status.SuspectVectors || suspect
	if suspect && !finding.SaysSuspectVectors.In(status.Message) {
		status.Message = strings.TrimSpace(MessageSuspectVectors + " " + status.Message)
	}
	return status
}
