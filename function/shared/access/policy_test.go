package access

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/function-chroma/function-chroma/function/shared/workload"
)

func TestNetworkPolicy(t *testing.T) {
	peers := []networkingv1.NetworkPolicyPeer{
		{PodSelector: &metav1.LabelSelector{}}, // All Pods of the namespace.
		{
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"team": "search"}},
			PodSelector:       &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "app", Operator: "In", Values: []string{"api"}}}},
		},
		{IPBlock: &networkingv1.IPBlock{CIDR: "10.0.0.0/8", Except: []string{"10.1.0.0/16"}}},
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(NetworkPolicy("demo", "vectors", peers))
	if err != nil {
		t.Fatal(err)
	}
	got := &networkingv1.NetworkPolicy{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(content, got, true); err != nil {
		t.Fatal(err)
	}
	ports := func(numbers ...int32) (out []networkingv1.NetworkPolicyPort) {
		for _, number := range numbers {
			out = append(out, networkingv1.NetworkPolicyPort{Protocol: new(corev1.ProtocolTCP), Port: new(intstr.FromInt32(number))})
		}
		return out
	}
	// Released plugins give their Jobs these labels too.
	jobs := &metav1.LabelSelector{MatchLabels: map[string]string{
		"app.kubernetes.io/managed-by": "function-chroma", "app.kubernetes.io/component": "transfer",
	}}
	backups := &metav1.LabelSelector{MatchLabels: map[string]string{"chroma.chromadotnet.org/chroma": "demo", "app.kubernetes.io/component": "backup"}}
	want := networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: workload.ServerSelector("demo")},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
		Ingress: []networkingv1.NetworkPolicyIngressRule{
			{Ports: ports(workload.Port), From: peers},
			{Ports: ports(workload.AgentPort)},
			{Ports: ports(8003), From: []networkingv1.NetworkPolicyPeer{{PodSelector: backups}}},
			{Ports: ports(workload.Port), From: []networkingv1.NetworkPolicyPeer{{PodSelector: jobs}}},
		},
	}
	if diff := cmp.Diff(want, got.Spec); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
