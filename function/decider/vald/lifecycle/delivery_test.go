package lifecycle

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/test/support/model"
)

func overlay(text string) *apiextensionsv1.JSON { return &apiextensionsv1.JSON{Raw: []byte(text)} }

func TestDeliveryWrapsValdReleaseInObject(t *testing.T) {
	cases := map[string]struct{ reason, template, want string }{
		"ID":       {"Named after the cluster's id.", "", "id-green-a"},
		"Template": {"Or by a template.", "{type}-{role}-{name}.{id}", "kind-green-green-a.id-green-a"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			local := newCrossplane(object())
			local.settle(t)
			c := newCrossplane(object())
			c.Settings.Vald.DeliverObjects, c.Settings.Vald.ProviderConfigName = true, tc.template
			c.settle(t)
			got := c.Objects["Object/search-prod-green-a."+tc.want]
			if got == nil || len(c.names("Object")) != 4 || len(c.names("ValdRelease")) != 0 {
				t.Fatalf("\n%s\nwant four Objects and no ValdRelease, got %v", tc.reason, c.Refs)
			}
			manifest := model.Sent(local.Objects["ValdRelease/search-prod-green-a"])
			manifest.SetOwnerReferences(nil)
			manifest.SetUID("")
			manifest.SetGeneration(0)
			manifest.SetCreationTimestamp(metav1.Time{})
			delete(manifest.Object, "status")
			want := map[string]any{
				"forProvider":       map[string]any{"manifest": manifest.Object},
				"providerConfigRef": map[string]any{"kind": "ProviderConfig", "name": tc.want},
			}
			if diff := cmp.Diff(want, got.Object["spec"]); diff != "" {
				t.Errorf("\n%s\nspec of the Object: -want, +got:\n%s", tc.reason, diff)
			}
			if got.GetAPIVersion() != "kubernetes.m.crossplane.io/v1alpha1" || got.GetNamespace() != "search-prod" {
				t.Errorf("\n%s\ngot %s %s/%s", tc.reason, got.GetAPIVersion(), got.GetNamespace(), got.GetName())
			}
		})
	}
}

// TestCreationWaitsForDelivery: the Object alone says nothing about the other cluster.
func TestCreationWaitsForDelivery(t *testing.T) {
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects = true
	answer := c.settle(t)
	if want := provisioned + " WaitingCreateVrs=Unknown/Progressing"; short(answer) != want || answer.Ready {
		t.Errorf("want %s, got %s", want, short(answer))
	}
	if want := "Waiting for VRS creation. Not yet delivered to their clusters. " +
		"See the Objects: search-prod-green-a.id-green-a, search-prod-green-b.id-green-b, search-prod-blue-a.id-blue-a, " +
		"search-prod-blue-b.id-blue-b"; answer.Conditions[1].Message != want {
		t.Errorf("want %q, got %q", want, answer.Conditions[1].Message)
	}
	c.provide(nil)
	if answer = c.settle(t); short(answer) != atRest || !answer.Ready {
		t.Errorf("want %s, got %s", atRest, short(answer))
	}
}

// TestRefusedDeliveryIsReported: the Object stays ready when its last change did not arrive.
func TestRefusedDeliveryIsReported(t *testing.T) {
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects = true
	c.settle(t)
	c.provide(nil)
	c.settle(t)
	c.lose("Object/search-prod-green-a.id-green-a")
	answer := c.settle(t)
	if want := "Waiting for VRS creation. Not yet delivered to their clusters. " +
		"See the Objects: search-prod-green-a.id-green-a"; answer.Conditions[1].Message != want || answer.Ready {
		t.Errorf("want %q, got %q", want, answer.Conditions[1].Message)
	}
}

func TestForeignObjectIsNotTakenOver(t *testing.T) {
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects = true
	c.put("{apiVersion: kubernetes.m.crossplane.io/v1alpha1, kind: Object, metadata: {name: search-prod-green-a.id-green-a, " +
		"namespace: search-prod, labels: {vald.vdaas.org/managed-resource: ValdRelease}}, spec: {theirs: true}}")
	answer := c.settle(t)
	if want := provisioned + " WaitingCreateVrs=False/Failed"; short(answer) != want {
		t.Errorf("want %s, got %s", want, short(answer))
	}
	if c.Objects["Object/search-prod-green-a.id-green-a"].Object["spec"].(map[string]any)["theirs"] != true {
		t.Errorf("it was taken over")
	}
	want := "failed: Object.kubernetes.m.crossplane.io search-prod-green-a.id-green-a already exists. The function did not create it and does not change it. " +
		"Deleting an Object also deletes its ValdRelease in the other cluster. To let the function adopt this Object and overwrite its spec: " +
		"kubectl label object.kubernetes.m.crossplane.io/search-prod-green-a.id-green-a -n search-prod --overwrite vald.vdaas.org/managed-resource=Object"
	if got := answer.Conditions[1].Message; got != want {
		t.Errorf("message of the condition:\nwant %q\ngot  %q", want, got)
	}
}

