//go:build e2e && linux

package e2e

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/argo"
)

// TestSettings changes the labels and annotations of a running server, and lets another tool enlarge its PVC.
func TestSettings(t *testing.T) {
	overlap(t)
	const key = "example.org/team"
	s := newScene(t, 1)
	s.kubectl("create", "serviceaccount", "chroma")
	setTeam := func(team string) {
		s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
			spec["serviceAccountName"], spec["imagePullSecrets"] = "chroma", []any{map[string]any{"name": "registry"}}
			spec["affinity"] = map[string]any{"podAntiAffinity": map[string]any{
				"requiredDuringSchedulingIgnoredDuringExecution": []any{map[string]any{
					"topologyKey": "kubernetes.io/hostname", "labelSelector": map[string]any{"matchLabels": map[string]any{"app": "other"}},
				}},
			}}
			if team != "" {
				metadata := map[string]any{"labels": map[string]any{key: team}, "annotations": map[string]any{key: team}}
				spec["podMetadata"], spec["storage"].(map[string]any)["metadata"] = metadata, metadata
			}
		}))
		s.waitReady("demo", "1.5.9")
		s.wait(fmt.Sprintf("the team %q", team), patience, func() (string, bool) {
			for _, object := range []metav1.Object{s.pod("demo"), s.pvc("demo")} {
				if object.GetLabels()[key] != team || object.GetAnnotations()[key] != team {
					return fmt.Sprintf("%T has %v", object, object.GetLabels()), false
				}
			}
			return "", true
		})
	}
	setTeam("")
	s.write("demo")
	before := s.pod("demo")
	setTeam("search")
	s.kubectl("patch", "pvc", chroma.PVCName("demo"), "--patch", `{"spec":{"resources":{"requests":{"storage":"50Gi"}}}}`)
	setTeam("ads")
	setTeam("")
	s.waitCondition("demo", "UpgradeBlocked", "False", "NotBlocked")
	s.verify("demo")

	pod, pvc := s.pod("demo"), s.pvc("demo")
	if pod.UID != before.UID || pod.Status.ContainerStatuses[0].RestartCount > 0 || pod.Spec.ServiceAccountName != "chroma" {
		t.Errorf("want the same server with its ServiceAccount, got %+v", pod)
	}
	if size, fate := pvc.Spec.Resources.Requests.Storage().String(), argo.FateOf(pvc, "demo"); size != "50Gi" || fate != (argo.Fate{}) {
		t.Errorf("want a PVC of 50Gi that Argo CD spares, got %s and %+v", size, fate)
	}
}
