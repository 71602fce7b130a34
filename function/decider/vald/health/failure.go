package health

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// FirstFailing returns a Pod that does not become ready by itself, or nil. It prefers an agent, because the other Pods wait for the agents.
func FirstFailing(pods []corev1.Pod, agents values.Workload) (first *corev1.Pod) {
	for i := range pods {
		pod := &pods[i]
		ofJob := pod.Spec.RestartPolicy == corev1.RestartPolicyOnFailure || pod.Spec.RestartPolicy == corev1.RestartPolicyNever
		if ofJob || pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || protocol.IsReady(pod) || symptom(pod).None() {
			continue
		}
		if pod.Labels[values.LabelApp] == agents.Name {
			return pod
		}
		if first == nil {
			first = pod
		}
	}
	return first
}

// symptom includes the init containers that cannot start. In Vald, they have an image of their own.
func symptom(pod *corev1.Pod) finding.Finding {
	copied := *pod
	waiting := slices.DeleteFunc(slices.Clone(pod.Status.InitContainerStatuses), func(status corev1.ContainerStatus) bool {
		return status.State.Waiting == nil
	})
	copied.Status.ContainerStatuses = slices.Concat(waiting, pod.Status.ContainerStatuses)
	return protocol.PodFinding(copied)
}

// Unschedulable says whether no Node takes a Pod.
func Unschedulable(pod *corev1.Pod) bool { return symptom(pod).Reason == finding.Unschedulable }

// Missing is what the cluster lacks for an unschedulable Pod.
type Missing struct {
	// Node says that no Node has the labels that the Pod selects.
	Node bool
	// StorageClass is the name of a missing one.
	StorageClass string
	// DefaultClass says that the PVC of the Pod names no class, and that Kubernetes has not given it one.
	DefaultClass bool
}

// Cause says why a Pod fails.
func Cause(pod *corev1.Pod, missing Missing) finding.Finding {
	var causes []finding.Finding
	if missing.Node {
		causes = append(causes, finding.New(finding.NoNodeWithLabels, finding.Facts{
			"pod": pod.Name, "labels": strings.ReplaceAll(labels.Set(pod.Spec.NodeSelector).String(), ",", " "),
		}))
	}
	if missing.StorageClass != "" || missing.DefaultClass {
		class := "StorageClass " + missing.StorageClass
		if missing.DefaultClass {
			class = "a default StorageClass"
		}
		causes = append(causes, finding.New(finding.NoSuchStorageClass, finding.Facts{"class": class, "agents": pod.Labels[values.LabelApp]}))
	}
	if len(causes) > 0 {
		return finding.Join(causes)
	}
	seen := symptom(pod)
	found := finding.Finding{Reason: finding.ValdPodFailing, Facts: finding.Facts{"pod": pod.Name}, Detail: seen.Text()}
	if seen.Facts["exit-code"] != "" {
		found.Facts["crashed-container"] = seen.Facts["container"]
	}
	if spreadOverClosedNode.MatchString(seen.Detail) {
		found.Facts.Set(finding.SpreadOverLostNode, true)
	}
	return found
}

// spreadOverClosedNode matches the scheduler's reasons, in either order. Vald's strict spread also counts the Nodes
// that take no Pods. Another nodeTaintsPolicy would end that, but it would restart all agents.
var spreadOverClosedNode = regexp.MustCompile(spread + ".*" + closed + "|" + closed + ".*" + spread)

const spread, closed = `topology spread constraints[,.]`, `(untolerated taint|were unschedulable)`

// AnyRuns says whether a container of a workload runs.
func AnyRuns(pods []corev1.Pod, of values.Workload) bool {
	return slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
		return pod.Labels[values.LabelApp] == of.Name &&
			slices.ContainsFunc(pod.Status.ContainerStatuses, func(status corev1.ContainerStatus) bool { return status.State.Running != nil })
	})
}
