package access

import (
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/report"
)

// NetworkPolicy lets only some peers, and the copies and restores of the namespace, reach the port for clients.
func NetworkPolicy(name, namespace string, allowFrom []networkingv1.NetworkPolicyPeer) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	clients := applynetworkingv1.NetworkPolicyIngressRule().WithPorts(PolicyPort(workload.Port))
	for _, peer := range allowFrom {
		clients.WithFrom(reconcile.Convert[applynetworkingv1.NetworkPolicyPeerApplyConfiguration](peer))
	}
	policy := ClosedPolicy(name, namespace, workload.ComponentServer)
	policy.Spec.WithIngress(clients, metrics(), backups(name), admit(workload.TransferSelector(), workload.Port))
	return policy
}

// NamespacePolicy lets only the Pods of the namespace reach some components.
func NamespacePolicy(name, namespace string, components ...string) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	neighbours := applynetworkingv1.NetworkPolicyPeer().WithPodSelector(applymetav1.LabelSelector())
	policy := ClosedPolicy(name, namespace, components...)
	policy.Spec.WithIngress(allButBackupPort().WithFrom(neighbours), metrics(), backups(name))
	return policy
}

// OpenPolicy lets everyone reach the server, also from outside the cluster. It closes only the port for backups.
func OpenPolicy(name, namespace string) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	policy := ClosedPolicy(name, namespace, workload.ComponentServer)
	policy.Spec.WithIngress(allButBackupPort(), metrics(), backups(name))
	return policy
}

// IsOpen says whether one of these policies lets everyone reach the port for clients.
func IsOpen(policy *networkingv1.NetworkPolicy) bool {
	isForClients := func(port networkingv1.NetworkPolicyPort) bool {
		return port.Port == nil || port.Port.IntVal == workload.Port
	}
	return slices.ContainsFunc(policy.Spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
		return len(rule.From) == 0 && (len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, isForClients))
	})
}

// IsDefault says whether one of these policies is a NamespacePolicy. No rule for spec.access.allowFrom has both peers and a range of ports.
func IsDefault(policy *networkingv1.NetworkPolicy) bool {
	return slices.ContainsFunc(policy.Spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
		return len(rule.From) > 0 && slices.ContainsFunc(rule.Ports, func(port networkingv1.NetworkPolicyPort) bool { return port.EndPort != nil })
	})
}

// ClosedPolicy selects the Pods of some components, and admits nobody.
func ClosedPolicy(name, namespace string, components ...string) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	return applynetworkingv1.NetworkPolicy(chroma.NetworkPolicyName(name), namespace).
		WithLabels(workload.Labels(name)).
		WithSpec(applynetworkingv1.NetworkPolicySpec().WithPodSelector(PodsOf(name, components...)).WithPolicyTypes(networkingv1.PolicyTypeIngress))
}

// PodsOf selects the Pods of some components of a Chroma.
func PodsOf(name string, components ...string) *applymetav1.LabelSelectorApplyConfiguration {
	if slices.Equal(components, []string{workload.ComponentServer}) {
		return applymetav1.LabelSelector().WithMatchLabels(workload.ServerSelector(name))
	}
	return applymetav1.LabelSelector().WithMatchLabels(map[string]string{chroma.LabelChroma: name}).WithMatchExpressions(
		applymetav1.LabelSelectorRequirement().WithKey(workload.LabelComponent).WithOperator(metav1.LabelSelectorOpIn).WithValues(components...))
}

// allButBackupPort includes the ports of a service mesh, through which its clients connect. A network without ranges of ports reads
// only the first port of each, so the port for clients has an entry of its own, and the gateway's other port begins a range.
func allButBackupPort() *applynetworkingv1.NetworkPolicyIngressRuleApplyConfiguration {
	return applynetworkingv1.NetworkPolicyIngressRule().WithPorts(
		PolicyPort(workload.Port), PolicyPort(1).WithEndPort(workload.Port-1), PolicyPort(chroma.GatewayPortHibernated).WithEndPort(math.MaxUint16),
	)
}

// metrics admits everyone to the agent's port, because the namespace of Prometheus is unknown. The agent itself keeps names and work
// from callers that the server would not admit.
func metrics() *applynetworkingv1.NetworkPolicyIngressRuleApplyConfiguration {
	return applynetworkingv1.NetworkPolicyIngressRule().WithPorts(PolicyPort(workload.AgentPort))
}

// backups admits the scheduled and the continuous backups of a Chroma to their port.
func backups(name string) *applynetworkingv1.NetworkPolicyIngressRuleApplyConfiguration {
	return admit(workload.Selector(name, chroma.ComponentBackup), report.PortBackups)
}

// AdmitBackups lets the backups of a Chroma read through the port for clients.
func AdmitBackups(policy *applynetworkingv1.NetworkPolicyApplyConfiguration, name string) {
	policy.Spec.WithIngress(admit(workload.Selector(name, chroma.ComponentBackup), workload.Port))
}

// admit has no namespaceSelector, so the same labels in another namespace open nothing.
func admit(pods map[string]string, port int32) *applynetworkingv1.NetworkPolicyIngressRuleApplyConfiguration {
	return applynetworkingv1.NetworkPolicyIngressRule().WithPorts(PolicyPort(port)).
		WithFrom(applynetworkingv1.NetworkPolicyPeer().WithPodSelector(applymetav1.LabelSelector().WithMatchLabels(pods)))
}

// PolicyPort returns a TCP port of a NetworkPolicy.
func PolicyPort(number int32) *applynetworkingv1.NetworkPolicyPortApplyConfiguration {
	return applynetworkingv1.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt32(number))
}
