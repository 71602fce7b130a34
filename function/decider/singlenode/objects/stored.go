package objects

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/report"
)

// An upgrade of the function replaces no Pod. This file tells from the spec of a running Pod what the agent of an earlier release lacks.

// HasUnguardedAgent says whether the agent of a Pod accepts writes after a fault, and leaves the database in WAL mode. Such an agent
// is the proxy only with spec.access. Its container has no startup probe.
func HasUnguardedAgent(pod *corev1.Pod) bool {
	return AgentOf(pod) != nil && containerOf(pod, Watch).StartupProbe == nil
}

// LacksLastStep says whether a Pod serves steps, but stops without a last one.
func LacksLastStep(pod *corev1.Pod) bool {
	return ServesSteps(pod) && !slices.ContainsFunc(pod.Spec.Containers, func(container corev1.Container) bool {
		return slices.ContainsFunc(container.Env, func(v corev1.EnvVar) bool { return v.Name == report.VariablePodUID })
	})
}
