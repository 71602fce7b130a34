package lifecycle

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/test/support/model"
)

// workloads of a ValdRelease, by kind. Their names begin with that of the release, so that the tests can have several Valds in a namespace.
func (c clusters) workloads(release *unstructured.Unstructured) map[string]*unstructured.Unstructured {
	v, out := values.Of(release.Object), map[string]*unstructured.Unstructured{}
	add := func(apiVersion, kind, app, rest string) {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(rest), &object.Object); err != nil {
			panic(err)
		}
		object.SetAPIVersion(apiVersion)
		object.SetKind(kind)
		object.SetNamespace(release.GetNamespace())
		object.SetName(release.GetName() + "-" + app)
		object.SetLabels(map[string]string{values.LabelName: values.ChartName, values.LabelInstance: release.GetName(), values.LabelApp: app})
		out[kind] = object
	}
	ready, claims := v.Agents().Replicas, ""
	if c.unready[release.GetName()] {
		ready = 0
	}
	if volume := v.Volume(); volume.Exists() {
		claims = fmt.Sprintf("{spec: {storageClassName: %q, accessModes: [%s], resources: {requests: {storage: %q}}}}",
			volume.StorageClass, volume.AccessMode, volume.Size)
	}
	add("apps/v1", "StatefulSet", v.Agents().Name,
		fmt.Sprintf("{spec: {replicas: %d, podManagementPolicy: %q, volumeClaimTemplates: [%s]}, status: {readyReplicas: %d}}",
			v.Agents().Replicas, v.Text("agent.podManagementPolicy", ""), claims, ready))
	add("apps/v1", "Deployment", v.Gateway().Name, "{spec: {replicas: 1}, status: {readyReplicas: 1}}")
	add("v1", "Pod", v.Gateway().Name, `{status: {conditions: [{type: Ready, status: "True"}]}}`)
	return out
}

// install the workloads of the deployed ValdReleases, and remove all others.
func (c clusters) install(objects map[string]*unstructured.Unstructured) {
	maps.DeleteFunc(objects, func(_ string, object *unstructured.Unstructured) bool {
		return object.GetLabels()[values.LabelName] == values.ChartName
	})
	for _, object := range slices.Collect(maps.Values(objects)) {
		if object.GetKind() == "ValdRelease" && wasDeployed(object) {
			for _, workload := range c.workloads(object) {
				objects[model.Key(workload)] = workload
			}
		}
	}
}

// isAuxiliaryObject is true for all that the function composes beside the Valds.
func isAuxiliaryObject(object *unstructured.Unstructured) bool {
	return object.GetKind() == kindPolicy || strings.HasPrefix(object.GetName(), lookupPrefix) || object.GetKind() == protocol.ObjectKind &&
		slices.Contains([]string{"StatefulSet", "Deployment", "PersistentVolumeClaim", "ClusterRole", kindPolicy}, protocol.Manifest(object).GetKind())
}

// provideAuxiliary annotates a PVC, or reads a workload of another cluster.
func (c *crossplane) provideAuxiliary(object *unstructured.Unstructured) {
	manifest := protocol.Manifest(object)
	if manifest.GetKind() == "ValdRelease" {
		c.provideLookup(object)
		return
	}
	if pvc := c.Objects[model.Key(manifest)]; pvc != nil {
		pvc.SetAnnotations(labels.Merge(pvc.GetAnnotations(), manifest.GetAnnotations()))
		object.Object["status"] = providerStatus(pvc.DeepCopy(), "")
		return
	}
	switch kind := manifest.GetKind(); {
	case c.clusters.forbidden[kind]:
		object.Object["status"] = providerStatus(nil, `observe failed: cannot get object: "name" is forbidden`)
		return
	case kind == "PersistentVolumeClaim":
		object.Object["status"] = providerStatus(nil, "observe failed: external resource does not exist")
		return
	case kind == "ClusterRole", kind == kindPolicy:
		object.Object["status"] = providerStatus(manifest, "")
		return
	}
	synced := map[string]any{"type": "Synced", "status": string(protocol.Status(c.clusters.observeError == "")), "message": c.clusters.observeError}
	status := map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": "True"}, synced}}
	object.Object["status"] = status
	_, name, _ := strings.Cut(object.GetName(), "-")
	for _, delivery := range c.Objects {
		isDelivery := delivery.GetKind() == protocol.ObjectKind && protocol.Manifest(delivery).Object["spec"] != nil
		if isDelivery && resourceName(delivery.GetNamespace(), deliveryOf(delivery)) == name {
			status["atProvider"] = map[string]any{"manifest": c.clusters.workloads(protocol.Manifest(delivery))[manifest.GetKind()].Object}
		}
	}
}

// providerStatus is that of an Object which has found its target, or else has failed.
func providerStatus(found *unstructured.Unstructured, failure string) map[string]any {
	works := string(protocol.Status(found != nil))
	status := map[string]any{"conditions": []any{
		map[string]any{"type": "Ready", "status": works}, map[string]any{"type": "Synced", "status": works, "message": failure},
	}}
	if found != nil {
		status["atProvider"] = map[string]any{"manifest": found.Object}
	}
	return status
}

// provideLookup reports the ValdRelease that another Object has written to the same cluster.
func (c *crossplane) provideLookup(lookup *unstructured.Unstructured) {
	synced := map[string]any{"type": "Synced", "status": "False", "message": "observe failed: external resource does not exist"}
	status := map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": "False"}, synced}}
	lookup.Object["status"] = status
	_, wanted := c.clusters.vald(lookup)
	for _, delivery := range c.Objects {
		if delivery.GetKind() != protocol.ObjectKind || isAuxiliaryObject(delivery) || installed(delivery).GetUID() == "" {
			continue
		}
		if _, vald := c.clusters.vald(delivery); vald == wanted {
			release := installed(delivery).DeepCopy()
			release.Object["spec"] = protocol.Manifest(delivery).Object["spec"]
			status["atProvider"], synced["status"], synced["message"] = map[string]any{"manifest": release.Object}, "True", ""
		}
	}
}
