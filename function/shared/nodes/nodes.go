// Package nodes says whether the Node of a Pod still responds. The status of a Pod cannot show that: on a lost Node,
// it keeps the last report of the kubelet.
package nodes

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A State says what can become of the Pods of a Node.
type State int

const (
	// Unanswered means that Crossplane has not looked for the Node.
	Unanswered State = iota
	// Ready means that the kubelet starts and stops Pods.
	Ready
	// Lost means that the Node is not ready, and its containers may still run.
	Lost
	// ShutDown means that an administrator has deleted the Node, or has set the taint out-of-service. Kubernetes then
	// removes its Pods.
	ShutDown
)

// Requirement asks for a Node.
func Requirement(name string) reconcile.Requirement {
	return reconcile.Requirement{APIVersion: "v1", Kind: "Node", Name: name}
}

// StateIn returns the state of a Node from the answer to its Requirement.
func StateIn(answer reconcile.Found, name string) State {
	answer = answer.Named(name)
	var node corev1.Node
	switch {
	case !answer.Answered:
		return Unanswered
	case answer.Absent():
		return ShutDown
	case protocol.ConditionOf(answer.Object(), string(corev1.NodeReady)).Status == metav1.ConditionTrue:
		return Ready
	case reconcile.Decode(answer.Object(), &node) == nil && slices.ContainsFunc(node.Spec.Taints, isOutOfService):
		return ShutDown
	}
	return Lost
}

func isOutOfService(taint corev1.Taint) bool { return taint.Key == corev1.TaintNodeOutOfService }

// Question returns the name of the question about a Node. Its answer explains a condition, and allows no change.
func Question(node string) string { return "node-" + node }

// Questions asks for the Nodes of the Pods that are not ready. Kubernetes marks all Pods of a lost Node as not ready,
// so a healthy system asks nothing.
func Questions(pods ...corev1.Pod) map[string]reconcile.Requirement {
	questions := map[string]reconcile.Requirement{}
	for i := range pods {
		if node := pods[i].Spec.NodeName; isAwaited(&pods[i]) {
			questions[Question(node)] = Requirement(node)
		}
	}
	return questions
}

// Finding names a Pod on a lost Node, from the answers to Questions. It is None if there is no such Pod.
func Finding(answers map[string]reconcile.Found, pods ...corev1.Pod) finding.Finding {
	var first *corev1.Pod
	for i := range pods {
		pod := &pods[i]
		if isAwaited(pod) && StateOf(pod, answers) == Lost && (first == nil || pod.Name < first.Name) {
			first = pod
		}
	}
	if first == nil {
		return finding.Finding{}
	}
	found := finding.New(finding.NodeLost, finding.Facts{"node": first.Spec.NodeName, "pod": first.Name})
	if found.Detail = "No other Pod replaces it meanwhile."; isReplaceable(first) {
		found.Detail = "Kubernetes replaces it after its eviction."
	}
	return found.On("Pod", first.Name)
}

// IsMarked says whether Kubernetes has made a Pod unready because of its Node. The kubelet would give a reason. A Pod
// that was not ready before gets no such mark.
func IsMarked(pod corev1.Pod) bool {
	ready := protocol.PodCondition(&pod, corev1.PodReady)
	return ready.Status == corev1.ConditionFalse && ready.Reason == "" &&
		protocol.PodCondition(&pod, corev1.ContainersReady).Status == corev1.ConditionTrue
}

// StateOf returns the state of a Pod's Node, from the answers to Questions.
func StateOf(pod *corev1.Pod, answers map[string]reconcile.Found) State {
	return StateIn(answers[Question(pod.Spec.NodeName)], pod.Spec.NodeName)
}

// isAwaited says whether a Pod is not ready, and no other Pod takes its place yet. An evicted Pod stays for as long as
// its Node is lost, but a ReplicaSet or a Job has replaced it.
func isAwaited(pod *corev1.Pod) bool {
	if protocol.IsReady(pod) || pod.Spec.NodeName == "" || protocol.Ended(pod) {
		return false
	}
	return pod.DeletionTimestamp == nil || !isReplaceable(pod)
}

func isReplaceable(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	return owner != nil && (owner.Kind == "ReplicaSet" || owner.Kind == "Job")
}
