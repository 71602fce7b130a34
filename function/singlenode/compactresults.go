package singlenode

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// mostEarlierCompacts in the status. After kubectl chroma compact, a GitOps tool can write the old value from Git again.
const mostEarlierCompacts = 20

// compactResults are the requests to compact that have ended.
type compactResults struct {
	last *chroma.CompactResult
	// earlier requests. The one that the annotation had most recently is at the end.
	earlier []string
}

func compactsIn(status chroma.ChromaStatus) compactResults {
	return compactResults{last: status.Compact, earlier: status.EarlierCompactRequests}
}

func (c compactResults) writeStatus(status *chroma.ChromaStatus) {
	status.Compact, status.EarlierCompactRequests = c.last, c.earlier
}

func (c compactResults) progressOf(request string) chroma.CompactProgress {
	progress, _ := (&chroma.ChromaStatus{Compact: c.last, EarlierCompactRequests: c.earlier}).CompactProgressOf(request)
	return progress
}

// with another result, which can be nil. The volume repeats its last one, even after later requests that never reached it.
func (c compactResults) with(result *chroma.CompactResult) compactResults {
	if result == nil || slices.Contains(c.earlier, result.Request) {
		return c
	}
	if c.last != nil && c.last.Request != result.Request {
		c = c.remembering(c.last.Request)
	}
	c.last = result
	return c
}

// remembering an earlier request longer than all others.
func (c compactResults) remembering(request string) compactResults {
	earlier := append(slices.DeleteFunc(slices.Clone(c.earlier), func(other string) bool { return other == request }), request)
	c.earlier = earlier[max(0, len(earlier)-mostEarlierCompacts):]
	return c
}

// observedCompacts in the status and in the Pod.
func (w world) observedCompacts() compactResults {
	results, report := compactsIn(w.chroma.Status), reportOf(w.pod)
	if report != nil {
		results = results.with(report.Compact)
	}
	if request := compactOf(w.pod).Compact; results.progressOf(request) == chroma.CompactPending {
		results = results.with(w.unansweredCompact(request, report))
	}
	if request := w.chroma.GetAnnotations()[chroma.AnnotationCompact]; slices.Contains(results.earlier, request) {
		results = results.remembering(request)
	}
	return results
}

// unansweredCompact is the result of a request that the agent in the Pod will never answer. Nil: this Pod or the next one still can.
func (w world) unansweredCompact(request string, report *chroma.VolumeStatus) *chroma.CompactResult {
	if w.pod.GetDeletionTimestamp() != nil || ended(w.pod) {
		return nil
	}
	switch failure := cmp.Or(w.compactCrash(), w.agentTrouble()); {
	case failure != "":
		return w.compactResult(request, chroma.CompactFailed, failure)
	case report == nil, report.State == chroma.VolumeRefused:
		return nil
	case report.HadNoData():
		return w.compactResult(request, chroma.CompactErased, "The volume was empty.")
	case report.State == chroma.VolumeNotChecked, report.State == chroma.VolumeDatabaseDamaged:
		return w.compactResult(request, chroma.CompactFailed, cmp.Or(report.Message, "The agent could not read the volume."))
	}
	return w.compactResult(request, chroma.CompactUnsupported,
		fmt.Sprintf("The agent %s is too old: update or remove agent.image in the Input of the Composition.", objects.AgentOf(w.pod).Image))
}

func (w world) compactResult(request string, state chroma.CompactState, message string) *chroma.CompactResult {
	return &chroma.CompactResult{Request: request, State: state, Message: message, Time: new(metav1.NewTime(w.Now.UTC().Truncate(time.Second)))}
}

// compactOf a Pod has only the request in the arguments of its agent. The Pod can be nil.
func compactOf(pod *corev1.Pod) arguments.Prepare {
	if pod == nil || !hasAgent(pod) {
		return arguments.Prepare{}
	}
	told, _ := arguments.Parse[arguments.Prepare](objects.AgentOf(pod).Args) // The agent reports a wrong value itself.
	return arguments.Prepare{Compact: told.Compact, RemoveFolders: told.RemoveFolders}
}

// prepareStatus in a Pod, which can be nil. Nil: the kubelet has not reported the container.
func prepareStatus(pod *corev1.Pod) *corev1.ContainerStatus {
	if pod == nil {
		return nil
	}
	i := slices.IndexFunc(pod.Status.InitContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == objects.Prepare })
	if i < 0 {
		return nil
	}
	return &pod.Status.InitContainerStatuses[i]
}

// compactConditions has the condition Compacted, from the first request on.
func (a assessment) compactConditions(results compactResults, plan compactPlan) []reconcile.Condition {
	request := a.chroma.GetAnnotations()[chroma.AnnotationCompact]
	status, found := metav1.ConditionUnknown, a.compactState()
	switch progress := results.progressOf(request); {
	case !found.None():
	case progress == chroma.CompactInvalid:
		status, found = metav1.ConditionFalse, finding.New(finding.CompactInvalid, finding.Facts{"rule": chroma.CompactRequestRule})
	case progress == chroma.CompactPending:
		found = finding.Finding{Reason: finding.CompactPending, Facts: finding.Facts{"request": request}, Detail: plan.waits}
		if a.chroma.Spec.Hibernate {
			found.Detail = "The Chroma is hibernated."
		}
	case results.last != nil:
		status, found = protocol.Status(results.last.State == chroma.CompactErased), CompactFinding(*results.last)
	case a.Condition(finding.Compacted).Type == "":
		return nil
	default:
		found = finding.New(finding.CompactNotRequested, nil)
	}
	return []reconcile.Condition{protocol.Condition(finding.Compacted, status, found.With(a.facts()))}
}

// CompactFinding is what the result of a request means for the user. Its fixes need the Facts of the Chroma.
func CompactFinding(result chroma.CompactResult) finding.Finding {
	const megabyte = 1_000_000
	facts := finding.Facts{
		"request": result.Request,
		"freed":   fmt.Sprintf("%d MB", max(0, result.Freed)/megabyte), "needed": fmt.Sprintf("%d MB", (result.Needed+megabyte-1)/megabyte),
	}
	if result.Folders > 0 {
		facts["folders"] = strconv.FormatInt(result.Folders, 10)
	}
	return finding.Finding{Reason: compactReason(result.State), Facts: facts, Detail: result.Message}
}

// compactReason is the reason of Compacted in a state. An unknown state counts as a failure.
func compactReason(state chroma.CompactState) finding.Reason {
	switch state {
	case chroma.CompactErased:
		return finding.CompactErased
	case chroma.CompactIncomplete:
		return finding.CompactIncomplete
	case chroma.CompactNoSpace:
		return finding.CompactNoSpace
	case chroma.CompactUnsupported:
		return finding.CompactUnsupported
	case chroma.CompactFailed:
	}
	return finding.CompactFailed
}
