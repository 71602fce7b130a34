package values

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// This file has what the Jobs that back up or restore a Vald need of its values, beside the addresses.

const (
	policiesEnabled = "defaults.networkPolicy.enabled"
	// customIngress has rules that the chart adds to each of its NetworkPolicies.
	customIngress = "defaults.networkPolicy.custom.ingress"
)

// HasPolicies says whether the chart creates its NetworkPolicies.
func (v Values) HasPolicies() bool { return v.Flag(policiesEnabled, false) }

// Admitting returns values whose NetworkPolicies admit the Jobs of a ValdOperatorRelease. A NetworkPolicy for the Jobs would cut the agents off
// from the gateway whenever those of the chart are missing.
func (v Values) Admitting(name string) Values {
	if v.Admits(name) {
		return v
	}
	rules, _ := v.At(customIngress).([]any)
	return v.With(customIngress, append(slices.Clone(rules), jobsRule(name)))
}

// Admits says whether the chart has no NetworkPolicies, or they have the rule of Admitting.
func (v Values) Admits(name string) bool {
	rules, _ := v.At(customIngress).([]any)
	return !v.HasPolicies() || slices.ContainsFunc(rules, func(rule any) bool {
		fields, _ := rule.(map[string]any)
		return Values(fields).Equal(jobsRule(name))
	})
}

func jobsRule(name string) map[string]any {
	jobs := map[string]any{"matchLabels": map[string]any{valdv1.LabelOperatorRelease: name}}
	return map[string]any{"from": []any{map[string]any{"podSelector": jobs}}}
}

// GatewayNodes returns where the gateway may run. Values that no Pod can have are left out.
func (v Values) GatewayNodes() (map[string]string, []corev1.Toleration) {
	var pod corev1.PodSpec
	fields := map[string]any{"nodeSelector": v.At("gateway.lb.nodeSelector"), "tolerations": v.At("gateway.lb.tolerations")}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &pod) != nil {
		return nil, nil
	}
	return pod.NodeSelector, pod.Tolerations
}

// AgentImage returns the image of the agents, without its registry.
func (v Values) AgentImage() string {
	return v.Text("agent.image.repository", "vdaas/vald-agent-ngt") + ":" + v.AgentTag()
}

// AgentTag returns the tag of the agents' image. Without a tag in the values, the installed chart decides, and its version is unknown.
func (v Values) AgentTag() string {
	return v.Text("agent.image.tag", v.Text("defaults.image.tag", "v1.8.0"))
}
