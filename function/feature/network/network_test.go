package network

import (
	"cmp"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/audience"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
)

func parse[T any](t *testing.T, text string) (out T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

// observe a Chroma demo beside other policies. Its own policy can be nil.
func observe(t *testing.T, n Network, own *networkingv1.NetworkPolicy, others ...networkingv1.NetworkPolicy) Network {
	t.Helper()
	asObject := func(policy networkingv1.NetworkPolicy) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](policy)}
	}
	state, all := protocol.State{}, reconcile.Found{Answered: true}
	state.Owner.Marks = func(object metav1.Object) bool { return object.GetLabels()[chroma.LabelChroma] == "demo" }
	for _, policy := range others {
		all.Objects = append(all.Objects, asObject(policy))
	}
	if own != nil {
		state.Observed = map[string]*unstructured.Unstructured{chroma.RoleNetworkPolicy: asObject(*own)}
		all.Objects = append(all.Objects, asObject(*own))
	}
	state.Names = map[string]reconcile.Found{reconcile.AskPolicies: all}
	n.Name, n.Namespace, n.Server = "demo", "default", workload.Labels("demo")
	n, err := n.Observe(state)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func policyOf(n Network) *networkingv1.NetworkPolicy {
	if resource := n.Resource(); resource.Policy == protocol.Apply {
		return reconcile.Convert[networkingv1.NetworkPolicy](resource.Manifest)
	}
	return nil
}

// A caller is a Pod, or without labels a client outside the cluster.
type caller struct {
	name      string
	labels    labels.Set
	neighbour bool
}

func callers() []caller {
	ofBackup := workload.ComponentLabels("demo", chroma.ComponentBackup)
	return []caller{
		{"api", labels.Set{"app": "api"}, true},
		{"backup", ofBackup, true},
		{"gateway", gateway.Labels("demo"), true},
		{"other-backup", workload.ComponentLabels("other", chroma.ComponentBackup), true},
		{"foreign", ofBackup, false},
		{"outside", nil, false},
	}
}

// reach returns the names of the callers that policies let connect to a port of a Pod.
func reach(policies []networkingv1.NetworkPolicy, pod labels.Set, port int32) (names []string) {
	selects := func(selector *metav1.LabelSelector, set labels.Set) bool {
		parsed, _ := metav1.LabelSelectorAsSelector(cmp.Or(selector, &metav1.LabelSelector{}))
		return parsed.Matches(set)
	}
	var rules []networkingv1.NetworkPolicyIngressRule
	isolated := false
	for _, policy := range policies {
		if slices.Contains(policy.Spec.PolicyTypes, networkingv1.PolicyTypeIngress) && selects(&policy.Spec.PodSelector, pod) {
			isolated, rules = true, append(rules, policy.Spec.Ingress...)
		}
	}
	hasPort := func(p networkingv1.NetworkPolicyPort) bool {
		return p.Port.IntVal <= port && port <= ptr.Deref(p.EndPort, p.Port.IntVal)
	}
	for _, from := range callers() {
		isPeer := func(peer networkingv1.NetworkPolicyPeer) bool {
			return peer.IPBlock == nil && from.labels != nil && (from.neighbour || peer.NamespaceSelector != nil) && selects(peer.PodSelector, from.labels)
		}
		if !isolated || slices.ContainsFunc(rules, func(rule networkingv1.NetworkPolicyIngressRule) bool {
			return (len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, hasPort)) && (len(rule.From) == 0 || slices.ContainsFunc(rule.From, isPeer))
		}) {
			names = append(names, from.name)
		}
	}
	return names
}

func with(own *networkingv1.NetworkPolicy, others ...networkingv1.NetworkPolicy) []networkingv1.NetworkPolicy {
	if own == nil {
		return others
	}
	return append(slices.Clone(others), *own)
}

