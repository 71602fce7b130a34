package objects

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
)

func TestWithAccess(t *testing.T) {
	access := chroma.Access{TokensSecret: chroma.SecretReference{Name: "tokens"}, TLSSecret: &chroma.SecretReference{Name: "tls"}}
	of := testChroma(func(s *chroma.ChromaSpec) { s.Access = &access })
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(
		WithAccess(WithAgent(Pod(of, testImage, chroma.ProductChroma, testSecurity()), settings.Agent{Image: agentImage}, arguments.Prepare{}), access))
	if err != nil {
		t.Fatal(err)
	}
	pod := &corev1.Pod{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(content, pod, true); err != nil {
		t.Fatal(err)
	}
	server, watch := pod.Spec.Containers[0], pod.Spec.Containers[1]
	cases := map[string]struct {
		reason    string
		got, want any
	}{
		"Server": {reason: "Only the agent in the Pod can reach the server.", got: server.Env, want: []corev1.EnvVar{
			{Name: "CHROMA_LISTEN_ADDRESS", Value: "127.0.0.1"}, {Name: "CHROMA_PORT", Value: "8002"},
		}},
		"Agent": {
			reason: "The agent listens on the usual port.", got: watch.Args,
			want: []string{"watch", "--folder=/data", "--server=http://127.0.0.1:8002", "--tokens=/tokens", "--certificate=/certificate", "--limited-tokens=/limited-tokens"},
		},
		"Mounts": {reason: "The server needs no tokens.", got: []int{len(server.VolumeMounts), len(watch.VolumeMounts)}, want: []int{3, 5}},
		"Secrets": {
			reason: "The Pod starts without limited tokens, but not without the other Secrets.", want: []*bool{nil, new(true), nil},
			got: []*bool{pod.Spec.Volumes[3].Secret.Optional, pod.Spec.Volumes[4].Secret.Optional, pod.Spec.Volumes[5].Secret.Optional},
		},
		"Read": {
			reason: "The gateway mounts the same Secrets.", got: AccessOf(pod),
			want: &chroma.Access{TokensSecret: access.TokensSecret, TLSSecret: access.TLSSecret, LimitedTokensSecret: &chroma.SecretReference{Name: "demo-limited-tokens"}},
		},
		"Probes": {
			reason: "The probes go through the agent.", want: []corev1.URIScheme{"HTTPS", "HTTPS", "HTTPS"},
			got: []corev1.URIScheme{server.StartupProbe.HTTPGet.Scheme, server.ReadinessProbe.HTTPGet.Scheme, server.LivenessProbe.HTTPGet.Scheme},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.got); diff != "" {
				t.Errorf("\n%s\nWithAccess(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestNetworkPolicy(t *testing.T) {
	peers := []networkingv1.NetworkPolicyPeer{
		{PodSelector: &metav1.LabelSelector{}}, // All Pods of the namespace.
		{
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"team": "search"}},
			PodSelector:       &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "app", Operator: "In", Values: []string{"api"}}}},
		},
		{IPBlock: &networkingv1.IPBlock{CIDR: "10.0.0.0/8", Except: []string{"10.1.0.0/16"}}},
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(NetworkPolicy("demo", "vectors", peers))
	if err != nil {
		t.Fatal(err)
	}
	got := &networkingv1.NetworkPolicy{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(content, got, true); err != nil {
		t.Fatal(err)
	}
	ports := func(numbers ...int) (out []networkingv1.NetworkPolicyPort) {
		for _, number := range numbers {
			out = append(out, networkingv1.NetworkPolicyPort{Protocol: new(corev1.ProtocolTCP), Port: new(intstr.FromInt(number))})
		}
		return out
	}
	want := networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: Selector("demo")},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
		Ingress:     []networkingv1.NetworkPolicyIngressRule{{Ports: ports(Port), From: peers}, {Ports: ports(agentPort, 8003)}},
	}
	if diff := cmp.Diff(want, got.Spec); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
