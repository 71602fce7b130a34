package network

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

// A namespace with its NetworkPolicies.
type namespace struct {
	name     string
	labels   labels.Set
	policies []networkingv1.NetworkPolicy
}

// A pod is one end of a connection.
type pod struct {
	namespace namespace
	labels    labels.Set
}

// A connection uses TCP.
type connection struct {
	from, to pod
	port     corev1.ContainerPort
}

// blockers returns the policies that select a Pod in a direction, unless one of them allows the connection.
func (c connection) blockers(direction networkingv1.PolicyType) (out []networkingv1.NetworkPolicy) {
	own, other := c.to, c.from
	if direction == networkingv1.PolicyTypeEgress {
		own, other = other, own
	}
	// An ipBlock matches no Pod, as with Cilium. The Job has no address yet.
	isOther := func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.IPBlock == nil && selects(peer.PodSelector, other.labels) &&
			selects(peer.NamespaceSelector, other.namespace.labels) &&
			(peer.NamespaceSelector != nil || other.namespace.name == own.namespace.name)
	}
	for _, policy := range own.namespace.policies {
		if !slices.Contains(policy.Spec.PolicyTypes, direction) || !selects(&policy.Spec.PodSelector, own.labels) {
			continue
		}
		for _, rule := range rulesOf(policy.Spec, direction) {
			if (len(rule.peers) == 0 || slices.ContainsFunc(rule.peers, isOther)) &&
				(len(rule.ports) == 0 || slices.ContainsFunc(rule.ports, c.uses)) {
				return nil
			}
		}
		out = append(out, policy)
	}
	return out
}

func (c connection) uses(port networkingv1.NetworkPolicyPort) bool {
	switch {
	case ptr.Deref(port.Protocol, corev1.ProtocolTCP) != corev1.ProtocolTCP:
		return false
	case port.Port == nil:
		return true
	case port.Port.Type == intstr.String:
		return port.Port.StrVal == c.port.Name
	}
	return port.Port.IntVal <= c.port.ContainerPort && c.port.ContainerPort <= ptr.Deref(port.EndPort, port.Port.IntVal)
}

type rule struct {
	peers []networkingv1.NetworkPolicyPeer
	ports []networkingv1.NetworkPolicyPort
}

func rulesOf(spec networkingv1.NetworkPolicySpec, direction networkingv1.PolicyType) (rules []rule) {
	if direction == networkingv1.PolicyTypeEgress {
		for _, egress := range spec.Egress {
			rules = append(rules, rule{peers: egress.To, ports: egress.Ports})
		}
		return rules
	}
	for _, ingress := range spec.Ingress {
		rules = append(rules, rule{peers: ingress.From, ports: ingress.Ports})
	}
	return rules
}

// selects is true without a selector.
func selects(selector *metav1.LabelSelector, set labels.Set) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return selector == nil || err == nil && parsed.Matches(set)
}