func foreignPolicies(t *testing.T) map[string]networkingv1.NetworkPolicy {
	t.Helper()
	const onlyAPI = `policyTypes: [Ingress], ingress: [{from: [{podSelector: {matchLabels: {app: api}}}]}]`
	policies := parse[map[string]networkingv1.NetworkPolicy](t, `
deny: {spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}
egress: {spec: {podSelector: {}, policyTypes: [Egress]}}
server: {spec: {podSelector: {matchLabels: {app.kubernetes.io/component: server}}, `+onlyAPI+`}}
gateway: {spec: {podSelector: {matchLabels: {app.kubernetes.io/component: gateway}}, `+onlyAPI+`}}
mesh: {spec: {podSelector: {matchLabels: {mesh: injected}}, `+onlyAPI+`}}
demo-access: {spec: {podSelector: {}, `+onlyAPI+`}}`)
	for name, policy := range policies {
		policy.Name = name
		policies[name] = policy
	}
	return policies
}

func TestWhoConnects(t *testing.T) {
	type outcome struct {
		Audience                          chroma.Audience
		Server, Metrics, Backups, Gateway []string
	}
	all, neighbours := reach(nil, nil, 0), []string{"api", "backup", "gateway", "other-backup"}
	api, backup := []string{"api"}, []string{"backup"}
	peers := func(text string) audience.Input {
		return audience.Input{AllowFrom: parse[[]networkingv1.NetworkPolicyPeer](t, text)}
	}
	onlyAPI, tokens, door := peers(`[{podSelector: {matchLabels: {app: api}}}]`), audience.Input{Tokens: true}, gateway.Labels("demo")
	for name, tc := range map[string]struct {
		network Network
		other   string
		want    outcome
	}{
		"New":             {want: outcome{chroma.AudienceNamespace, neighbours, all, backup, all}},
		"NewWithGateway":  {Network{Gateway: door}, "", outcome{chroma.AudienceNamespace, neighbours, all, backup, neighbours}},
		"OnlyEgress":      {Network{}, "egress", outcome{chroma.AudienceNamespace, neighbours, all, backup, all}},
		"DefaultDeny":     {Network{Gateway: door}, "deny", outcome{Audience: chroma.AudienceOtherPolicies}},
		"OtherOnServer":   {Network{Gateway: door}, "server", outcome{chroma.AudienceNamespace, api, api, api, neighbours}},
		"OtherOnGateway":  {Network{Gateway: door}, "gateway", outcome{chroma.AudienceOtherPolicies, neighbours, all, backup, api}},
		"OtherHasOurName": {Network{}, "demo-access", outcome{chroma.AudienceOtherPolicies, api, api, api, api}},
		"Existing":        {Network{OpenByDefault: true}, "", outcome{chroma.AudienceUnknownClients, all, all, all, all}},
		"Exposed":         {Network{Exposed: true}, "", outcome{chroma.AudienceExposed, all, all, all, all}},
		"Tokens":          {Network{Input: tokens}, "", outcome{chroma.AudienceTokens, all, all, all, all}},
		"TokensAndBackup": {Network{Input: tokens, Backups: OwnPort, Gateway: door}, "", outcome{chroma.AudienceTokens, all, all, backup, all}},
		"ExistingWithTokens": {
			Network{Tokens: true, OpenByDefault: true, Backups: OwnPort}, "", outcome{chroma.AudienceTokens, all, all, all, all},
		},
		"AllowFromAddsUp": {
			Network{Input: onlyAPI, Gateway: door}, "deny", outcome{chroma.AudienceAllowFrom, []string{"api", "gateway"}, all, backup, []string{"api", "gateway"}},
		},
		"BackupAsClient": {Network{Input: onlyAPI, Backups: AsClients}, "", outcome{chroma.AudienceAllowFrom, []string{"api", "backup"}, all, backup, all}},
		"Everyone":       {Network{Input: peers(chroma.AllowFromEveryone), Gateway: door}, "deny", outcome{chroma.AudienceEveryone, all, all, backup, all}},
	} {
		t.Run(name, func(t *testing.T) {
			var others []networkingv1.NetworkPolicy
			if tc.other != "" {
				others = append(others, foreignPolicies(t)[tc.other])
			}
			own := policyOf(observe(t, tc.network, nil, others...))
			settled, policies, server := observe(t, tc.network, own, others...), with(own, others...), workload.Labels("demo")
			got := outcome{
				settled.Status().Audience, reach(policies, server, 8000), reach(policies, server, 8001), reach(policies, server, 8003), reach(policies, door, 8000),
			}
			if diff := gocmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if diff := gocmp.Diff(own, policyOf(settled)); diff != "" {
				t.Errorf("the policy changes when it is observed: -first, +second:\n%s", diff)
			}
		})
	}
}

