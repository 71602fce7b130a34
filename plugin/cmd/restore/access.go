package restore

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/plugin/job/network"
)

// ownClient is the one client of a new Chroma with tokens of its own.
const ownClient = "app"

// An accessPlan protects a new Chroma at least as well as its original.
type accessPlan struct {
	// access is nil if the default is right.
	access *chroma.Access
	// whyOwnTokens is empty if the new Chroma gets the access of the original.
	whyOwnTokens string
}

// planAccess of a new Chroma. The original is nil if it is gone, or cannot be read.
func (o *options) planAccess(ctx context.Context, object, original *unstructured.Unstructured) accessPlan {
	if original == nil {
		return withOwnTokens(nil, "the access of the original is unknown")
	}
	from := reconcile.Convert[chroma.Chroma](original.Object)
	access := from.EffectiveAccess()
	if from.Namespace != object.GetNamespace() {
		return withOwnTokens(access, "the original is in another namespace")
	}
	if access != nil && len(access.AllowFrom) > 0 { // Other policies can only add to these peers.
		return inherited(access, from.Name)
	}
	switch policies, err := network.UserPolicies(ctx, o.Cluster, from.Namespace); {
	case err != nil:
		return withOwnTokens(access, fmt.Sprintf("the NetworkPolicies of the original are unknown (%v)", err))
	case restrictOnly(policies, from, object.GetName()):
		return withOwnTokens(access, "a NetworkPolicy protects only the original")
	}
	return inherited(access, from.Name)
}

// inherited keeps the Secrets with the user's tokens. Entries of clients get new tokens, because the function issues them for each Chroma.
func inherited(access *chroma.Access, original string) accessPlan {
	access = access.DeepCopy()
	if access.RequiresTokens() {
		// The default name of this Secret has the name of the Chroma, so the copy would look for another one.
		if secret := access.LimitedTokensSecretName(original); secret != "" {
			access.LimitedTokensSecret = &chroma.SecretReference{Name: secret}
		}
	}
	return accessPlan{access: access}
}

// withOwnTokens accepts no token of the original, but keeps its other protections. Its access can be nil.
func withOwnTokens(original *chroma.Access, why string) accessPlan {
	kept := ptr.Deref(original, chroma.Access{})
	return accessPlan{
		access:       &chroma.Access{Clients: []chroma.Client{{Name: ownClient}}, TLSSecret: kept.TLSSecret, AllowFrom: kept.AllowFrom},
		whyOwnTokens: why,
	}
}

// restrictOnly says whether policies close a way to the data of the original, which they would leave open for the new Chroma.
func restrictOnly(policies network.Policies, original *chroma.Chroma, name string) bool {
	restored := &chroma.Chroma{Name: name}
	if original.Spec.Mode != chroma.ModeDistributed {
		restored.Spec = original.Spec
	}
	before := podsOf(original)
	for component, pod := range podsOf(restored) {
		if policies.Restrict(before[component]) && !policies.Restrict(pod) {
			return true
		}
	}
	return false
}

// podsOf a Chroma has the labels of the Pods that clients can connect to, by their component.
func podsOf(of *chroma.Chroma) map[string]labels.Set {
	with := func(user *chroma.PodMetadata, component string) labels.Set {
		own := *reconcile.Convert[labels.Set](ptr.Deref(user, chroma.PodMetadata{}).Labels)
		return labels.Merge(own, workload.ComponentLabels(of.Name, component))
	}
	pods := map[string]labels.Set{workload.ComponentServer: with(of.Spec.PodMetadata, workload.ComponentServer)}
	if of.Spec.Mode == chroma.ModeDistributed {
		pods[workload.ComponentServer][chart.LabelApp] = chart.FrontendWorkload
	}
	if gateway := of.Spec.Gateway; gateway != nil {
		pods[chroma.ComponentGateway] = with(gateway.PodMetadata, chroma.ComponentGateway)
	}
	return pods
}

// notes say what the clients of the new Chroma need. The original can be nil.
func (p accessPlan) notes(object, original *unstructured.Unstructured) (notes []string) {
	if p.access == nil {
		return nil
	}
	name, namespace := object.GetName(), object.GetNamespace()
	if len(p.access.Clients) > 0 {
		why, client := p.whyOwnTokens, p.access.Clients[0].Name
		if why == "" {
			why = "the tokens of spec.access.clients belong to one Chroma"
		}
		notes = append(notes, fmt.Sprintf("the new Chroma gets tokens of its own, because %s. To print that of the client %s:\n"+
			"  kubectl get secret %s -n %s -o jsonpath={.data.CHROMA_TOKEN} | base64 -d", why, client, chroma.ClientSecretName(name, client), namespace))
	}
	switch host := chroma.ServiceName(name) + "." + namespace + ".svc"; {
	case p.access.TLSSecret == nil:
	case original.GetNamespace() == namespace:
		notes = append(notes, fmt.Sprintf("clients check the name of the server. Add %s to the certificate in Secret %s", host, p.access.TLSSecret.Name))
	default:
		notes = append(notes, fmt.Sprintf("the original uses TLS, so the new Chroma waits for a certificate for %s. To create its Secret:\n"+
			"  kubectl create secret tls %s -n %s --cert tls.crt --key tls.key", host, p.access.TLSSecret.Name, namespace))
	}
	return notes
}
