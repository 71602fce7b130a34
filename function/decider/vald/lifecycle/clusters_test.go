package lifecycle

import (
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// clusters that ProviderConfigs lead to, with a Vald Helm Operator in each.
type clusters struct {
	// valds are the UIDs of the ValdReleases by cluster and name.
	valds map[string]types.UID
	// unreachable ProviderConfigs, and the cluster of those whose name is not that of the cluster.
	unreachable map[string]bool
	alias       map[string]string
	// reports are the conditions that the operators report. Nil: they are not running.
	reports []any
	uid     *int
	// unready are the ValdReleases whose agents are not ready, by name.
	unready map[string]bool
	// frozen leaves the local workloads to the test.
	frozen bool
	// observeError is what the provider reports about workloads.
	observeError string
	// forbidden are the kinds that the provider may not read.
	forbidden map[string]bool
}

func newClusters() clusters {
	return clusters{
		valds: map[string]types.UID{}, unreachable: map[string]bool{}, alias: map[string]string{}, uid: new(int), unready: map[string]bool{},
		reports: []any{map[string]any{"type": "Deployed", "status": "True", "reason": "InstallSuccessful"}},
	}
}

// deploy is what the operator of the own cluster does.
func (c clusters) deploy(objects map[string]*unstructured.Unstructured) {
	for _, object := range objects {
		controller := metav1.GetControllerOf(object)
		if object.GetKind() == "ValdRelease" && object.Object["status"] == nil && c.reports != nil && controller != nil && controller.UID == "xr-uid" {
			object.Object["status"] = map[string]any{"conditions": c.reports}
		}
	}
	if !c.frozen {
		c.install(objects)
	}
}

// vald that an Object leads to.
func (c clusters) vald(object *unstructured.Unstructured) (config, vald string) {
	config = deliveryOf(object).ProviderConfig
	cluster := config
	if alias, ok := c.alias[config]; ok {
		cluster = alias
	}
	return config, cluster + "/" + protocol.Manifest(object).GetName()
}

// remove what a deleted Object has created, unless the provider may only observe it or a finalizer holds the Object.
func (c clusters) remove(object *unstructured.Unstructured) {
	if policies, _, _ := unstructured.NestedStringSlice(object.Object, "spec", "managementPolicies"); object.GetKind() == protocol.ObjectKind &&
		len(policies) == 0 && len(object.GetFinalizers()) == 0 {
		_, vald := c.vald(object)
		delete(c.valds, vald)
	}
}

// provide is what provider-kubernetes does with the Objects: each is ready once its manifest was written. Those of others are left alone.
func (c *crossplane) provide(others map[string]map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(c.Objects)) {
		object := c.Objects[name]
		if object.GetKind() != "Object" || others[name] != nil {
			continue
		}
		config, vald := c.clusters.vald(object)
		if c.clusters.unreachable[config] {
			c.lose(name)
			continue
		}
		if isAuxiliaryObject(object) {
			c.provideAuxiliary(object)
			continue
		}
		if c.clusters.valds[vald] == "" {
			*c.clusters.uid++
			c.clusters.valds[vald] = types.UID(fmt.Sprintf("vald-%d", *c.clusters.uid))
		}
		release := protocol.Manifest(object).DeepCopy()
		delete(release.Object, "spec") // The function does not decode it.
		release.SetUID(c.clusters.valds[vald])
		release.SetCreationTimestamp(metav1.Unix(1000, 0))
		if c.clusters.reports != nil {
			release.Object["status"] = map[string]any{"conditions": c.clusters.reports}
		}
		object.Object["status"] = map[string]any{
			"conditions": []any{map[string]any{"type": "Ready", "status": "True"}, map[string]any{"type": "Synced", "status": "True"}},
			"atProvider": map[string]any{"manifest": release.Object},
		}
	}
}

// lose the cluster that an Object leads to. The Object stays ready.
func (c *crossplane) lose(name string) {
	status, ok := c.Objects[name].Object["status"].(map[string]any)
	if !ok {
		status = map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": "False"}, nil}}
		c.Objects[name].Object["status"] = status
	}
	status["conditions"].([]any)[1] = map[string]any{"type": "Synced", "status": "False"}
}

// running Valds that are composed, as their operators report.
func (c *crossplane) running() []string {
	var out []string
	for _, name := range slices.Sorted(maps.Values(c.Refs)) {
		if object := c.Objects[name]; object != nil && object.GetDeletionTimestamp() == nil && reportOf(object).deployed() {
			out = append(out, name)
		}
	}
	return out
}