// TestDefaultNeverWidens tries all combinations. When the other policies are deleted, the last policy must also keep strangers out.
func TestDefaultNeverWidens(t *testing.T) {
	foreign, names := foreignPolicies(t), []string{"deny", "egress", "server", "gateway", "mesh"}
	server, door := labels.Merge(workload.Labels("demo"), labels.Set{"mesh": "injected"}), gateway.Labels("demo")
	for bits := range 1 << (len(names) + 2) {
		var others []networkingv1.NetworkPolicy
		for i, name := range names {
			if bits>>(i+2)&1 == 1 {
				others = append(others, foreign[name])
			}
		}
		n, pods := Network{Running: server, Backups: OwnPort, Tokens: bits&1 == 1}, []labels.Set{server}
		if bits&2 != 0 {
			n.Gateway, pods = door, append(pods, door)
		}
		own := policyOf(observe(t, n, nil, others...))
		for _, pod := range pods {
			for _, port := range []int32{8000, 8001, 8003, 8004, 15008} {
				before := reach(others, pod, port)
				if added := slices.DeleteFunc(reach(with(own, others...), pod, port), func(name string) bool { return slices.Contains(before, name) }); len(added) > 0 {
					t.Errorf("case %07b: the default opens port %d of the %s to %v", bits, port, pod[workload.LabelComponent], added)
				}
			}
			if !n.Tokens && n.Gateway == nil && slices.Contains(reach(with(own), pod, 8000), "foreign") {
				t.Errorf("case %07b: the server is open when the other policies are deleted", bits)
			}
		}
	}
}

func TestPolicyStaysBetweenPods(t *testing.T) {
	mesh := foreignPolicies(t)["mesh"]
	running := observe(t, Network{Running: labels.Set{"mesh": "injected"}}, nil, mesh)
	between := observe(t, Network{Remembered: running.Status()}, policyOf(running), mesh)
	if diff := gocmp.Diff(policyOf(running), policyOf(between)); diff != "" || between.Status().Audience != chroma.AudienceOtherPolicies {
		t.Errorf("audience %s, -with the Pod, +without:\n%s", between.Status().Audience, diff)
	}
}

func TestPendingUntilPolicyRestricts(t *testing.T) {
	open := policyOf(observe(t, Network{Tokens: true, Backups: OwnPort}, nil))
	closed := policyOf(observe(t, Network{}, nil))
	named := Network{OpenByDefault: true, AllowFrom: parse[[]networkingv1.NetworkPolicyPeer](t, chroma.AllowFromNamespace)}
	for name, tc := range map[string]struct {
		network Network
		own     *networkingv1.NetworkPolicy
		want    chroma.NetworkStatus
	}{
		"NoPolicy":         {want: chroma.NetworkStatus{Audience: chroma.AudiencePending}},
		"PolicyForTokens":  {own: open, want: chroma.NetworkStatus{Audience: chroma.AudiencePending}},
		"Written":          {own: closed, want: chroma.NetworkStatus{Audience: chroma.AudienceNamespace}},
		"AllowFromRefused": {network: named, want: chroma.NetworkStatus{Audience: chroma.AudiencePending, OpenByDefault: true}},
		"ClientsNamed":     {named, closed, chroma.NetworkStatus{Audience: chroma.AudienceAllowFrom}},
	} {
		if diff := gocmp.Diff(tc.want, *observe(t, tc.network, tc.own).Status()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
