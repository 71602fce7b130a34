// Package network closes a new Vald to all Pods outside its namespace.
//
// The policies of Vald's chart cannot do that. They also limit where Vald connects to, and an open gateway would open the agents too.
package network

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/audience"
)

// A Vald is what decides who can connect to it.
type Vald struct {
	// Release is the name of the ValdRelease.
	Release  string
	Defaults valdv1.DefaultSet
	Values   values.Values
	// Pods and Others, the NetworkPolicies of users, are unknown in another cluster.
	Pods   []corev1.Pod
	Others []networkingv1.NetworkPolicy
}

// A Decision says which components only their namespace can reach.
type Decision struct {
	release string
	// closed are the names of their workloads.
	closed []string
	// Status is true once the policy exists.
	Status chroma.NetworkStatus
}

// A server is a component of the chart that has a Service.
type server struct {
	path, name, component string
	enabled               bool
}

const gatewayPath = "gateway.lb"

func servers() []server {
	return []server{
		{"agent", "vald-agent", "agent", true},
		{"discoverer", "vald-discoverer", "discoverer", true},
		{gatewayPath, "vald-lb-gateway", "gateway-lb", true},
		{"gateway.filter", "vald-filter-gateway", "gateway-filter", false},
		{"gateway.mirror", "vald-mirror-gateway", "gateway-mirror", false},
		{"manager.index", "vald-manager-index", "manager-index", true},
	}
}

// Decide leaves out each component that a user has exposed. It also leaves out those that another policy selects, because policies add up.
func Decide(of Vald) Decision {
	out := Decision{release: of.Release, Status: chroma.NetworkStatus{OpenByDefault: of.Defaults != valdv1.DefaultsSafe}}
	for _, one := range servers() {
		if !of.Values.Flag(one.path+".enabled", one.enabled) {
			continue
		}
		one.name = of.Values.Text(one.path+".name", one.name)
		others := of.policiesOn(one)
		admitted := of.audienceOf(one, others)
		if admitted == chroma.AudienceNamespace {
			out.closed = append(out.closed, one.name)
		}
		if one.path == gatewayPath || out.Status.Audience == "" {
			out.Status.Audience = admitted
		}
		out.Status.OtherPolicies = append(out.Status.OtherPolicies, others...)
	}
	slices.Sort(out.Status.OtherPolicies)
	out.Status.OtherPolicies = slices.Compact(out.Status.OtherPolicies)
	return out
}

func (v Vald) audienceOf(one server, others []string) chroma.Audience {
	switch {
	case len(others) > 0:
		return chroma.AudienceOtherPolicies
	case v.Defaults != valdv1.DefaultsSafe:
		return chroma.AudienceUnknownClients
	case v.Values.Text(one.path+".serviceType", "ClusterIP") != "ClusterIP", v.Values.Flag(one.path+".ingress.enabled", false):
		return chroma.AudienceExposed
	}
	return chroma.AudienceNamespace
}

// policiesOn names the other policies that select a component. Those of the chart count before they exist.
func (v Vald) policiesOn(one server) []string {
	if v.Values.HasPolicies() {
		return []string{one.name + "-allow"}
	}
	pod := labels.Set{
		values.LabelName: values.ChartName, values.LabelInstance: v.Release, values.LabelApp: one.name, "app.kubernetes.io/component": one.component,
	}
	// A webhook can have added labels.
	if i := slices.IndexFunc(v.Pods, func(running corev1.Pod) bool { return running.Labels[values.LabelApp] == one.name }); i >= 0 {
		pod = labels.Merge(pod, v.Pods[i].Labels)
	}
	return audience.Selecting(v.Others, pod)
}

// NeedsPolicy says whether any component is closed.
func (d Decision) NeedsPolicy() bool { return len(d.closed) > 0 }

// Policy returns the NetworkPolicy that closes the components.
func (d Decision) Policy(name, namespace string) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	pods := applymetav1.LabelSelector().
		WithMatchLabels(map[string]string{values.LabelName: values.ChartName, values.LabelInstance: d.release}).
		WithMatchExpressions(applymetav1.LabelSelectorRequirement().
			WithKey(values.LabelApp).WithOperator(metav1.LabelSelectorOpIn).WithValues(d.closed...))
	neighbours := applynetworkingv1.NetworkPolicyPeer().WithPodSelector(applymetav1.LabelSelector())
	return applynetworkingv1.NetworkPolicy(name, namespace).WithSpec(applynetworkingv1.NetworkPolicySpec().
		WithPodSelector(pods).WithPolicyTypes(networkingv1.PolicyTypeIngress).
		WithIngress(applynetworkingv1.NetworkPolicyIngressRule().WithFrom(neighbours)))
}
