package singlenode

import (
	"cmp"
	"maps"
	"slices"
	"time"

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

// This file tells package growth what it needs, and checks whether a larger Pod could start.

// schedulingOfLargerPod is how long that Pod may be without a Node. With the way back, it fits into the gateway's hold.
const schedulingOfLargerPod = 15 * time.Second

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
func (p *serverPod) lastKill(earlier *chroma.Kill) *chroma.Kill {
	for _, status := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
		counts := status.Name == objects.Container || status.Name == objects.Restore ||
			status.Name == objects.Prepare && p.agentArguments().Compact == ""
		end := protocol.Terminated(status)
		if counts && end != nil && end.Reason == "OOMKilled" && (earlier == nil || end.FinishedAt.After(earlier.Time.Time)) {
			earlier = &chroma.Kill{Time: end.FinishedAt, Limit: *growth.Quantity(p.memoryLimit())}
		}
	}
	return earlier
}

// storage has the facts about the size of the volume. The spec must be valid.
func (w world) storage() growth.Storage {
	spec, last := w.chroma.Spec.Storage, ptr.Deref(w.memory.volume, chroma.VolumeStatus{})
	s := growth.Storage{
		Size: spec.Size.Value(), Ceiling: growth.Bytes(spec.MaxSize), Remembered: growth.Bytes(w.memory.growth.Sizes.Storage),
		Needs: *cmp.Or(w.pod.needs(), last.Needs, &chroma.Needs{}),
	}
	if w.pvc == nil || w.pvc.DeletionTimestamp != nil {
		s.Needs = chroma.Needs{}
		return s
	}
	if w.chroma.Spec.Hibernate && w.pod == nil { // No agent could say that a shortage is over.
		s.Needs = chroma.Needs{}
	}
	s.Request, s.Capacity = w.pvc.Spec.Resources.Requests.Storage().Value(), w.pvc.Status.Capacity.Storage().Value()
	for _, condition := range w.pvc.Status.Conditions {
		s.Trouble = cmp.Or(condition.Message, s.Trouble)
	}
	return s
}

func (a assessment) growthInput() growth.Input {
	in := growth.Input{Storage: a.storage(), Cleanup: a.memory.growth.Cleanup, Now: a.Now, Memory: growth.Memory{
		Spec: a.limitOfSpec, Ceiling: growth.Bytes(a.chroma.Spec.MaxMemory),
		Remembered: a.memory.growth.Sizes, Kill: a.memory.growth.Kill,
	}}
	if a.target.refusedSpec.Attempts > 0 {
		in.Memory.Start, in.Memory.Failure = growth.Failed, a.target.refusedSpec.Message
	}
	if a.pod == nil || a.pod.DeletionTimestamp != nil {
		return in
	}
	in.Memory.Kill, in.Memory.PodLimit = a.pod.lastKill(in.Memory.Kill), a.pod.memoryLimit()
	if report := a.pod.report; report != nil {
		in.Memory.Needs = *a.pod.needs()
		in.Memory.IndexNotBuilt = report.State == chroma.VolumeIndexNotBuilt && !in.Memory.Needs.IndexLacksRoom
	}
	switch scheduled := protocol.PodCondition(a.pod.Pod, corev1.PodScheduled); {
	case in.Memory.Start == growth.Failed:
	case a.pod.Annotations[chroma.AnnotationUserHash] != a.userHash():
		if a.memory.conditions[finding.UpgradeBlocked].Reason == finding.PodRefused { // A quota has changed since the check.
			in.Memory.Start, in.Memory.Failure = growth.Failed, "The namespace does not allow it."
		}
	case a.pod.Spec.NodeName != "":
		in.Memory.Start = growth.Scheduled
	case scheduled.Status == corev1.ConditionFalse && a.Now.Sub(a.pod.CreationTimestamp.Time) > schedulingOfLargerPod:
		in.Memory.Start, in.Memory.Failure = growth.Failed, "No Node had room for it. "+scheduled.Message
	}
	return in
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
	if in.Storage.Grows() && !d.size.Held.None() {
		outcome.Storage = cmp.Or(d.size.Held.Detail, "Its StorageClass does not allow expansion.")
	}
	if in.Storage.IsShort() {
		if class := ptr.Deref(d.pvc.Spec.StorageClassName, ""); class != "" {
			maps.Copy(questions, askForStorageClass(class))
		}
		outcome.Fixed = d.storageClass == nil || !ptr.Deref(d.storageClass.AllowVolumeExpansion, false)
	}
	if limit := in.WantedLimit(); limit > 0 {
		maps.Copy(questions, d.askForAgent())
		maps.Copy(questions, admission.Questions(d.chroma.GetNamespace()))
		questions[reconcile.AskNodeSizes] = reconcile.Requirement{APIVersion: "v1", Kind: "Node"}
		if outcome.MemoryChecked = d.answered(questions); outcome.MemoryChecked {
			outcome.Memory = d.obstacleOfLimit(limit)
		}
	}
	result, next := growth.Decide(d.featureInput(finding.CapacityAvailable), in, outcome)
	result.Questions = questions
	return result, next
}

// obstacleOfLimit says why the Pod with a larger limit would not start. The function cannot see the Pods of other
// namespaces, so only a try shows whether a large enough Node has room.
func (d decision) obstacleOfLimit(limit int64) string {
	if !d.versions.Desired.Allowed() || d.versions.Record.Unknown || !d.invalidPod.None() {
		return "The condition UpgradeBlocked says why."
	}
	larger := *d.blueprint.spec
	larger.Resources = growth.WithLimit(larger.Resources, limit)
	d.blueprint.spec = &larger
	plan := podPlan{next: &d.versions.Desired}
	if d.pod.hasAgent() { // More memory must not cost the Pod its agent.
		plan.agent = d.agent()
		plan.agent.Image = objects.AgentOf(d.pod.Pod).Image // The plugin does not know the next one.
	}
	if refusal := d.judgePod(plan); refusal.Message != "" {
		return refusal.Kind + " " + refusal.Name + " refuses it: " + refusal.Message
	}
	request := cmp.Or(larger.Resources.Requests.Memory().Value(), limit)
	all, _ := reconcile.DecodeAll[corev1.Node](d.answers[reconcile.AskNodeSizes].Objects) // In doubt, the scheduler decides.
	isTooSmall := func(node corev1.Node) bool {
		memory := node.Status.Allocatable.Memory().Value()
		return memory > 0 && memory < request
	}
	if len(all) > 0 && !slices.ContainsFunc(all, func(node corev1.Node) bool { return !isTooSmall(node) }) {
		return "No Node has " + growth.Quantity(request).String() + " of memory."
	}
	return ""
}
