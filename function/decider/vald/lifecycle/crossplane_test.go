package lifecycle

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/release"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/test/support/model"
	"github.com/function-chroma/function-chroma/test/support/wire"
)

// A crossplane adds provider-kubernetes and the clusters with Vald to the model of Crossplane.
type crossplane struct {
	model.Crossplane

	clusters clusters
}

func newCrossplane(vor *valdv1.ValdOperatorRelease) *crossplane {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(vor)
	if err != nil {
		panic(err)
	}
	c := &crossplane{Crossplane: model.New(content, time.Unix(1000, 0)), clusters: newClusters()}
	c.XR.SetGroupVersionKind(valdv1.GroupVersionKind())
	c.XR.SetUID("xr-uid")
	c.XR.SetGeneration(max(vor.GetGeneration(), 1))
	return c
}

// edit the spec, as a user would.
func (c *crossplane) edit(change func(*valdv1.ValdOperatorRelease)) {
	var vor valdv1.ValdOperatorRelease
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(c.XR.Object, &vor); err != nil {
		panic(err)
	}
	change(&vor)
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&vor)
	if err != nil {
		panic(err)
	}
	spec := content["spec"].(map[string]any)
	if own, ok := c.XR.Object["spec"].(map[string]any)["crossplane"]; ok {
		spec["crossplane"] = own
	}
	c.XR.Object["spec"] = spec
	c.XR.SetGeneration(c.XR.GetGeneration() + 1)
}

// put an object into the cluster, from YAML.
func (c *crossplane) put(text string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil {
		panic(err)
	}
	return c.Put(object)
}

// remove an object, and the Vald that it has delivered.
func (c *crossplane) remove(key string) {
	if object := c.Objects[key]; object != nil {
		c.Delete(key)
		c.clusters.remove(object)
	}
}

// pass reconciles once, and then lets the operator and the provider react.
func (c *crossplane) pass(t model.T) reconcile.Result {
	t.Helper()
	finished := c.Reconcile(t, Decide)
	for _, resource := range c.Last.Resources {
		if manifest := resource.Manifest.(map[string]any); manifest["kind"] == valdv1.KindValdRelease {
			if unknown := release.Unknown(wire.Object(map[string]any{"spec": manifest["spec"]}), nil); len(unknown) > 0 {
				t.Fatalf("role %s: server-side apply refuses the fields %v", resource.Role, unknown)
			}
		}
	}
	for _, object := range c.Deleted {
		c.clusters.remove(object)
	}
	if !finished {
		return c.Last
	}
	c.clusters.deploy(c.Objects)
	for _, object := range c.Objects {
		if object.GetKind() == protocol.ObjectKind && isAuxiliaryObject(object) && !c.clusters.unreachable[deliveryOf(object).ProviderConfig] {
			c.provideAuxiliary(object)
		}
	}
	return c.Last
}

// keys of objects, without the auxiliary Objects.
func keys(objects []*unstructured.Unstructured) (out []string) {
	for _, object := range objects {
		if !isAuxiliaryObject(object) {
			out = append(out, model.Key(object))
		}
	}
	return out
}

// settle runs passes until one changes nothing.
func (c *crossplane) settle(t model.T) reconcile.Result {
	t.Helper()
	for range 10 {
		before := c.Snapshot()
		answer := c.pass(t)
		if c.Snapshot() == before {
			return answer
		}
	}
	t.Fatalf("it does not come to rest")
	return reconcile.Result{}
}

// names of the objects of a kind, with their generation label. Auxiliary Objects are left out.
func (c *crossplane) names(kind string) map[string]string {
	out := map[string]string{}
	for _, object := range c.Objects {
		if object.GetKind() == kind && !isAuxiliaryObject(object) {
			out[object.GetName()] = object.GetLabels()["managed-generation"]
		}
	}
	return out
}

// status of the XR, as written.
func (c *crossplane) status(t *testing.T) valdv1.ValdOperatorReleaseStatus {
	t.Helper()
	var vor valdv1.ValdOperatorRelease
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(model.Sent(c.XR).Object, &vor); err != nil {
		t.Fatal(err)
	}
	return vor.Status
}

// snapshotOfObjects in the cluster.
func (c *crossplane) snapshotOfObjects() map[string]any {
	out := map[string]any{}
	for name, object := range c.Objects {
		out[name] = model.Sent(object).Object
	}
	return out
}
