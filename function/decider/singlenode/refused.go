package singlenode

import (
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The API server checks the new Pod when the old one is already deleted. So the function first compares the new Pod
// with the quotas and LimitRanges, and keeps the old Pod if they forbid the new one. It cannot predict the refusal of a
// webhook or a policy. After such a refusal, it starts the server with the last spec that was ready.

// predictedRefusal of the Pod that replaces the running one.
func (a assessment) predictedRefusal() finding.Finding {
	if a.versions.Record.Attempt.Pending() && a.pod.problem().Reason == finding.ImagePullBackOff &&
		a.pod.serverImage() != a.memory.readyImage {
		return finding.Finding{} // No server runs. After a real refusal, the last spec that was ready starts.
	}
	if !a.answered(admission.Questions(a.chroma.GetNamespace())) {
		return finding.New(finding.Observing, nil)
	}
	plan := podPlan{next: &a.versions.Desired}
	if a.needsProxy() { // Otherwise the rules may refuse the agent: the server can start without it.
		plan.agent = a.agent()
	}
	refusal := a.judgePod(plan)
	if refusal.Message == "" {
		return finding.Finding{}
	}
	return finding.Finding{
		Reason: finding.PodRefused,
		Detail: refusal.Message,
		Facts:  finding.Facts{"rule": strings.ToLower(refusal.Kind) + "/" + refusal.Name},
	}
}

// judgePod of a plan by the rules of the namespace.
func (a assessment) judgePod(plan podPlan) admission.Refusal {
	return a.rules.Judge(a.podTemplate(plan), a.pod.object())
}

// refusedFinding says that the server runs with the last spec that was ready, and how to try the current spec again.
func (d decision) refusedFinding() finding.Finding {
	found := protocol.Refusal{Retry: d.target.refusedSpec}.Finding(finding.PodRefused, d.Owner)
	if d.pod == nil {
		return found
	}
	return found.Adding("The server runs with the last spec that was ready.").In(finding.CanRetry)
}

// refusalLosesProof says whether one refusal of the Pod that follows another would end the attempt. Crossplane cannot
// report the first refusal: its own write of the Pod's name makes the status conflict. The refused Pod then looks like
// a Pod that ran unseen.
func (a assessment) refusalLosesProof() bool {
	_, refused := a.Refusal(chroma.RolePod)
	return a.versions.Record.Attempt.Pending() && a.memory.pod.name != "" && !refused
}

// waitsForQuota avoids that refusal. The wait ends, because only real refusals start the last spec that was ready.
func (a assessment) waitsForQuota(plan podPlan) bool {
	waited := a.memory.server().Duration(finding.Observing, a.Now) > admission.RecountTime
	return a.refusalLosesProof() && !waited && a.judgePod(plan).Kind == "ResourceQuota"
}
