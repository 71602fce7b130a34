package access

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/report"
)

// NetworkPolicy lets only some peers, and the copies and restores of the namespace, reach the port for clients. All of
// them still need a token. The ports of the agent stay open for backups, Prometheus, and the plugin, which can come
// from the API server: no NetworkPolicy can name its address.
func NetworkPolicy(
	name, namespace string,
	allowFrom []networkingv1.NetworkPolicyPeer,
) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	clients := applynetworkingv1.NetworkPolicyIngressRule().WithPorts(PolicyPort(workload.Port))
	for _, peer := range allowFrom {
		clients.WithFrom(reconcile.Convert[applynetworkingv1.NetworkPolicyPeerApplyConfiguration](peer))
	}
	return applynetworkingv1.NetworkPolicy(chroma.NetworkPolicyName(name), namespace).
		WithLabels(workload.Labels(name)).
		WithSpec(
			applynetworkingv1.NetworkPolicySpec().
				WithPodSelector(applymetav1.LabelSelector().WithMatchLabels(workload.ServerSelector(name))).
				WithPolicyTypes(networkingv1.PolicyTypeIngress).
				WithIngress(
					clients,
					applynetworkingv1.NetworkPolicyIngressRule().WithPorts(
						PolicyPort(workload.AgentPort),
						PolicyPort(report.PortBackups),
					),
					admit(workload.TransferSelector()),
				),
		)
}

// AdmitBackups lets the backups of a Chroma read through the port for clients.
func AdmitBackups(policy *applynetworkingv1.NetworkPolicyApplyConfiguration, name string) {
	policy.Spec.WithIngress(admit(workload.Selector(name, chroma.ComponentBackup)))
}

// admit has no namespaceSelector, so the same labels in another namespace open nothing.
func admit(pods map[string]string) *applynetworkingv1.NetworkPolicyIngressRuleApplyConfiguration {
	return applynetworkingv1.NetworkPolicyIngressRule().WithPorts(PolicyPort(workload.Port)).
		WithFrom(applynetworkingv1.NetworkPolicyPeer().WithPodSelector(applymetav1.LabelSelector().WithMatchLabels(pods)))
}

// PolicyPort returns a TCP port of a NetworkPolicy.
func PolicyPort(number int32) *applynetworkingv1.NetworkPolicyPortApplyConfiguration {
	return applynetworkingv1.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt32(number))
}
