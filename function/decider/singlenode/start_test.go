package singlenode

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// A container that restarts reads the ConfigMap again, so its content must not change while the Pod runs.
func TestConfigMapStaysWhileItsPodStays(t *testing.T) {
	noted := &corev1.Pod{Annotations: map[string]string{chroma.AnnotationConfig: "started"}}
	cases := map[string]struct {
		reason  string
		pod     *corev1.Pod
		missing bool
		update  bool
		want    string
	}{
		"Noted":      {reason: "The function restores the content from the Pod's annotation.", pod: noted, want: "started"},
		"NotNoted":   {reason: "A Pod of an older function lacks the annotation, so the ConfigMap is unchanged.", pod: &corev1.Pod{}},
		"Deleted":    {reason: "Without its ConfigMap the container could not restart.", pod: &corev1.Pod{}, missing: true, want: "spec"},
		"PodStopped": {reason: "The next Pod gets what the spec asks for.", pod: noted, update: true, want: "spec"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			in := protocol.Input{Observed: map[string]*unstructured.Unstructured{chroma.RoleConfig: {}}}
			if tc.missing {
				in.Observed = nil
			}
			a := assessment{State: protocol.Observe(in), chroma: &chroma.Chroma{}, pod: observedPod(tc.pod), config: "spec"}
			got := ""
			if manifest, applied := (decision{assessment: a,
				plan: podPlan{updateConfig: tc.update}}).configMap().Manifest.(*applycorev1.ConfigMapApplyConfiguration); applied {
				got = manifest.Data[objects.ConfigKey]
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nconfigMap(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
