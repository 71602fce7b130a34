package network

import (
	"context"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
)

// Policies of one namespace.
type Policies []networkingv1.NetworkPolicy

// UserPolicies of a namespace are those that no Chroma composes.
func UserPolicies(ctx context.Context, client *cluster.Client, namespace string) (out Policies, _ error) {
	found, err := client.List(ctx, networkingv1.SchemeGroupVersion.WithKind("NetworkPolicy"), namespace, "")
	for _, policy := range found {
		if _, composed := policy.GetLabels()[chroma.LabelChroma]; !composed {
			out = append(out, *reconcile.Convert[networkingv1.NetworkPolicy](policy.Object))
		}
	}
	return out, err
}

// Restrict says whether the policies limit who can connect to a Pod.
func (p Policies) Restrict(pod labels.Set) bool {
	return slices.ContainsFunc(p, func(policy networkingv1.NetworkPolicy) bool {
		return slices.Contains(policy.Spec.PolicyTypes, networkingv1.PolicyTypeIngress) && selects(&policy.Spec.PodSelector, pod)
	})
}
