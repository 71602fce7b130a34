package workload

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
)

// ReplicaFailure says why the API server refuses the Pods of a Deployment, which can be nil. Empty: it does not.
func ReplicaFailure(deployment *appsv1.Deployment) string {
	failure := DeploymentCondition(deployment, appsv1.DeploymentReplicaFailure)
	if failure.Status != corev1.ConditionTrue {
		return ""
	}
	// Each try has another name for the Pod, and a message that changes starts another reconciliation.
	_, cause, _ := strings.Cut(failure.Message, " is forbidden: ")
	return cmp.Or(cause, failure.Message)
}

// DeploymentCondition returns the condition of a type. It is empty without the Deployment or the condition.
func DeploymentCondition(of *appsv1.Deployment, kind appsv1.DeploymentConditionType) appsv1.DeploymentCondition {
	for _, condition := range ptr.Deref(of, appsv1.Deployment{}).Status.Conditions {
		if condition.Type == kind {
			return condition
		}
	}
	return appsv1.DeploymentCondition{}
}

// Avoids says whether the scheduler must keep the server away from another Pod of its Chroma.
func Avoids(server *corev1.Affinity, namespace string, pod labels.Set) bool {
	rules := ptr.Deref(ptr.Deref(server, corev1.Affinity{}).PodAntiAffinity, corev1.PodAntiAffinity{})
	return slices.ContainsFunc(
		rules.RequiredDuringSchedulingIgnoredDuringExecution,
		func(term corev1.PodAffinityTerm) bool {
			selector, err := metav1.LabelSelectorAsSelector(term.LabelSelector)
			here := len(term.Namespaces) == 0 || term.NamespaceSelector != nil || slices.Contains(term.Namespaces, namespace)
			return err == nil && here && selector.Matches(pod) && !slices.Contains(term.MatchLabelKeys, LabelComponent)
		},
	)
}
