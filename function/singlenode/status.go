package singlenode

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/finding"
)

// status after this reconciliation, with all fields: Crossplane removes a field that the response leaves out.
func (k known) status(record record, server finding.Finding, retries []chroma.Retry) *chroma.ChromaStatus {
	name := k.chroma.GetName()
	status := k.chroma.Status
	status.Conditions = nil
	status.Phase = phaseOf(server, status.Image != "")
	status.DefaultImage = k.wanted.kept
	status.Endpoint, status.PVC = k.endpoint(), chroma.PVCName(name)
	status.PVCUID, status.AcceptedPVC = string(k.volume.pinned), k.volume.accepted
	status.SetDeprecatedFields()
	status.PVCDeletionPolicy = k.deletionPolicy()
	status.ObservedGeneration = k.chroma.GetGeneration()
	status.Retries = retries
	status.DataBefore = k.dataBefore(record)
	record.WriteStatus(&status)
	if k.pod == nil {
		return &status
	}
	status.Pod, status.PodUID = k.pod.GetName(), string(k.pod.GetUID())
	status.Node = cmp.Or(k.pod.Spec.NodeName, status.Node)
	if isReady(k.pod) && k.pod.GetDeletionTimestamp() == nil {
		status.Image = imageOf(k.pod)
		if !k.outdated() {
			status.LastReadySpec = lastReadySpec(k.chroma.Spec, k.wanted.image)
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
