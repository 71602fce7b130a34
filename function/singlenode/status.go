package singlenode

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// status after this reconciliation, with all fields: Crossplane removes a field that the response leaves out.
func (a assessment) status(d decision, server finding.Finding, retries []chroma.Retry) *chroma.ChromaStatus {
	name := a.chroma.GetName()
	status := a.chroma.Status
	status.Conditions = nil
	status.Phase = phaseOf(server, status.Image != "")
	status.DefaultImage = a.wanted.kept
	status.Endpoint, status.PVC = a.endpoint(), chroma.PVCName(name)
	status.PVCUID, status.AcceptedPVC = string(a.volume.pinned), a.volume.accepted
	status.SetDeprecatedFields()
	status.PVCDeletionPolicy = a.deletionPolicy()
	status.ObservedGeneration = a.chroma.GetGeneration()
	status.Retries = retries
	d.record.WriteStatus(&status)
	a.attemptAfter(d.record, d.pod).WriteStatus(&status)
	if a.pod == nil {
		return &status
	}
	status.Pod, status.PodUID = a.pod.GetName(), string(a.pod.GetUID())
	status.Node = cmp.Or(a.pod.Spec.NodeName, status.Node)
	if isReady(a.pod) && a.pod.GetDeletionTimestamp() == nil {
		status.Image = imageOf(a.pod)
		if !a.outdated() {
			ready := *a.blueprint.spec
			ready.PodMetadata = nil // The API server may refuse those of the spec.
			if sent := a.sentPodMetadata(); !sent.IsEmpty() {
				ready.PodMetadata = &chroma.PodMetadata{Metadata: sent}
			}
			status.LastReadySpec = lastReadySpec(ready, a.wanted.image)
		}
	}
	return &status
}

// phaseOf a Chroma from what was found about its server.
func phaseOf(server finding.Finding, wasReady bool) chroma.Phase {
	switch {
	case server.Reason == finding.Hibernated:
		return chroma.PhaseHibernated
	case server.Level() == finding.Good:
		return chroma.PhaseReady
	case server.Level() == finding.Problem:
		return chroma.PhaseFailed
	case wasReady:
		return chroma.PhaseUpdating
	}
	return chroma.PhaseCreating
}
