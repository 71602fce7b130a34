package scenarios

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestReplacedObjectIsTakenOver: a user deletes an object of ours and creates another one. Crossplane reconciles nothing until
// the object has the annotation that kubectl chroma status prints.
func TestReplacedObjectIsTakenOver(t *testing.T) {
	skip.Below(t, level.All)
	pod := map[string]any{"containers": []any{map[string]any{"name": "other", "image": "busybox:1"}}}
	cases := map[string]struct {
		role   string
		object *unstructured.Unstructured
	}{
		"Service": {chroma.RoleService, objectOf("v1", "Service", "demo-rw", map[string]any{
			"spec": map[string]any{"selector": map[string]any{"app": "other"}, "ports": []any{map[string]any{"port": int64(80)}}},
		})},
		"ConfigMap": {chroma.RoleConfig, objectOf("v1", "ConfigMap", "demo-config", map[string]any{"data": map[string]any{"config.yaml": "persist_path: /tmp"}})},
		"Pod":       {chroma.RolePod, objectOf("v1", "Pod", "demo-1", map[string]any{"spec": pod})},
		"PVCObject": {chroma.RolePVC, objectOf(protocol.ObjectAPIVersion, protocol.ObjectKind, "demo-pvc", map[string]any{
			"spec": map[string]any{"managementPolicies": []any{"*"}, "forProvider": map[string]any{"manifest": map[string]any{
				"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": map[string]any{"name": "demo-1", "namespace": namespace},
			}}},
		})},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			data := w.pvc("demo").GetUID()
			kind := tc.object.GroupVersionKind()
			w.SetCrossplaneDown(true) // Otherwise Crossplane creates the object again first.
			w.must(w.Delete(kind, namespace, tc.object.GetName(), metav1.DeletePropagationBackground))
			if tc.role != chroma.RolePod {
				w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
			}
			w.settle()
			w.apply(tc.object)
			w.SetCrossplaneDown(false)
			w.settle()
			w.want("demo", "Synced", metav1.ConditionFalse, "ReconcileError")
			w.want("demo", finding.ServerReady, metav1.ConditionUnknown, "FatalError")

			w.must(w.Annotate(kind, namespace, tc.object.GetName(), "crossplane.io/composition-resource-name", tc.role))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			if w.running("demo") != image159 || !w.reachable() || w.pvc("demo").GetUID() != data || w.pvc("demo").Status.Phase != corev1.ClaimBound {
				t.Errorf("the server does not run on its data again")
			}
		})
	}
}

func objectOf(apiVersion, kind, name string, content map[string]any) *unstructured.Unstructured {
	object := &unstructured.Unstructured{Object: content}
	object.SetAPIVersion(apiVersion)
	object.SetKind(kind)
	object.SetNamespace(namespace)
	object.SetName(name)
	return object
}
