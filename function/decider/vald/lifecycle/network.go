package lifecycle

import (
	"maps"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/network"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

const (
	// policyPrefix begins the role and the name of a NetworkPolicy, or of the Object that delivers it.
	policyPrefix = "access-"
	kindPolicy   = "NetworkPolicy"
)

func policyRole(of valdv1.Delivery) string {
	return fit(policyPrefix+strings.TrimSuffix(of.Cluster+"."+of.ProviderConfig, "."), content.LabelValueMaxLength)
}

// seesPolicies says whether the function asks for the NetworkPolicies of users. It needs them only for a policy of its own.
func (w world) seesPolicies(of wish) bool {
	return !w.Settings.Vald.DeliverObjects && of.defaults == valdv1.DefaultsSafe
}

// network decides who can connect to the Vald of a wish.
func (w world) network(of wish) (network.Decision, error) {
	in := network.Vald{Release: of.release.Name, Defaults: of.defaults, Values: of.values(), Pods: of.existing.pods}
	if !w.seesPolicies(of) {
		return network.Decide(in), nil
	}
	others, err := reconcile.DecodeAll[networkingv1.NetworkPolicy](w.Required[reconcile.AskPolicies].Objects)
	in.Others = slices.DeleteFunc(others, func(policy networkingv1.NetworkPolicy) bool {
		return policy.Labels[valdv1.LabelOperatorRelease] == w.vor.GetName()
	})
	return network.Decide(in), err
}

// policy returns the resource that closes the Vald of a wish, or nil. Its name has the delivery: two ids can lead to one cluster,
// and the Object of the old id deletes its policy.
func (w world) policy(of wish) *unstructured.Unstructured {
	isOfAnother := of.existing.resource == nil && w.Required[askName(of.role)].Object() != nil
	if !of.network.NeedsPolicy() || of.manifest == nil || isOfAnother {
		return nil
	}
	namespace := w.vor.GetNamespace()
	policy := of.network.Policy(w.remoteName(of, policyPrefix), namespace).
		WithLabels(map[string]string{valdv1.LabelManagedResource: kindPolicy, valdv1.LabelOperatorRelease: w.vor.GetName()})
	if !w.Settings.Vald.DeliverObjects {
		return &unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](policy)}
	}
	object := w.remoteObject(of, policyPrefix, policy)
	object.Namespace, object.Labels = namespace, map[string]string{valdv1.LabelManagedResource: protocol.ObjectKind}
	return &unstructured.Unstructured{Object: object.Resource()}
}

// policyResources applies the wanted policies, and deletes the others. That of an old Vald stays until this Vald is gone.
func (w world) policyResources(wishes []wish) (resources []protocol.Resource) {
	kept := map[string]bool{}
	for _, release := range w.observed {
		kept[policyRole(deliveryOf(release))] = true
	}
	for _, wish := range wishes {
		role := policyRole(wish.delivery)
		if kept[role] = wish.network.NeedsPolicy(); wish.policy != nil {
			resources = append(resources, protocol.Resource{Role: role, Policy: protocol.Apply, Manifest: wish.policy.Object, Ready: true})
		}
	}
	for _, role := range slices.Sorted(maps.Keys(w.Observed)) {
		if strings.HasPrefix(role, policyPrefix) && !kept[role] && w.Marked(role, valdv1.LabelManagedResource, w.Observed[role].GetKind()) {
			resources = append(resources, protocol.Resource{Role: role, Policy: protocol.Delete})
		}
	}
	return resources
}

// networkStatus says who can connect to the gateway now.
func (w world) networkStatus(of wish) *chroma.NetworkStatus {
	status := of.network.Status
	if status.Audience == chroma.AudienceNamespace && !exists(w.Observed[policyRole(of.delivery)]) {
		status.Audience = chroma.AudiencePending
	}
	return &status
}
