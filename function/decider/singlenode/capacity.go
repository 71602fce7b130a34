package singlenode

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/growth"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	agentreport "github.com/function-chroma/function-chroma/internal/report"
)

// This file tells package growth what it needs. limit.go finds the memory limit that the platform allows.

// memoryLimitIn a spec. 0: it has none.
func memoryLimitIn(spec chroma.ChromaSpec) int64 {
	return cmp.Or(spec.Resources, &chroma.Resources{}).Limits.Memory().Value()
}

// grownResources of a Chroma that still has its status.
func grownResources(of *chroma.Chroma) *chroma.Resources {
	sizes := ptr.Deref(of.Status.Sizes, chroma.Sizes{})
	limit := growth.Limit(memoryLimitIn(of.Spec), growth.Bytes(of.Spec.MaxMemory), sizes)
	return growth.WithLimit(of.Spec.Resources, limit)
}

// needs of the agent in the Pod, which can be nil. A restore reports them only if its backup does not fit.
func (p *serverPod) needs() *chroma.Needs {
	if p == nil {
		return nil
	}
	if p.report != nil {
		return cmp.Or(p.report.Needs, &chroma.Needs{})
	}
	restore := cmp.Or(statusOf(p.Status.InitContainerStatuses, objects.Restore), &corev1.ContainerStatus{})
	end := ptr.Deref(protocol.Terminated(*restore), corev1.ContainerStateTerminated{})
	return agentreport.ReadRestore(end.Message).Needs
}

// memoryLimit of the server in the Pod.
func (p *serverPod) memoryLimit() int64 {
	limits := protocol.Container(p.Spec, objects.Container).Resources.Limits
	return limits.Memory().Value()
}

// lastKill of a container with the server's limit, or else an earlier one. A compaction has a condition of its own.
//
// Some runtimes report such a kill as an ordinary error. No probe kills an init container, so its signal is enough.
// For the server, the agent has asked the kernel.
func (p *serverPod) lastKill(earlier *chroma.Kill) *chroma.Kill {
	const killedBySignal = 137
	note := func(at metav1.Time) {
		if earlier == nil || at.After(earlier.Time.Time) {
			earlier = &chroma.Kill{Time: at, Limit: *growth.Quantity(p.memoryLimit())}
		}
	}
	for _, status := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		isInit := status.Name == objects.Restore || status.Name == objects.Prepare && p.agentArguments().Compact == ""
		switch end := protocol.Terminated(status); {
		case end == nil, !isInit && status.Name != objects.Container:
		case end.Reason == "OOMKilled", isInit && end.Reason == "Error" && end.ExitCode == killedBySignal:
			note(end.FinishedAt)
		}
	}
	if needs := p.needs(); needs != nil && needs.KilledAt > max(0, p.CreationTimestamp.Unix()) {
		note(metav1.Unix(needs.KilledAt, 0))
	}
	return earlier
}

// storage has the facts about the size of the volume. The spec must be valid.
func (w world) storage() growth.Storage {
	spec, last := w.chroma.Spec.Storage, ptr.Deref(w.memory.volume, chroma.VolumeStatus{})
	s := growth.Storage{
		Size: spec.Size.Value(), Ceiling: growth.Bytes(spec.MaxSize),
		Remembered: growth.Bytes(w.memory.growth.Sizes.Storage), Refused: growth.Bytes(w.memory.growth.Sizes.RefusedStorage),
		Needs:    *cmp.Or(w.pod.needs(), last.Needs, &chroma.Needs{}),
		LastWait: w.memory.growth.Sizes.StorageWait, Now: w.Now,
	}
	if w.pvc == nil || w.pvc.DeletionTimestamp != nil {
		s.Needs = chroma.Needs{}
		return s
	}
	if w.chroma.Spec.Hibernate && w.pod == nil { // No agent could say that a shortage is over.
		s.Needs = chroma.Needs{}
	}
	s.Request, s.Capacity = w.pvc.Spec.Resources.Requests.Storage().Value(), w.pvc.Status.Capacity.Storage().Value()
	s.Expansion, s.Trouble = growth.ExpansionOf(w.pvc, w.pod != nil, w.Now)
	s.Allowed, s.Rule = w.rules.LargestRequest(w.pvc)
	return s
}

