package simulator

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

func isGateway(workload *unstructured.Unstructured) bool {
	return workload.GetLabels()["app.kubernetes.io/component"] == chroma.ComponentGateway && workload.GetLabels()[chroma.LabelChroma] != ""
}

// reachesServer says whether new Pods of a gateway become ready: their Service leads to a ready server, or back to the gateway.
func (c *Cluster) reachesServer(gateway *unstructured.Unstructured) bool {
	service := c.Get(kindService(), gateway.GetNamespace(), chroma.ServerServiceName(gateway.GetLabels()[chroma.LabelChroma]))
	if service == nil {
		return false
	}
	set, _, _ := unstructured.NestedStringMap(service.Object, "spec", "selector")
	selector := labels.SelectorFromSet(set)
	selects := func(o *unstructured.Unstructured) bool { return selector.Matches(labels.Set(o.GetLabels())) }
	// The frontends of a distributed Chroma can be a Deployment without simulated Pods.
	hasFrontend := slices.ContainsFunc(c.store.List(kindDeployment(), gateway.GetNamespace()), func(o *unstructured.Unstructured) bool {
		ofPods, _, _ := unstructured.NestedStringMap(o.Object, "spec", "template", "metadata", "labels")
		return untyped.At[int64](o, "status", "readyReplicas") > 0 && selector.Matches(labels.Set(ofPods))
	})
	return selects(gateway) || hasFrontend || slices.ContainsFunc(c.store.List(kindPod(), gateway.GetNamespace()), func(pod *unstructured.Unstructured) bool {
		ready, _, _ := Condition(pod, conditionReady)
		return ready == statusTrue && selects(pod)
	})
}

// wakeGateway of the Chroma that a changed Pod, Service or frontend belongs to.
func (c *Cluster) wakeGateway(change store.Change) {
	name := untyped.Text(change.After, "metadata", "labels", chroma.LabelChroma)
	if key := (store.Key{GVK: kindDeployment(), Namespace: change.Key.Namespace, Name: chroma.GatewayName(name)}); name != "" && c.store.Peek(key) != nil {
		c.Wake(ActorWorkloads, key)
	}
}
