package workload

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
)

// revision keeps the Pods that the rollout of a Deployment replaces from counting.
const revision = appsv1.DefaultDeploymentUniqueLabelKey

// SpreadOverNodes lets replicas prefer different nodes. A cluster can have fewer nodes than replicas.
func SpreadOverNodes(pod *applycorev1.PodSpecApplyConfiguration, replicas map[string]string) {
	selector := applymetav1.LabelSelector().WithMatchLabels(replicas)
	pod.TopologySpreadConstraints = nil
	pod.WithTopologySpreadConstraints(applycorev1.TopologySpreadConstraint().
		WithMaxSkew(1).WithTopologyKey(corev1.LabelHostname).WithWhenUnsatisfiable(corev1.ScheduleAnyway).
		WithLabelSelector(selector).WithMatchLabelKeys(revision))
}

// SpreadOverZones lets replicas prefer different zones, unless the user has own rules about other Pods.
func SpreadOverZones(pod *applycorev1.PodSpecApplyConfiguration, replicas map[string]string) {
	const highestWeight = 100
	selector := applymetav1.LabelSelector().WithMatchLabels(replicas)
	if pod.Affinity == nil {
		pod.WithAffinity(applycorev1.Affinity())
	}
	if pod.Affinity.PodAffinity != nil || pod.Affinity.PodAntiAffinity != nil {
		return
	}
	// With a second constraint, the scheduler would ignore both for nodes without the label of a zone.
	// The term has no matchLabelKeys, which Kubernetes 1.30 drops.
	zone := applycorev1.PodAffinityTerm().WithTopologyKey(corev1.LabelTopologyZone).WithLabelSelector(selector)
	pod.Affinity.WithPodAntiAffinity(applycorev1.PodAntiAffinity().WithPreferredDuringSchedulingIgnoredDuringExecution(
		applycorev1.WeightedPodAffinityTerm().WithWeight(highestWeight).WithPodAffinityTerm(zone),
	))
}