func (a assessment) growthInput() growth.Input {
	m := growth.Memory{
		Spec: memoryLimitIn(chroma.ChromaSpec{Resources: a.resourcesOfSpec}), Ceiling: growth.Bytes(a.chroma.Spec.MaxMemory),
		Remembered: a.memory.growth.Sizes, Kill: a.memory.growth.Kill,
	}
	if a.hasLivePod() {
		m.Kill, m.PodLimit = a.pod.lastKill(m.Kill), a.pod.memoryLimit()
		if report := a.pod.report; report != nil {
			m.Needs = *a.pod.needs()
			m.IndexNotBuilt = report.State == chroma.VolumeIndexNotBuilt && !m.Needs.IndexLacksRoom
		}
	}
	m.Start, m.Failure = a.startOf(m)
	return growth.Input{Storage: a.storage(), Memory: m, Cleanup: a.memory.growth.Cleanup, Now: a.Now}
}

func (w world) hasLivePod() bool { return w.pod != nil && w.pod.DeletionTimestamp == nil }

// startOf the Pod with the present limit, and why it has failed.
func (a assessment) startOf(m growth.Memory) (growth.Start, string) {
	refusal, isRefusedOften := a.repeatedRefusalOfPod()
	switch {
	case a.target.refusedSpec.Attempts > 0 && m.IsTry():
		return growth.Failed, a.target.refusedSpec.Message
	case a.target.refusedSpec.Attempts > 0: // The user has changed the spec, and the last one starts again.
		return growth.Awaited, ""
	case isRefusedOften && a.unpredictedRefusals() > 0:
		return growth.Failed, refusal.Message
	case !a.hasLivePod():
		return growth.Awaited, ""
	case a.pod.Annotations[chroma.AnnotationUserHash] != a.userHash():
		if m.IsTry() && a.memory.conditions[finding.UpgradeBlocked].Reason == finding.PodRefused { // A quota has changed since the check.
			return growth.Failed, "The namespace does not allow it."
		}
		return growth.Awaited, ""
	case a.pod.Spec.NodeName != "":
		return growth.Scheduled, ""
	}
	if scheduled := protocol.PodCondition(a.pod.Pod, corev1.PodScheduled); m.HasNoRoom(a.pod.Pod, scheduled, a.Now) {
		return growth.Failed, "No Node had room for it. " + scheduled.Message
	}
	return growth.Awaited, ""
}

// cannotGrow says whether the last reconciliation has found that only a user can give the server more.
func (w world) cannotGrow() bool {
	return w.memory.conditions[finding.CapacityAvailable].Status == metav1.ConditionFalse
}

// awaitsGrowth says whether the function is about to replace a Pod that is too small for its indexes, as after a
// restore. Such a Pod is not ready, and its report needs no user.
func (a assessment) awaitsGrowth() bool {
	isHeld := a.memory.conditions[finding.UpgradeBlocked].Status == metav1.ConditionTrue
	return !isHeld && !a.cannotGrow() && a.growthInput().GrowsForIndexes()
}

// growthResult returns the part of the capacity in the response, and what to remember.
func (d decision) growthResult() (feature.Result, growth.Remembered) {
	if d.versions.Record.Newer() {
		return feature.Result{}, d.memory.growth
	}
	in, questions := d.growthInput(), map[string]reconcile.Requirement{}
	outcome := growth.Outcome{Restarts: d.plan.forCapacity}
	if in.Storage.Resizes() && !d.size.Held.None() {
		outcome.Storage = cmp.Or(d.size.Held.Detail, "Its StorageClass does not allow expansion.")
	}
	if in.Storage.IsShort() {
		maps.Copy(questions, admission.Questions(d.chroma.GetNamespace()))
		if class := ptr.Deref(d.pvc.Spec.StorageClassName, ""); class != "" {
			maps.Copy(questions, askForStorageClass(class))
		}
		outcome.Fixed = d.storageClass == nil || !ptr.Deref(d.storageClass.AllowVolumeExpansion, false)
	}
	outcome.Limit, outcome.Memory = d.nextLimit(in, questions)
	result, next := growth.Decide(d.featureInput(finding.CapacityAvailable), in, outcome)
	result.Questions = questions
	return result, next
}
