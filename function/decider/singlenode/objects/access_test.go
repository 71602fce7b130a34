package objects

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
)

func TestWithAccess(t *testing.T) {
	spec := chroma.Access{TokensSecret: chroma.SecretReference{Name: "tokens"}, TLSSecret: &chroma.SecretReference{Name: "tls"}}
	of := testChroma(func(s *chroma.ChromaSpec) { s.Access = &spec })
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(
		WithAccess(WithAgent(Pod(of, testImage, chroma.ProductChroma, testSecurity()), settings.Agent{Image: agentImage}, arguments.Prepare{}), spec))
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
			want: []string{
				"watch", "--folder=/data", "--server=http://127.0.0.1:8002", "--tokens=/tokens", "--certificate=/certificate", "--limited-tokens=/limited-tokens",
			},
		},
		"Mounts": {reason: "The server needs no tokens.", got: []int{len(server.VolumeMounts), len(watch.VolumeMounts)}, want: []int{3, 5}},
		"Secrets": {
			reason: "The Pod starts without limited tokens, but not without the other Secrets.", want: []*bool{nil, new(true), nil},
			got: []*bool{pod.Spec.Volumes[3].Secret.Optional, pod.Spec.Volumes[4].Secret.Optional, pod.Spec.Volumes[5].Secret.Optional},
		},
		"Read": {
			reason: "The gateway mounts the same Secrets.", got: access.Of(pod),
			want: &chroma.Access{TokensSecret: spec.TokensSecret, TLSSecret: spec.TLSSecret, LimitedTokensSecret: &chroma.SecretReference{Name: "demo-limited-tokens"}},
		},
		"Probes": {
			reason: "The probes go through the agent.", want: []corev1.URIScheme{"HTTPS", "HTTPS"},
			got: []corev1.URIScheme{server.StartupProbe.HTTPGet.Scheme, server.ReadinessProbe.HTTPGet.Scheme},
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
