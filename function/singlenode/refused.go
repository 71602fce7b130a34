package singlenode

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/admission"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The API server checks the new Pod when the old one is already deleted. So the function first compares the new Pod with the
// quotas and LimitRanges, and keeps the old Pod if they forbid the new one. It cannot predict the refusal of a webhook or a
// policy. After such a refusal, it starts the server with the last spec that was ready.

// Names of the required resources: the quotas and LimitRanges of the namespace.
const (
	askQuotas      = "resource-quotas"
	askLimitRanges = "limit-ranges"
)

// askForRules asks Crossplane for the rules that the API server applies to a new Pod.
func (w world) askForRules() map[string]reconcile.Requirement {
	return map[string]reconcile.Requirement{
		askQuotas:      {APIVersion: "v1", Kind: "ResourceQuota", Namespace: w.chroma.GetNamespace()},
		askLimitRanges: {APIVersion: "v1", Kind: "LimitRange", Namespace: w.chroma.GetNamespace()},
	}
}

// predictedRefusal of the Pod that replaces the running one.
func (a assessment) predictedRefusal() finding.Finding {
	if a.record.attempt.Pending() && podFinding(a.pod).Reason == finding.ImagePullBackOff && imageOf(a.pod) != a.chroma.Status.Image {
		return finding.Finding{} // No server runs. After a real refusal, the last spec that was ready starts.
	}
	if !a.answers[askQuotas].Answered || !a.answers[askLimitRanges].Answered {
		return finding.New(finding.Observing, nil)
	}
	plan := podPlan{next: &a.wanted}
	if a.chroma.Spec.Access != nil { // Otherwise the rules may refuse the agent: the server can start without it.
		plan.agent = a.agent()
	}
	refusal := a.judgePod(plan)
	if refusal.Message == "" {
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.PodRefused, Detail: refusal.Message, Facts: finding.Facts{"rule": strings.ToLower(refusal.Kind) + "/" + refusal.Name}}
}

// judgePod of a plan by the rules of the namespace.
func (a assessment) judgePod(plan podPlan) admission.Refusal {
	return a.rules.Judge(*reconcile.Convert[corev1.PodTemplateSpec](a.newPod(plan)), a.pod)
}

// refusedFinding says that the server runs with the last spec that was ready, and how to try the current spec again.
func (a assessment) refusedFinding() finding.Finding {
	found := protocol.Refusal{Retry: a.target.refusedSpec}.Finding(finding.PodRefused, a.Owner)
	if a.pod == nil {
		return found
	}
	found.Detail = strings.TrimPrefix(found.Detail+". The server runs with the last spec that was ready.", ". ")
	return found.With(finding.Facts{"retry": a.chroma.GetName()})
}

// refusalLosesProof says whether one refusal of the Pod that follows another would end the attempt. Crossplane cannot report the
// first refusal: its own write of the Pod's name makes the status conflict. The refused Pod then looks like a Pod that ran unseen.
func (a assessment) refusalLosesProof() bool {
	_, refused := a.Refusal(chroma.RolePod)
	return a.record.attempt.Pending() && a.chroma.Status.Pod != "" && !refused
}

// recountTime is how long a ResourceQuota may still count the old Pod.
const recountTime = 10 * time.Second

// waitsForQuota avoids that refusal. The wait ends, because only real refusals start the last spec that was ready.
func (a assessment) waitsForQuota(plan podPlan) bool {
	server := a.Condition(finding.ServerReady)
	waited := server.Reason == string(finding.Observing) && a.Now.Sub(server.LastTransitionTime.Time) > recountTime
	return a.refusalLosesProof() && !waited && a.judgePod(plan).Kind == "ResourceQuota"
}
