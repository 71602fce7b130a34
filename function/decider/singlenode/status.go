package singlenode

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// nextMemory returns what the next reconciliation must know about the server and its volume.
func (d decision) nextMemory() memory {
	next := d.memory
	next.record = &d.record.Record
	next.attempt = d.versions.AttemptAfter(d.record, d.plan.policy == protocol.Apply)
	next.pvc = d.volume.Memory(d.chroma.Spec.PVCDeletionPolicy)
	next.defaultImage = d.versions.Desired.KeptDefault
	next.volume, next.wal = d.report, d.walAtStop(d.plan.server)
	next.restored = d.restoredMessage()
	next.endpoint, next.network = d.endpoint(), d.networkStatus()
	next.generation = d.chroma.GetGeneration()
	next.refusals = refusals{
		spec:  d.target.refusedSpec,
		image: d.versions.RefusedImage,
		agent: d.withoutAgent(),
		size:  d.size.Retry,
	}
	if d.plan.policy == protocol.Apply {
		next.refusals.agent = d.plan.withoutAgent
	}
	if d.pod == nil {
		return next
	}
	next.pod = rememberedPod{
		name: d.pod.GetName(),
		uid:  d.pod.GetUID(),
		node: cmp.Or(d.pod.Spec.NodeName, d.memory.pod.node),
	}
	if !d.pod.isReady() || d.pod.GetDeletionTimestamp() != nil {
		return next
	}
	next.readyImage = d.pod.serverImage()
	if !d.outdated() {
		ready := *d.blueprint.spec
		ready.PodMetadata = nil // The API server may refuse those of the spec.
		if sent := d.pod.sentMetadata(); !sent.IsEmpty() {
			ready.PodMetadata = &chroma.PodMetadata{Metadata: sent}
		}
		next.readySpec = readySpecOf(ready, d.versions.Desired.Image)
	}
	return next
}

// phaseOf derives the phase of a Chroma from what was found about its server.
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
