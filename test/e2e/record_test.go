//go:build e2e && linux

package e2e

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// losePod deletes the Pod, as a drained node does, and waits until the Pod is gone.
func (s *scene) losePod(name string) {
	s.Helper()
	s.kubectl("delete", "pod", chroma.PodName(name))
}

// TestRollbackLasts after a user removes the annotation that allowed it.
func TestRollbackLasts(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitReady("demo", "1.5.0")
	s.write("demo")
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitCondition("demo", "UpgradeBlocked", "True", "Downgrade")
	s.kubectl("annotate", "chroma", "demo", chroma.AnnotationAllowDowngrade+"=true")
	s.waitReady("demo", "1.5.0")
	s.kubectl("annotate", "chroma", "demo", chroma.AnnotationAllowDowngrade+"-")
	s.losePod("demo")
	s.waitReady("demo", "1.5.0")
	s.verify("demo")
}

// TestMistypedTag is corrected without an annotation.
func TestMistypedTag(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitReady("demo", "1.5.0")
	s.write("demo")
	s.apply(manifest("demo", "1.5.90", nil))
	s.waitCondition("demo", "ServerReady", "False", "ImagePullBackOff")
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitReady("demo", "1.5.0")
	s.verify("demo")
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	if got := s.chroma("demo").Status.DataVersion; got != "1.5.9" {
		t.Errorf("status.dataVersion: want 1.5.9, got %q", got)
	}
}

// TestRestoredPVC from its manifest, on the same volume.
func TestRestoredPVC(t *testing.T) {
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "your own cluster may delete the volume with its PVC")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	backup, err := s.get(t.Context(), kindPVC, s.namespace, chroma.PVCName("demo"))
	if err != nil || backup == nil {
		t.Fatalf("cannot read the PVC: %v", err)
	}
	s.kubectl("delete", "pvc", chroma.PVCName("demo"), "--wait=false")
	s.losePod("demo")
	s.waitCondition("demo", "ServerReady", "False", "PVCLost")
	volume, _, _ := unstructured.NestedString(backup.Object, "spec", "volumeName")
	s.kubectl("patch", "pv", volume, "--type=json", "-p", `[{"op":"remove","path":"/spec/claimRef"}]`)
	restored := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "spec": backup.Object["spec"]}}
	restored.SetName(backup.GetName())
	restored.SetLabels(backup.GetLabels())
	restored.SetAnnotations(backup.GetAnnotations())
	s.apply(restored.Object)
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
	if got := s.pvc("demo"); got.UID == backup.GetUID() || got.Annotations[chroma.AnnotationDataVersion] != "1.5.9" {
		t.Errorf("want the version record on the restored PVC, got %v", got.Annotations)
	}

	// Without the annotations, the agent finds the version on the volume.
	s.kubectl("delete", "chroma", "demo")
	var removed []string
	for annotation := range s.pvc("demo").Annotations {
		if strings.HasPrefix(annotation, chroma.Group) {
			removed = append(removed, annotation+"-")
		}
	}
	s.kubectl(append([]string{"annotate", "pvc", chroma.PVCName("demo")}, removed...)...)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
	if got := s.chroma("demo").Status.DataVersion; got != "1.5.9" {
		t.Errorf("status.dataVersion: want 1.5.9, got %q", got)
	}
}
