package singlenode

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/admission"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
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
func (k known) predictedRefusal() finding.Finding {
	if k.before != nil && podFinding(k.pod).Reason == finding.ImagePullBackOff && imageOf(k.pod) != k.chroma.Status.Image {
		return finding.Finding{} // No server runs. After a real refusal, the last spec that was ready starts.
	}
	if !k.answers[askQuotas].Answered || !k.answers[askLimitRanges].Answered {
		return finding.New(finding.Observing, nil)
	}
	plan := podPlan{next: &k.wanted}
	if k.chroma.Spec.Access != nil { // Otherwise the rules may refuse the agent: the server can start without it.
		plan.agent = k.agent()
	}
	refusal := k.judgePod(plan)
	if refusal.Message == "" {
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.PodRefused, Detail: refusal.Message, Facts: finding.Facts{"rule": strings.ToLower(refusal.Kind) + "/" + refusal.Name}}
}

// judgePod of a plan by the rules of the namespace.
func (k known) judgePod(plan podPlan) admission.Refusal {
	return k.rules.Judge(*reconcile.Convert[corev1.PodTemplateSpec](k.newPod(plan)), k.pod)
}

// roleSpec marks the retry of a spec whose Pod the API server refused. The status has it while the server runs with the last
// spec that was ready.
const roleSpec = "pod-spec"

// refusalsOfSpec is the number of refusals before the server starts with the last spec that was ready. The first refusal can be
// temporary: the quota still counts the old Pod, or a webhook restarts.
const refusalsOfSpec = 2

// orLastReady uses the last spec that was ready if the API server refuses the Pod of the current spec, or would refuse it. The function
// tries a new spec at once. It tries the refused spec again when the Pod is lost.
func (k known) orLastReady() (known, error) {
	wanted := k.Content[chroma.RolePod]
	at := slices.IndexFunc(k.Retries, func(r chroma.Retry) bool { return r.Role == roleSpec && r.Refused == wanted })
	refusal, refused := k.Refusal(chroma.RolePod)
	invalid := !k.invalidPod.None() && (k.pod == nil || ended(k.pod)) // A running Pod stays.
	if at < 0 && !invalid && (!refused || k.pod != nil || refusal.Attempts < refusalsOfSpec+k.refusalsOfLargerAgent()) {
		return k, nil
	}
	recovery := k.openedBefore().RecoveryImage
	if at >= 0 && k.pod != nil { // The Pod has the last ready image. The record can still name the refused one.
		recovery = cmp.Or(k.pod.GetAnnotations()[chroma.AnnotationWantedImage], recovery)
	}
	last, found := k.withLastReady(recovery)
	if !found || objects.UserHash(&last.chroma.Spec, last.chroma.Spec.Image) == wanted {
		return k, nil
	}
	instead, err := last.know()
	if err != nil || invalid && instead.next().allowed() {
		return instead, err
	}
	if at < 0 {
		k.refused = refusal.Retry
		k.refused.Role = roleSpec // The next reconciliation sees it in the status, and starts the server.
		return k, nil
	}
	retry := k.Retries[at]
	if k.pod == nil && retry.Tried || k.edit.manual || k.pod != nil && k.pod.GetAnnotations()[chroma.AnnotationUserHash] == wanted {
		return k, nil
	}
	retry.Tried = retry.Tried || k.pod != nil
	if k.pod == nil && !instead.next().allowed() { // A restored volume has newer data, for example.
		if !k.next().allowed() {
			return k, nil // The user first has to allow the image.
		}
		instead = k
	}
	instead.refused = retry
	return instead, nil
}

// refusedFinding says that the server runs with the last spec that was ready, and how to try the current spec again.
func (k known) refusedFinding() finding.Finding {
	found := protocol.Refusal{Retry: k.refused}.Finding(finding.PodRefused, k.Owner)
	if k.pod == nil {
		return found
	}
	found.Detail = strings.TrimPrefix(found.Detail+". The server runs with the last spec that was ready.", ". ")
	return found.With(finding.Facts{"retry": k.chroma.GetName()})
}

// withLastReady returns the world with the last spec whose Pod was ready, if the status has one. After a rollback, the recovery image
// can be older than the image of that spec.
func (w world) withLastReady(recovery string) (world, bool) {
	var last chroma.ChromaSpec
	if err := json.Unmarshal([]byte(w.chroma.Status.LastReadySpec), &last); err != nil {
		return w, false // An older version of the function wrote a summary.
	}
	of := *w.chroma
	of.Spec = withRest(last, w.chroma.Spec)
	of.Spec.Image = cmp.Or(recovery, last.Image)
	// The user allowed the change to the present spec, not the way back.
	of.Annotations = maps.Clone(of.Annotations)
	for _, allowance := range compatibility.Allowances() {
		delete(of.Annotations, allowance)
	}
	w.chroma = &of
	return w, true
}

// lastReadySpec is what the spec says of a Pod that is ready.
func lastReadySpec(spec chroma.ChromaSpec, image string) string {
	spec = withRest(spec, chroma.ChromaSpec{})
	spec.Image = image
	encoded, err := json.Marshal(spec)
	if err != nil {
		return "" // Such a spec always encodes.
	}
	return string(encoded)
}

// withRest sets the fields that do not change the Pod to those of another spec.
func withRest(spec, rest chroma.ChromaSpec) chroma.ChromaSpec {
	spec.Mode, spec.Storage, spec.Service = rest.Mode, rest.Storage, rest.Service
	spec.PVCDeletionPolicy, spec.Distributed = rest.PVCDeletionPolicy, rest.Distributed
	spec.Backup, spec.Hibernate = rest.Backup, rest.Hibernate
	spec.Access = rest.Access // The last spec that was ready may have left the server open to everyone.
	return spec
}
