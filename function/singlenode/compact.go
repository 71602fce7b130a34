package singlenode

import (
	"fmt"
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Each new Pod gets the request in the annotation compact, until the request has ended. The function restarts only a Pod that lacks the
// request, and whose agent has reported that the volume does not know it. So one request restarts the server at most once.

// A compactPlan says why a request does not restart the server.
type compactPlan struct {
	// waits says why it cannot yet, as a sentence.
	waits string
	// ends the request, because no agent would carry it out.
	ends *chroma.CompactResult
}

// pendingCompact is the request that has not ended. Empty: there is none.
func (a assessment) pendingCompact() string {
	request := a.chroma.GetAnnotations()[chroma.AnnotationCompact]
	if a.compacts.progressOf(request) != chroma.CompactPending {
		return ""
	}
	return request
}

// restartToCompact changes a plan that keeps the Pod, if a request waits and the next Pod can start.
func (a assessment) restartToCompact(plan podPlan) podPlan {
	request := a.pendingCompact()
	if request == "" || compactOf(a.pod).Compact == request {
		return plan
	}
	plan, held := a.restart(plan)
	plan.compact.waits = held.waits
	if held.noAgent != "" {
		plan.compact.ends = a.compactResult(request, chroma.CompactUnsupported, held.noAgent)
	}
	return plan
}

// compactCrash says how the agent crashed in a Pod with a request, for example at the memory limit. Empty: it did not. After a reboot of
// the node, the container has another reason, and the agent continues.
func (w world) compactCrash() string {
	prepare := prepareStatus(w.pod)
	if prepare == nil || compactOf(w.pod).Compact == "" {
		return ""
	}
	end := protocol.Terminated(*prepare)
	if end == nil || !slices.Contains([]string{"Error", "OOMKilled"}, end.Reason) || refusedByAgent(w.pod) {
		return ""
	}
	if end.Reason == "OOMKilled" {
		return "The agent needed more memory than spec.resources.limits allows."
	}
	return fmt.Sprintf("The agent exited with code %d.", end.ExitCode)
}

// dropsCompact says whether the Pod is replaced by one with the agent, but without the request that crashes it. The status must have the
// failure first: otherwise, the next Pod would get the request again.
func (w world) dropsCompact() bool {
	return w.compactCrash() != "" && compactsIn(w.chroma.Status).progressOf(compactOf(w.pod).Compact) == chroma.CompactDone
}

// compactState of the Pod. None: its agent is not working on a request.
func (a assessment) compactState() finding.Finding {
	request, prepare := compactOf(a.pod).Compact, prepareStatus(a.pod)
	if a.compacts.progressOf(request) != chroma.CompactPending || prepare == nil || prepare.State.Running == nil || ended(a.pod) {
		return finding.Finding{}
	}
	return finding.New(finding.Compacting, finding.Facts{"request": request})
}
