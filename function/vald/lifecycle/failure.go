package lifecycle

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/function-chroma/function-chroma/function/vald/hold"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// foreignObject matches Helm's error about an object of another release.
var foreignObject = regexp.MustCompile(`exists and cannot be imported(?s:.*)release-name" must equal "[^"]*": current value is "([a-z0-9.-]+)"`)

// releaseFailure names the cause of a failure that the Vald Helm Operator has reported.
func releaseFailure(of wish, reported report) finding.Finding {
	facts := finding.Facts{"vald-release": of.release.Name}
	// The operator's message about a failed upgrade has no cause.
	if set := of.existing.statefulSet; set != nil {
		if refused := hold.Refused(set, of.values()); len(refused) > 0 {
			return finding.New(finding.StatefulSetOutdated, facts).With(finding.Facts{"changes": finding.Few(refused), "agents": set.Name})
		}
	}
	found := finding.Finding{Reason: finding.ReleaseFailed, Facts: facts, Detail: fmt.Sprintf("%s: %s", reported.reason, reported.message)}
	if match := foreignObject.FindStringSubmatch(reported.message); match != nil {
		facts["other-release"] = match[1]
	}
	// For a moment, the admission plugin refuses any owner of a newly defined kind, whatever the permissions are.
	if strings.Contains(reported.message, "cannot set blockOwnerDeletion") && !strings.Contains(reported.message, "RESTMapping") {
		found.Reason = finding.HelmOperatorForbidden
	}
	return found
}