// TestOrphanedResourcesAreAdopted: a user deletes the object with --cascade=orphan, and applies it again.
func TestOrphanedResourcesAreAdopted(t *testing.T) {
	for _, objects := range []bool{false, true} {
		c := newCrossplane(object())
		c.Settings.Vald.DeliverObjects = objects
		c.settle(t)
		c.provide(nil)
		c.settle(t)
		valds, refs := maps.Clone(c.clusters.valds), c.Refs
		for _, object := range c.Objects {
			object.SetOwnerReferences(nil)
		}
		c.Refs = map[string]string{}
		delete(c.XR.Object, "status")
		if answer := c.settle(t); short(answer) != atRest || !maps.Equal(refs, c.Refs) {
			t.Errorf("with Objects: %v: want %s and the same resources, got %s: %s", objects, atRest, short(answer), answer.Conditions[1].Message)
		}
		if diff := cmp.Diff(valds, c.clusters.valds); diff != "" {
			t.Errorf("with Objects: %v: Valds: -want, +got:\n%s", objects, diff)
		}
	}
}

func TestStatusListsClusters(t *testing.T) {
	yes, no := true, false
	conditions := func(pairs ...string) map[string]any {
		var list []any
		for i := 0; i < len(pairs); i += 2 {
			list = append(list, map[string]any{"type": pairs[i], "status": pairs[i+1]})
		}
		return map[string]any{"conditions": list}
	}
	c := newCrossplane(object())
	c.edit(func(v *valdv1.ValdOperatorRelease) {
		v.Spec.VectorEngine.Vald.Agent.PersistentVolume = &valdv1.PersistentVolume{Enabled: true}
		v.Spec.VectorEngine.Vald.Overlay = overlay(`{"spec":{"agent":{"minReplicas":5}}}`)
	})
	c.settle(t)
	c.Objects["ValdRelease/search-prod-green-a"].Object["status"] = conditions("Initialized", "True", "Deployed", "True")
	c.Objects["ValdRelease/search-prod-blue-b"].Object["status"] = conditions("Initialized", "True")
	c.Objects["ValdRelease/search-prod-green-b"].Object["status"] = conditions("Deployed", "True", "ReleaseFailed", "True")
	c.Objects["ValdRelease/search-prod-blue-a"].Object["status"] = conditions("Deployed", "False")
	c.settle(t)

	cluster := func(name, role string, active, created bool, agents int64, deployed *bool) valdv1.ClusterStatus {
		return valdv1.ClusterStatus{
			Name: name, ID: "id-" + name, Role: role, Active: active, Release: "search-prod-" + name, Created: created,
			// What the overlay makes of it counts for those that were built.
			Agents: agents, CPU: "2400m", Memory: "10308M", Volume: "25Gi", Deployed: deployed,
		}
	}
	want := []valdv1.ClusterStatus{
		cluster("green-a", "green", true, true, 5, &yes),
		cluster("green-b", "green", true, true, 5, &no),
		cluster("standby-a", "standby", false, false, 12, nil),
		cluster("blue-a", "blue", true, true, 5, &no),
		cluster("blue-b", "blue", true, true, 5, nil),
	}
	for i, serving := range map[int]int64{0: 5, 1: 5, 3: 0, 4: 0} {
		want[i].Ready, want[i].ServingAgents, want[i].Index = new(serving > 0), serving, &valdv1.Index{Dimension: 768, DistanceType: "l2", ObjectType: "float"}
		want[i].Defaults, want[i].Network = valdv1.DefaultsSafe, &chroma.NetworkStatus{Audience: chroma.AudienceNamespace}
	}
	if diff := cmp.Diff(want, c.status(t).Clusters); diff != "" {
		t.Errorf("status.clusters: -want, +got:\n%s", diff)
	}
}
