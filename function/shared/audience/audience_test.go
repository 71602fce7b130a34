package audience

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func parse[T any](t *testing.T, text string) (out T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func TestIntended(t *testing.T) {
	for name, tc := range map[string]struct {
		in    Input
		peers string
		want  chroma.Audience
	}{
		"New":              {want: chroma.AudienceNamespace},
		"Existing":         {in: Input{OpenByDefault: true}, want: chroma.AudienceUnknownClients},
		"Exposed":          {in: Input{Exposed: true, OpenByDefault: true}, want: chroma.AudienceExposed},
		"Tokens":           {in: Input{Tokens: true, Exposed: true, OpenByDefault: true}, want: chroma.AudienceTokens},
		"PeersComeFirst":   {Input{Tokens: true, Exposed: true, OpenByDefault: true}, chroma.AllowFromNamespace, chroma.AudienceAllowFrom},
		"EmptyList":        {peers: `[]`, want: chroma.AudienceNamespace},
		"Everyone":         {peers: chroma.AllowFromEveryone, want: chroma.AudienceEveryone},
		"EveryoneWithIPv6": {peers: `[{ipBlock: {cidr: "::/0"}}, {namespaceSelector: {}, podSelector: {}}]`, want: chroma.AudienceEveryone},
		"OnlyPods":         {peers: `[{namespaceSelector: {}}]`, want: chroma.AudienceAllowFrom},
		"OnlyAddresses":    {peers: `[{podSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0}}]`, want: chroma.AudienceAllowFrom},
		"SomePods":         {peers: `[{namespaceSelector: {}, podSelector: {matchLabels: {a: b}}}, {ipBlock: {cidr: 0.0.0.0/0}}]`, want: chroma.AudienceAllowFrom},
		"SomeAddresses":    {peers: `[{namespaceSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}]`, want: chroma.AudienceAllowFrom},
	} {
		t.Run(name, func(t *testing.T) {
			tc.in.AllowFrom = parse[[]networkingv1.NetworkPolicyPeer](t, tc.peers)
			if got := Intended(tc.in); got != tc.want {
				t.Errorf("want %s, got %s", tc.want, got)
			}
		})
	}
}

func TestSelecting(t *testing.T) {
	policies := parse[[]networkingv1.NetworkPolicy](t, `
- {metadata: {name: without-types}, spec: {podSelector: {}}}
- {metadata: {name: egress}, spec: {podSelector: {}, policyTypes: [Egress]}}
- {metadata: {name: both}, spec: {podSelector: {matchLabels: {app: a}}, policyTypes: [Egress, Ingress]}}
- {metadata: {name: other-pod}, spec: {podSelector: {matchLabels: {app: b}}, policyTypes: [Ingress]}}
- {metadata: {name: expression}, spec: {podSelector: {matchExpressions: [{key: open, operator: DoesNotExist}]}, policyTypes: [Ingress]}}`)
	if diff := cmp.Diff([]string{"both", "expression", "without-types"}, Selecting(policies, labels.Set{"app": "a"})); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestOpenByDefault(t *testing.T) {
	old, marked := &unstructured.Unstructured{}, &unstructured.Unstructured{}
	marked.SetAnnotations(map[string]string{chroma.AnnotationClosedByDefault: chroma.AnnotationTrue})
	for name, tc := range map[string]struct {
		traces Traces
		want   bool
	}{
		"New":                     {Traces{}, false},
		"Adopted":                 {Traces{Witness: old}, true},
		"EarlierStatusWithoutPVC": {Traces{Existed: true}, true},
		"StatusLost":              {Traces{Witness: marked}, false},
		"DefinitionLacksField":    {Traces{Witness: marked, Existed: true}, false},
		"ClosedGetsOldPVC":        {Traces{Stored: &chroma.NetworkStatus{}, Witness: old, Existed: true}, false},
		"OpenGetsMarkedPVC":       {Traces{Stored: &chroma.NetworkStatus{OpenByDefault: true}, Witness: marked}, true},
	} {
		if got := OpenByDefault(tc.traces); got != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, got)
		}
	}
}
