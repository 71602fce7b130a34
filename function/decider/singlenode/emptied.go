package singlenode

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The agent keeps a Chroma from serving a volume that has lost its data. Clients would get empty answers, and the next
// backup of that volume would become the latest one. Package restore decides what follows.

// isStoppedByLoss says whether the server must not run, because its volume was emptied. The Pod can be nil.
func (p *serverPod) isStoppedByLoss() bool {
	return p != nil && p.report != nil && p.report.Emptied && objects.ReadsNeedsData(p.Pod)
}

// needsData says whether an empty volume would be a loss.
func (a assessment) needsData() bool {
	isMarked := a.pvc != nil && a.pvc.GetAnnotations()[chroma.AnnotationNeedsData] == chroma.AnnotationTrue
	return (isMarked || a.versions.Record.WithoutAttempt().WasServed()) && !a.filling.allowsEmpty
}

// restoreNeedsAgent says whether a server without the agent would start without its data.
func (w world) restoreNeedsAgent() bool {
	last := w.restore.Memory().Status
	return w.filling.pending() || last.LacksData() && last.EmptiedPVC != ""
}

// missingAgent says why a Pod on an emptied volume does not get as far as to look for the data.
func (w world) missingAgent() finding.Finding {
	if failure := w.pod.agentFailure(w.filling, w.Now); failure != "" && w.restoreNeedsAgent() {
		return finding.Finding{Reason: finding.RestoreNeedsAgent, Detail: failure}
	}
	return finding.Finding{}
}

// afterLoss keeps a Pod whose agent holds the server back, because that server starts if the data returns. Another Pod
// follows only when the stored status knows of the loss.
func (a assessment) afterLoss() podPlan {
	plan, stored := podPlan{server: finding.OfEmptiedVolume(a.chroma.GetName()), ttl: ttlWaiting}, a.memory.restore.Status
	if !a.filling.allowsEmpty && a.pod.refusedByAgent() && !protocol.Ended(a.pod.Pod) {
		return plan
	}
	plan.server, plan.ttl = finding.New(finding.PodTerminating, nil), ttlChanging
	if stored == nil || stored.EmptiedPVC == "" {
		return plan
	}
	return a.remove(plan)
}
