package simulator

import (
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// A component of Vald's chart has only the fields that the function and the plugin read. Its Pods run on any Node, and mount no PVC.
type component struct {
	values.Workload

	release *unstructured.Unstructured
	// path leads to its values.
	path string
}

// pods limits the simulated Pods, because each one costs time. The function needs one gateway, and only the status of a StatefulSet.
func (c component) pods(quick bool) int64 {
	const few, many = 10, 300
	switch {
	case c.path != "agent", c.Kind == kindDaemonSet, c.Kind == values.KindStatefulSet && quick:
		return min(c.Replicas, 1)
	case c.Kind == values.KindStatefulSet:
		return min(c.Replicas, few)
	}
	return min(c.Replicas, many)
}

func (c component) object(key store.Key, owner *unstructured.Unstructured, spec map[string]any) *unstructured.Unstructured {
	out := key.Object(map[string]any{"spec": spec})
	out.SetLabels(map[string]string{values.LabelName: values.ChartName, values.LabelInstance: c.release.GetName(), values.LabelApp: c.Name})
	out.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(owner, owner.GroupVersionKind())})
	return out
}

func (c component) workload() *unstructured.Unstructured {
	all, spec := values.Of(c.release.Object), map[string]any{}
	if c.Kind != kindDaemonSet {
		spec["replicas"] = c.Replicas
	}
	if c.Kind == values.KindStatefulSet {
		spec["podManagementPolicy"] = all.Text("agent.podManagementPolicy", string(appsv1.OrderedReadyPodManagement))
		if volume := all.Volume(); volume.Exists() {
			spec["volumeClaimTemplates"] = []any{map[string]any{"spec": map[string]any{
				"storageClassName": volume.StorageClass, "accessModes": []any{volume.AccessMode},
				"resources": map[string]any{"requests": map[string]any{"storage": volume.Size}},
			}}}
		}
	}
	return c.object(store.Key{GVK: store.Kind("apps/v1", c.Kind), Namespace: c.release.GetNamespace(), Name: c.Name}, c.release, spec)
}

func (c component) pod(key store.Key, workload *unstructured.Unstructured) *unstructured.Unstructured {
	container := map[string]any{"name": c.Name, "image": c.Name}
	if resources := values.Of(c.release.Object).At(c.path + ".resources"); resources != nil {
		container["resources"] = runtime.DeepCopyJSONValue(resources)
	}
	return c.object(key, workload, map[string]any{"containers": []any{container}})
}
