package status

import (
	"fmt"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// unmountedFinding is VolumeNotMounted with its cause from the Pod's events, which the function does not read.
func unmountedFinding(v *live.View) finding.Finding {
	found, report := finding.New(finding.VolumeNotMounted, factsOf(v)), v.MountReport()
	switch {
	case report.Reason == "":
		found.Detail = "No event names the cause. " + finding.OtherCausesThanMount
	case report.OtherCause:
		found.Detail = fmt.Sprintf("Its last event shows no lost disk. %s: %s", report.Reason, report.Message)
		found.Facts.Set(finding.ReplaceablePVC, false)
	default:
		found.Detail = fmt.Sprintf("Kubernetes reports %s: %s", report.Reason, report.Message)
	}
	return found
}
