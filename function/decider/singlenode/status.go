package singlenode

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// nextMemory returns what the next reconciliation must know about the server and its volume.
func (a assessment) nextMemory(d decision) memory {
	next := a.memory
	next.record = &d.record.Record
	next.attempt = a.versions.AttemptAfter(d.record, d.pod.policy == protocol.Apply)
	next.pvc = a.volume.Memory(a.chroma.Spec.PVCDeletionPolicy)
	next.defaultImage = a.versions.Desired.KeptDefault
	next.volume, next.wal = d.volume, a.walAtStop(d.pod.server)
	next.restored = a.restoredMessage()
	next.endpoint = a.endpoint()
	next.generation = a.chroma.GetGeneration()
	next.refusals = refusals{
		spec:  a.target.refusedSpec,
		image: a.versions.RefusedImage,
		agent: a.withoutAgent(),
		size:  d.size.Retry,
	}
	if d.pod.policy == protocol.Apply {
		next.refusals.agent = d.pod.withoutAgent
	}
	if a.pod == nil {
		return next
	}
	next.pod = rememberedPod{
		name: a.pod.GetName(),
		uid:  a.pod.GetUID(),
		node: cmp.Or(a.pod.Spec.NodeName, a.memory.pod.node),
	}
	if !a.pod.isReady() || a.pod.GetDeletionTimestamp() != nil {
		return next
	}
	next.readyImage = a.pod.serverImage()
	if !a.outdated() {
		ready := *a.blueprint.spec
		ready.PodMetadata = nil // The API server may refuse those of the spec.
		if sent := a.pod.sentMetadata(); !sent.IsEmpty() {
			ready.PodMetadata = &chroma.PodMetadata{Metadata: sent}
		}
		next.readySpec = readySpecOf(ready, a.versions.Desired.Image)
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
