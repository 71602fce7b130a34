package cluster

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// These platforms cannot run in a test, so the tests have their rules.

func TestFunctionReachesDNS(t *testing.T) {
	policy := &networkingv1.NetworkPolicy{}
	convert(t, manifests(t)["NetworkPolicy function-chroma"], policy)
	allows := func(protocol corev1.Protocol, to netip.AddrPort) bool {
		contains := func(network string) bool { return netip.MustParsePrefix(network).Contains(to.Addr()) }
		return slices.ContainsFunc(policy.Spec.Egress, func(rule networkingv1.NetworkPolicyEgressRule) bool {
			return slices.ContainsFunc(rule.Ports, func(port networkingv1.NetworkPolicyPort) bool {
				return *port.Protocol == protocol && (port.Port == nil || port.Port.IntValue() == int(to.Port()))
			}) && (len(rule.To) == 0 || slices.ContainsFunc(rule.To, func(peer networkingv1.NetworkPolicyPeer) bool {
				return peer.IPBlock != nil && contains(peer.IPBlock.CIDR) && !slices.ContainsFunc(peer.IPBlock.Except, contains)
			}))
		})
	}
	for name, tc := range map[string]struct {
		to   string
		want bool
	}{
		"CoreDNS":       {"10.244.0.2:53", true},
		"OpenShift":     {"10.128.0.2:5353", true},
		"CloudDNS":      {"169.254.169.254:53", true},
		"NodeLocal":     {"169.254.20.10:53", true},
		"IPv6":          {"[fd00:10:96::a]:53", true},
		"CloudMetadata": {"169.254.169.254:80", false},
	} {
		for _, protocol := range []corev1.Protocol{corev1.ProtocolUDP, corev1.ProtocolTCP} {
			if got := allows(protocol, netip.MustParseAddrPort(tc.to)); got != tc.want {
				t.Errorf("%s, %s to %s: want allowed %t, got %t", name, protocol, tc.to, tc.want, got)
			}
		}
	}
}

// TestFunctionReachesPods has the rule of Cilium that an ipBlock matches no Pod.
func TestFunctionReachesPods(t *testing.T) {
	policy := &networkingv1.NetworkPolicy{}
	convert(t, manifests(t)["NetworkPolicy function-chroma"], policy)
	want := networkingv1.NetworkPolicyEgressRule{
		To:    []networkingv1.NetworkPolicyPeer{{NamespaceSelector: &metav1.LabelSelector{}}},
		Ports: []networkingv1.NetworkPolicyPort{{Protocol: new(corev1.ProtocolTCP)}},
	}
	got := policy.Spec.Egress[len(policy.Spec.Egress)-1]
	got.To = slices.DeleteFunc(got.To, func(peer networkingv1.NetworkPolicyPeer) bool { return peer.IPBlock != nil })
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// TestPackagesHaveNoUser has two rules: Crossplane sets the user 2000 in each security context that is missing, and OpenShift
// refuses every user that it has not assigned.
func TestPackagesHaveNoUser(t *testing.T) {
	var checked []string
	for _, object := range objectsOf(t, Parameters{OpenShiftProvider: true}) {
		content, is, _ := unstructured.NestedMap(object.Object, "spec", "deploymentTemplate", "spec", "template", "spec")
		if !is {
			continue
		}
		checked = append(checked, object.GetName())
		pod := &corev1.PodSpec{}
		convert(t, content, pod)
		want := []any{
			&corev1.PodSecurityContext{RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}},
			&corev1.SecurityContext{AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
		}
		if diff := cmp.Diff(want, []any{pod.SecurityContext, pod.Containers[0].SecurityContext}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", object.GetName(), diff)
		}
	}
	if diff := cmp.Diff([]string{"function-chroma", "function-chroma-provider"}, checked); diff != "" {
		t.Errorf("runtime settings: -want, +got:\n%s", diff)
	}
}

func waveOf(object *unstructured.Unstructured) int {
	wave, _ := strconv.Atoi(object.GetAnnotations()["argocd.argoproj.io/sync-wave"])
	return wave
}

// TestFirstSyncOfArgoCD has the rule that a dry run of all objects comes first. It fails for a kind that a package defines.
func TestFirstSyncOfArgoCD(t *testing.T) {
	objects := objectsOf(t, Parameters{Version: "v1.2.3", OpenShiftProvider: true})
	packages := objects[slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == "Configuration" })]
	for _, object := range objects {
		group := object.GroupVersionKind().Group
		known := slices.Contains([]string{"", "policy", "pkg.crossplane.io", "apiextensions.crossplane.io"}, group) || strings.HasSuffix(group, ".k8s.io")
		skipped := strings.Contains(object.GetAnnotations()["argocd.argoproj.io/sync-options"], "SkipDryRunOnMissingResource=true")
		if !known && !(skipped && waveOf(object) > waveOf(packages)) {
			t.Errorf("%s %s needs SkipDryRunOnMissingResource, and a wave after the packages", object.GetKind(), object.GetName())
		}
	}
}

func TestConfigurationSurvivesPruning(t *testing.T) {
	objects := objectsOf(t, Parameters{Version: "v1.2.3", Claims: true})
	configuration := objects[slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == "Configuration" })]
	want := map[string]string{"argocd.argoproj.io/sync-options": "Prune=false,Delete=false", "kustomize.toolkit.fluxcd.io/prune": "disabled"}
	if diff := cmp.Diff(want, configuration.GetAnnotations()); diff != "" {
		t.Errorf("annotations: -want, +got:\n%s", diff)
	}
}

// TestEarlierObjectsSurvivePruning compares what only earlier releases installed with the policy that refuses its deletion.
func TestEarlierObjectsSurvivePruning(t *testing.T) {
	current := manifests(t)
	var earlier, guarded []string
	for _, object := range objectsOf(t, Parameters{KeepDefault: true}) {
		if current[object.GetKind()+" "+object.GetName()] == nil {
			resource, _ := meta.UnsafeGuessKindToResource(object.GroupVersionKind())
			earlier = append(earlier, resource.Resource+" "+object.GetName())
		}
	}
	policy := &admissionregistrationv1.ValidatingAdmissionPolicy{}
	convert(t, current["ValidatingAdmissionPolicy chroma-keep-default"], policy)
	for _, rule := range policy.Spec.MatchConstraints.ResourceRules {
		for _, resource := range rule.Resources {
			guarded = append(guarded, resource+" "+rule.ResourceNames[0])
		}
	}
	want := []string{
		"clusterproviderconfigs default", "clusterrolebindings function-chroma:provider-kubernetes", "clusterroles function-chroma:provider-kubernetes",
		"deploymentruntimeconfigs provider-kubernetes", "imageconfigs provider-kubernetes",
	}
	for name, got := range map[string][]string{"KeepDefault": earlier, "the policy": guarded} {
		if diff := cmp.Diff(want, slices.Sorted(slices.Values(got))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
	for _, kind := range []string{"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"} {
		if waveOf(&unstructured.Unstructured{Object: current[kind+" chroma-keep-default"]}) >= 0 {
			t.Errorf("Argo CD would prune before it applies the %s", kind)
		}
	}
}
