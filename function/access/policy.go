package access

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/report"
)

// NetworkPolicy lets only some peers, and the Jobs that copy or restore records, reach the port for clients. The ports
// of the agent stay open for backups, Prometheus, and the plugin, which comes from the API server: no NetworkPolicy can
// name its address.
func NetworkPolicy(
	name, namespace string,
	allowFrom []networkingv1.NetworkPolicyPeer,
) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	clients := applynetworkingv1.NetworkPolicyIngressRule().WithPorts(PolicyPort(workload.Port))
	for _, peer := range allowFrom {
		clients.WithFrom(reconcile.Convert[applynetworkingv1.NetworkPolicyPeerApplyConfiguration](peer))
	}
	// A copy has the label of only one of its two Chromas. It still needs a token.
	transfers := applymetav1.LabelSelector().
		WithMatchLabels(map[string]string{workload.LabelComponent: chroma.ComponentTransfer}).
		WithMatchExpressions(applymetav1.LabelSelectorRequirement().
			WithKey(chroma.LabelChroma).WithOperator(metav1.LabelSelectorOpExists))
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
					clientRule(transfers),
				),
		)
}

// AdmitBackups lets the Pods of a Chroma's backups reach the port for clients.
func AdmitBackups(policy *applynetworkingv1.NetworkPolicyApplyConfiguration, name string) {
	backups := applymetav1.LabelSelector().WithMatchLabels(workload.Selector(name, chroma.ComponentBackup))
	policy.Spec.WithIngress(clientRule(backups))
}

// clientRule admits Pods of the same namespace.
func clientRule(
	pods *applymetav1.LabelSelectorApplyConfiguration,
) *applynetworkingv1.NetworkPolicyIngressRuleApplyConfiguration {
	return applynetworkingv1.NetworkPolicyIngressRule().WithPorts(PolicyPort(workload.Port)).
		WithFrom(applynetworkingv1.NetworkPolicyPeer().WithPodSelector(pods))
}

// PolicyPort returns a TCP port of a NetworkPolicy.
func PolicyPort(number int) *applynetworkingv1.NetworkPolicyPortApplyConfiguration {
	return applynetworkingv1.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt(number))
}
