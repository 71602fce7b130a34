// Package audience decides who may connect to a server. It knows no Pod, port or composed resource of a particular server.
//
// A manifest that names no peers gets a default. NetworkPolicies add up, so a default must admit nobody to Pods that another
// policy selects: Selecting finds these policies.
package audience

import (
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// An Input has all that decides the audience, apart from other NetworkPolicies.
type Input struct {
	AllowFrom []networkingv1.NetworkPolicyPeer
	// Tokens says that the running server requires tokens, and that the next one will.
	Tokens bool
	// Exposed says that the user has chosen a Service that leads out of the cluster.
	Exposed bool
	// OpenByDefault is the result of the function with this name.
	OpenByDefault bool
}

// Intended returns the audience if no other NetworkPolicy selects the server.
func Intended(in Input) chroma.Audience {
	switch {
	case isEveryone(in.AllowFrom):
		return chroma.AudienceEveryone
	case len(in.AllowFrom) > 0:
		return chroma.AudienceAllowFrom
	case in.Tokens:
		return chroma.AudienceTokens
	case in.Exposed:
		return chroma.AudienceExposed
	case in.OpenByDefault:
		return chroma.AudienceUnknownClients
	}
	return chroma.AudienceNamespace
}

// isEveryone needs two peers, because a selector matches nothing outside the cluster, and with Cilium an ipBlock matches no Pod.
// An empty peer would be shorter, but the API server also makes one of a mistyped key.
func isEveryone(peers []networkingv1.NetworkPolicyPeer) bool {
	isAll := func(selector *metav1.LabelSelector) bool {
		return selector == nil || len(selector.MatchLabels)+len(selector.MatchExpressions) == 0
	}
	allPods := func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.NamespaceSelector != nil && isAll(peer.NamespaceSelector) && isAll(peer.PodSelector)
	}
	allAddresses := func(peer networkingv1.NetworkPolicyPeer) bool {
		return peer.IPBlock != nil && len(peer.IPBlock.Except) == 0 && (peer.IPBlock.CIDR == "0.0.0.0/0" || peer.IPBlock.CIDR == "::/0")
	}
	return slices.ContainsFunc(peers, allPods) && slices.ContainsFunc(peers, allAddresses)
}

// Selecting returns the sorted names of the policies that restrict who can connect to a Pod of their namespace.
func Selecting(policies []networkingv1.NetworkPolicy, pod labels.Set) (names []string) {
	for _, policy := range policies {
		// A policy in a file can lack its types. The API server then adds Ingress.
		types := policy.Spec.PolicyTypes
		if len(types) > 0 && !slices.Contains(types, networkingv1.PolicyTypeIngress) {
			continue
		}
		if selector, err := metav1.LabelSelectorAsSelector(&policy.Spec.PodSelector); err == nil && selector.Matches(pod) {
			names = append(names, policy.Name)
		}
	}
	slices.Sort(names)
	return names
}
