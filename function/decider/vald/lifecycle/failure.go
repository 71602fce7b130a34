package lifecycle

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/function/decider/vald/hold"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// foreignObject matches Helm's error about an object of another release.
var foreignObject = regexp.MustCompile(`exists and cannot be imported(?s:.*)release-name" must equal "[^"]*": current value is "([a-z0-9.-]+)"`)

// releaseFailure names the cause of a failure that the Vald Helm Operator has reported.
func (w world) releaseFailure(wishes []wish, of wish, reported report) finding.Finding {
	facts := finding.Facts{"vald-release": of.release.Name}
	// The operator's message about a failed upgrade has no cause.
	if set := of.existing.statefulSet; set != nil {
		if refused := hold.Refused(set, of.values()); len(refused) > 0 {
			return finding.New(finding.StatefulSetOutdated, facts).With(finding.Facts{"changes": finding.Few(refused), "agents": set.Name})
		}
	}
	found := finding.Finding{Reason: finding.ReleaseFailed, Facts: facts, Detail: fmt.Sprintf("%s: %s", reported.reason, reported.message)}
	if match := foreignObject.FindStringSubmatch(reported.message); match != nil {
		found = found.With(w.rival(wishes, match[1], reported))
	}
	// For a moment, the admission plugin refuses any owner of a newly defined kind, whatever the permissions are.
	if strings.Contains(reported.message, "cannot set blockOwnerDeletion") && !strings.Contains(reported.message, "RESTMapping") {
		found.Reason = finding.HelmOperatorForbidden
	}
	return found
}

// rival chooses the advice about the ValdRelease whose object is in the way. It advises a deletion only if that
// ValdRelease has no Pods and no StatefulSet.
func (w world) rival(wishes []wish, name string, reported report) finding.Facts {
	if slices.ContainsFunc(wishes, func(of wish) bool { return of.release.Name == name }) {
		return finding.Facts{"running-release": name}
	}
	for _, resource := range w.observed {
		if vald.ReleaseName(w.vor.GetNamespace(), deliveryOf(resource).Cluster) == name {
			return finding.Finding{}.In(finding.OldValdInNamespace).Facts
		}
	}
	unseen := w.Settings.Vald.DeliverObjects || strings.Contains(reported.message, `release-namespace" must equal`)
	if unseen || len(ofRelease(w.Required[askPods], name))+len(ofRelease(w.Required[askStatefulSets], name)) > 0 {
		return finding.Facts{"running-release": name}
	}
	return finding.Facts{"other-release": name}
}
