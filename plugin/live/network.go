package live

import (
	"context"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/job/network"
)

// Network says who can connect to a Chroma, or to the Vald in this cluster. It is nil until the function has decided that.
func (v *View) Network() *v1.Network {
	if v.Chroma == nil {
		return v.valdNetwork()
	}
	if v.Chroma.Status.Network == nil {
		return nil
	}
	status := *v.Chroma.Status.Network
	if len(v.userPolicies) > 0 {
		status.Audience, status.OtherPolicies = chroma.AudienceOtherPolicies, v.userPolicies
	}
	out := &v1.Network{Audience: string(status.Audience), Message: whoConnects(status, v.Namespace()), OtherPolicies: status.OtherPolicies}
	if status.Audience == chroma.AudienceUnknownClients {
		out.ManifestLine = "allowFrom: " + chroma.AllowFromEveryone
	}
	if v.Distributed() && status.Audience == chroma.AudienceExposed {
		out.Message = "everyone can connect, also to the components, because spec.distributed.profile is Chart"
	}
	return out
}

// networkStatus is that of a Chroma, or of the Vald in this cluster. It can be nil.
func (v *View) networkStatus() *chroma.NetworkStatus {
	if v.Chroma != nil {
		return v.Chroma.Status.Network
	}
	for _, one := range ValdStatus(v.Object.Object["status"]).Clusters {
		if one.Active && one.ProviderConfig == "" {
			return one.Network
		}
	}
	return nil
}

func (v *View) valdNetwork() *v1.Network {
	status := v.networkStatus()
	if status == nil {
		return nil
	}
	out := &v1.Network{Audience: string(status.Audience), Message: whoConnects(*status, v.Namespace()), OtherPolicies: status.OtherPolicies}
	if status.Audience == chroma.AudienceExposed {
		out.Message = "everyone can connect, because an ingress or the type of its Service exposes the gateway"
	}
	return out
}

// ReadPolicies of a Chroma that is open by default, for which the function reads none. If the user's own policies select its Pods,
// a new cluster changes nothing, and allowFrom would only open what they have closed. Without the permission, they stay unknown.
func (v *View) ReadPolicies(ctx context.Context, client *cluster.Client) {
	if v.Chroma == nil || v.Chroma.Status.Network == nil || v.Chroma.Status.Network.Audience != chroma.AudienceUnknownClients {
		return
	}
	entrance := workload.Labels(v.Name())
	if v.Chroma.Spec.Gateway != nil {
		entrance = workload.ComponentLabels(v.Name(), chroma.ComponentGateway)
	} else if v.Pod != nil {
		entrance = v.Pod.GetLabels()
	}
	policies, _ := network.UserPolicies(ctx, client, v.Namespace())
	for _, policy := range policies {
		if (network.Policies{policy}).Restrict(entrance) {
			v.userPolicies = append(v.userPolicies, policy.Name)
		}
	}
}

func whoConnects(status chroma.NetworkStatus, namespace string) string {
	others := "NetworkPolicy " + strings.Join(status.OtherPolicies, " or ")
	text := "status.network.audience is " + string(status.Audience) // A later function can have more values.
	switch status.Audience {
	case chroma.AudienceOtherPolicies:
		return "only clients that " + others + " admits can connect"
	case chroma.AudienceNamespace:
		text = "only Pods in namespace " + namespace + " can connect"
	case chroma.AudienceAllowFrom:
		text = "only the peers in spec.access.allowFrom can connect"
	case chroma.AudienceEveryone:
		text = "everyone can connect, as spec.access.allowFrom says"
	case chroma.AudienceTokens:
		text = "everyone can connect, but needs a token"
	case chroma.AudienceExposed:
		text = "everyone can connect, because spec.service.type exposes the server"
	case chroma.AudienceUnknownClients:
		text = "everyone can connect, as before the upgrade or the move to function-chroma"
	case chroma.AudiencePending:
		text = "everyone can connect until the NetworkPolicy exists"
	}
	if len(status.OtherPolicies) > 0 {
		text += "; " + others + " can restrict that"
	}
	return text
}

// mayBlockProxy says whether a NetworkPolicy is a likely cause if the API server's proxy gets no answer. Almost each Chroma has the default
// policy, so it counts only for a user who may not forward a port. Otherwise it would excuse each server that hangs.
func (v *View) mayBlockProxy(unforwarded error) bool {
	status := ptr.Deref(v.Chroma.Status.Network, chroma.NetworkStatus{})
	hasDefault := status.Audience == chroma.AudienceNamespace || len(status.OtherPolicies) > 0
	return len(ptr.Deref(v.Chroma.Spec.Access, chroma.Access{}).AllowFrom) > 0 || hasDefault && apierrors.IsForbidden(unforwarded)
}

// assumedPolicy stands in for the Chroma's NetworkPolicy if the user cannot read it, and the status says that it exists. Without it, the
// function would start no server. Nil: nothing has to be assumed.
func (v *View) assumedPolicy(ctx context.Context, client *cluster.Client) *unstructured.Unstructured {
	closed := []chroma.Audience{chroma.AudienceNamespace, chroma.AudienceOtherPolicies, chroma.AudienceAllowFrom}
	if v.Chroma == nil || v.Chroma.Status.Network == nil || !slices.Contains(closed, v.Chroma.Status.Network.Audience) {
		return nil
	}
	if _, err := v.fetch(ctx, client, kindPolicy(), v.Namespace(), chroma.NetworkPolicyName(v.Name())); !apierrors.IsForbidden(err) {
		return nil
	}
	components := []string{workload.ComponentServer}
	if v.Chroma.Spec.Gateway != nil {
		components = append(components, chroma.ComponentGateway)
	}
	policy := &unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](access.ClosedPolicy(v.Name(), v.Namespace(), components...))}
	policy.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(v.XR, v.XR.GroupVersionKind())})
	return policy
}

func kindPolicy() schema.GroupVersionKind {
	return networkingv1.SchemeGroupVersion.WithKind("NetworkPolicy")
}

// otherPolicies answers the function's question for all NetworkPolicies with those that it has found to matter. So a user needs
// no permission to list them. A policy that the user cannot read is taken to select all Pods.
func (v *View) otherPolicies(ctx context.Context, client *cluster.Client) ([]*unstructured.Unstructured, error) {
	var policies []*unstructured.Unstructured
	for _, name := range ptr.Deref(v.networkStatus(), chroma.NetworkStatus{}).OtherPolicies {
		found, err := v.ask(ctx, client, kindPolicy(), v.Namespace(), name, "")
		if apierrors.IsForbidden(err) {
			found, err = []*unstructured.Unstructured{untyped.New(kindPolicy(), v.Namespace(), name, nil)}, nil
		}
		if err != nil {
			return nil, err
		}
		policies = append(policies, found...)
	}
	return policies, nil
}
