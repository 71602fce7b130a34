package singlenode

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// guard a plan against a second server: it waits until the node of the last Pod is healthy or gone, no other Pod mounts
// the PVC, and its questions are answered. The Pods of the namespace are the only answer that grows with the number of
// Chromas, so that question comes last.
func (a assessment) guard(plan podPlan) podPlan {
	plan.server = finding.Finding{}
	if node := a.memory.pod.node; node != "" {
		plan.questions[askNode] = nodes.Requirement(node)
		plan.server = a.lostNode(node)
	}
	if plan.server.None() && a.mayHaveRival() {
		plan.questions[reconcile.AskNeighbours] = reconcile.Requirement{
			APIVersion: "v1",
			Kind:       "Pod",
			Namespace:  a.chroma.GetNamespace(),
		}
		plan.server = rival(a.neighbours, chroma.PVCName(a.chroma.GetName()))
	}
	if plan.server.Reason != finding.NodeLost && !a.answered(plan.questions) {
		plan.server = finding.New(finding.Observing, nil)
	}
	if !plan.server.None() && plan.server.Level() == finding.Problem {
		plan.ttl = ttlWaiting
	}
	return plan
}

// mayHaveRival says whether the function has to look for other Pods on the PVC. With ReadWriteOncePod, Kubernetes runs
// only one, but evicts the other Pod for one with a higher priority. A PVC that this Chroma has just created has no
// data yet. But a user can fill it while the Chroma is hibernated or has a problem.
func (a assessment) mayHaveRival() bool {
	usualSteps := []finding.Reason{
		"",
		finding.Observing,
		finding.PVCPending,
		finding.VersionRecordPending,
		finding.ConfigPending,
	}
	justCreated := a.isFirstServer() && slices.Contains(usualSteps, a.memory.server().Reason)
	exclusive := slices.Contains(a.pvc.Spec.AccessModes, corev1.ReadWriteOncePod) &&
		a.blueprint.spec.PriorityClassName == ""
	return !justCreated && !exclusive
}

// isFirstServer says whether this Chroma has created its PVC, and has never had a Pod.
func (a assessment) isFirstServer() bool {
	return a.volume.CreatedForOwner() && a.memory.pod.name == "" && !a.versions.Record.WithoutAttempt().HasData()
}

// rival is another Pod that mounts the PVC and has not ended.
func rival(neighbours []corev1.Pod, pvc string) finding.Finding {
	var rivals []string
	for _, pod := range neighbours {
		mounts := slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == pvc
		})
		if mounts && !protocol.Ended(&pod) {
			rivals = append(rivals, pod.GetName())
		}
	}
	if len(rivals) == 0 {
		return finding.Finding{}
	}
	return finding.New(finding.PVCInUse, nil).On("Pod", slices.Min(rivals))
}

// lostNode says whether the last server may still run on a Node that does not respond.
func (w world) lostNode(name string) finding.Finding {
	switch nodes.StateIn(w.answers[askNode], name) {
	case nodes.Unanswered:
		return finding.New(finding.Observing, nil)
	case nodes.Lost:
		return finding.New(finding.NodeLost, finding.Facts{"node": name})
	default:
		return finding.Finding{}
	}
}

// withNode explains a Pod that is not ready by its Node, if that is lost or shut down. The status of such a Pod is old.
func (plan podPlan) withNode(pod *corev1.Pod, answers map[string]reconcile.Found) podPlan {
	if pod == nil {
		return plan
	}
	questions := nodes.Questions(*pod)
	if len(questions) == 0 {
		return plan
	}
	maps.Copy(questions, plan.questions)
	plan.questions, plan.ttl = questions, min(plan.ttl, ttlWaiting)
	switch nodes.StateOf(pod, answers) {
	case nodes.Lost:
		plan.server, plan.ttl = nodes.Finding(answers, *pod), ttlWaiting
	case nodes.ShutDown:
		plan.ttl = ttlSlowStop
		plan.server = finding.Finding{
			Reason: finding.Evicted, Detail: "The Node is deleted or out of service, so Kubernetes removes the Pod.",
		}
	case nodes.Unanswered, nodes.Ready:
	}
	return plan
}
