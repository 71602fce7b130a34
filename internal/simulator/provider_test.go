package simulator_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// objectFor is an Object for a PVC, as a user would apply it.
func objectFor(name string, policies []any, manifest map[string]any) *unstructured.Unstructured {
	manifest["apiVersion"], manifest["kind"] = "v1", "PersistentVolumeClaim"
	return object(kindObject(), simulator.Namespace, name, map[string]any{"spec": map[string]any{
		"managementPolicies": policies, "providerConfigRef": map[string]any{"name": "default", "kind": "ProviderConfig"},
		"forProvider": map[string]any{"manifest": manifest},
	}})
}

func pvcManifest(size string, annotations map[string]any, metadata map[string]any) map[string]any {
	m := map[string]any{"name": "k9-pvc", "namespace": simulator.Namespace}
	if annotations != nil {
		m["annotations"] = annotations
	}
	maps.Copy(m, metadata)
	manifest := map[string]any{"metadata": m}
	if size != "" {
		manifest["spec"] = map[string]any{"accessModes": []any{"ReadWriteOnce"}, "resources": map[string]any{"requests": map[string]any{"storage": size}}}
	}
	return manifest
}

func withoutDelete() []any { return []any{"Observe", "Create", "Update"} }
func withoutCreate() []any { return []any{"Observe", "Update"} }
func everything() []any    { return []any{"*"} }

func pvc(c *cluster) *unstructured.Unstructured {
	return c.Get(kindPVC(), simulator.Namespace, "k9-pvc")
}
func obj(c *cluster) *unstructured.Unstructured {
	return c.Get(kindObject(), simulator.Namespace, "k9")
}

// bound makes the PVC Bound with its requested size.
func bound(t *testing.T, c *cluster) {
	t.Helper()
	must(t, c.Annotate(kindPVC(), simulator.Namespace, "k9-pvc", "volume.kubernetes.io/selected-node", "node-1"))
	settled(t, c)
	if got := untyped.Text(pvc(c), "status", "phase"); got != "Bound" {
		t.Fatalf("phase: got %s", got)
	}
}

func TestProviderKubernetes(t *testing.T) {
	cases := map[string]struct {
		reason string
		run    func(*testing.T, *cluster)
	}{
		"CreatesAndCopiesToStatus": {
			reason: "The PVC appears, its copy stands in the Object's status, Ready and Synced are True.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", map[string]any{"serial": "1"}, nil)))
				got := conditionLine(obj(c), "Ready") + ", " + conditionLine(obj(c), "Synced") + ", " + untyped.Text(obj(c),
					"status", "atProvider", "manifest", "metadata", "uid")
				if diff := cmp.Diff("True Available, True ReconcileSuccess, "+uidOf(pvc(c)), got); diff != "" {
					t.Errorf("Object: -want, +got:\n%s", diff)
				}
				if !slices.ContainsFunc(pvc(c).GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
					return e.Manager == "provider-kubernetes/k9" && e.Operation == metav1.ManagedFieldsOperationApply
				}) {
					t.Errorf("manager: got %v", pvc(c).GetManagedFields())
				}
			},
		},
		"ManifestChangeReachesThePVCWithin100Milliseconds": {
			reason: "An annotation in the manifest is on the PVC at once, and in the Object's status.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", map[string]any{"serial": "1"}, nil)))
				must(t, c.Apply(objectFor("k9", withoutDelete(), pvcManifest("1Gi", map[string]any{"serial": "2"}, nil))))
				c.Advance(100 * time.Millisecond)
				got := pvc(c).GetAnnotations()["serial"] + untyped.Text(obj(c), "status", "atProvider", "manifest", "metadata", "annotations", "serial")
				if got != "22" {
					t.Errorf("serial on the PVC and in the status: got %s", got)
				}
			},
		},
		"PVCsOwnChangesAreSeenAtThePoll": {
			reason: "The Object's copy is as old as ten minutes; the Object of a deleted PVC says Ready and Synced until then.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, map[string]any{})))
				c.Advance(time.Minute)
				first := pvc(c).GetUID()
				must(t, c.Delete(kindPVC(), simulator.Namespace, "k9-pvc", ""))
				c.Advance(8 * time.Minute)
				if pvc(c) != nil || conditionLine(obj(c), "Ready") != "True Available" || conditionLine(obj(c), "Synced") != "True ReconcileSuccess" {
					t.Errorf("before the poll: %v %s %s", pvc(c), conditionLine(obj(c), "Ready"), conditionLine(obj(c), "Synced"))
				}
				c.Advance(3 * time.Minute)
				if pvc(c) == nil || pvc(c).GetUID() == first {
					t.Error("after the poll a new, empty PVC must be there")
				}
			},
		},
		"UpdateAloneCreatesALostPVC": {
			reason: "The provider's update is a server-side apply, which creates: leaving out Create does not protect.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil)))
				applied(t, c, objectFor("k9", withoutCreate(), pvcManifest("1Gi", nil, nil)))
				c.Advance(time.Minute)
				must(t, c.Delete(kindPVC(), simulator.Namespace, "k9-pvc", ""))
				c.Advance(11 * time.Minute)
				if pvc(c) == nil {
					t.Error("the PVC must be made again")
				}
				if !slices.ContainsFunc(c.Events(), func(e simulator.Event) bool { return e.Reason == "UpdatedExternalResource" }) {
					t.Errorf("events: %v", c.Events())
				}
			},
		},
		"YoungObjectsWaitForExistence": {
			reason: "A PVC that vanishes within 30 s of its creation is waited for.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil)))
				must(t, c.Delete(kindPVC(), simulator.Namespace, "k9-pvc", ""))
				c.Advance(time.Second)
				must(t, c.Annotate(kindObject(), simulator.Namespace, "k9", "look", "again"))
				c.Advance(10 * time.Second)
				if pvc(c) != nil || !slices.ContainsFunc(c.Events(), func(e simulator.Event) bool {
					return e.Reason == "PendingExternalResource" && e.Message == "Waiting for external resource existence to be confirmed"
				}) {
					t.Errorf("PVC %v, events %v", pvc(c), c.Events())
				}
			},
		},
		"UIDInTheManifestGuardsAgainstUpdate": {
			reason: "With the PVC's UID in the manifest nothing is made in its place; Ready stays True without Create.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil)))
				uid := uidOf(pvc(c))
				applied(t, c, objectFor("k9", withoutCreate(), pvcManifest("1Gi", map[string]any{"serial": "1"}, map[string]any{"uid": uid})))
				if pvc(c).GetAnnotations()["serial"] != "1" {
					t.Error("with the right UID annotations go on as before")
				}
				must(t, c.Delete(kindPVC(), simulator.Namespace, "k9-pvc", ""))
				c.Advance(11 * time.Minute)
				want := `True Available, False ReconcileError update failed: cannot apply object: cannot create object: ` +
					`Operation cannot be fulfilled on persistentvolumeclaims "k9-pvc": uid mismatch: the provided object specified uid ` +
					uid + `, and no existing object was found`
				if diff := cmp.Diff(want, conditionLine(obj(c), "Ready")+", "+conditionLine(obj(c), "Synced")); diff != "" || pvc(c) != nil {
					t.Errorf("PVC %v, Object: -want, +got:\n%s", pvc(c), diff)
				}
			},
		},
		"UIDInTheManifestGuardsAgainstCreate": {
			reason: "The same with Create: Ready turns False.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil)))
				uid := uidOf(pvc(c))
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, map[string]any{"uid": uid})))
				must(t, c.Delete(kindPVC(), simulator.Namespace, "k9-pvc", ""))
				c.Advance(11 * time.Minute)
				want := `False Creating, False ReconcileError create failed: cannot create object: cannot create object: ` +
					`Operation cannot be fulfilled on persistentvolumeclaims "k9-pvc": uid mismatch: the provided object specified uid ` +
					uid + `, and no existing object was found`
				if diff := cmp.Diff(want, conditionLine(obj(c), "Ready")+", "+conditionLine(obj(c), "Synced")); diff != "" || pvc(c) != nil {
					t.Errorf("PVC %v, Object: -want, +got:\n%s", pvc(c), diff)
				}
			},
		},
		"ExistingPVCIsAdoptedByForce": {
			reason: "What the manifest names is overwritten, other labels and annotations stay.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				manifest := pvcManifest("1Gi", map[string]any{"serial": "99", "theirs": "1"}, nil)
				must(t, c.Apply(object(kindPVC(), simulator.Namespace, "k9-pvc", map[string]any{"metadata": manifest["metadata"], "spec": manifest["spec"]})))
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", map[string]any{"serial": "1"}, nil)))
				if got := pvc(c).GetAnnotations(); got["serial"] != "1" || got["theirs"] != "1" {
					t.Errorf("annotations: got %v", got)
				}
			},
		},
		"QuotaRefusesTheCreation": {
			reason: "Synced=False with these words, Ready=False Creating.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				must(t,
					c.Apply(object(kindQuota(), simulator.Namespace, "few", map[string]any{"spec": map[string]any{"hard": map[string]any{"persistentvolumeclaims": "0"}}})))
				must(t, c.Apply(objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil))))
				c.Advance(5 * time.Second)
				want := `False Creating, False ReconcileError create failed: cannot create object: cannot create object: persistentvolumeclaims "k9-pvc" is forbidden: ` +
					`exceeded quota: few, requested: persistentvolumeclaims=1, used: persistentvolumeclaims=0, limited: persistentvolumeclaims=0`
				if diff := cmp.Diff(want, conditionLine(obj(c), "Ready")+", "+conditionLine(obj(c), "Synced")); diff != "" {
					t.Errorf("Object: -want, +got:\n%s", diff)
				}
			},
		},
		"ShrunkSizeHoldsBackItsAnnotations": {
			reason: "A smaller size is refused in the dry run; Ready stays True and the manifest's annotations are not written.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("2Gi", map[string]any{"serial": "1"}, nil)))
				bound(t, c)
				must(t, c.Apply(objectFor("k9", withoutDelete(), pvcManifest("1Gi", map[string]any{"serial": "2"}, nil))))
				c.Advance(5 * time.Second)
				want := `1, True Available, False ReconcileError observe failed: cannot get desired state: cannot dry run SSA: ` +
					`PersistentVolumeClaim "k9-pvc" is invalid: spec.resources.requests.storage: Forbidden: field can not be less than status.capacity`
				if diff := cmp.Diff(want, pvc(c).GetAnnotations()["serial"]+", "+conditionLine(obj(c), "Ready")+", "+conditionLine(obj(c), "Synced")); diff != "" {
					t.Errorf("Object: -want, +got:\n%s", diff)
				}
			},
		},
		"PendingPVCsCannotChangeTheirSize": {
			reason: "While a PVC is Pending its spec is immutable.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil)))
				must(t, c.Apply(objectFor("k9", withoutDelete(), pvcManifest("2Gi", nil, nil))))
				c.Advance(5 * time.Second)
				if got := conditionLine(obj(c), "Synced"); !strings.HasSuffix(got,
					`PersistentVolumeClaim "k9-pvc" is invalid: spec: Forbidden: `+
						`spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims`) {
					t.Errorf("Synced: got %s", got)
				}
			},
		},
		"BoundPVCsGrow": {
			reason: "A larger size reaches the PVC's capacity when its class allows it.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil)))
				bound(t, c)
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("3Gi", nil, nil)))
				if got := untyped.Text(pvc(c), "status", "capacity", "storage"); got != "3Gi" {
					t.Errorf("capacity: got %s", got)
				}
			},
		},
		"SecondObjectForTheLedger": {
			reason: "An Object with name, UID and annotations alone works beside the first, also while the first one's size is refused.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("2Gi", map[string]any{"serial": "1"}, nil)))
				bound(t, c)
				uid := map[string]any{"uid": uidOf(pvc(c))}
				must(t, c.Apply(objectFor("k9", withoutDelete(), pvcManifest("1Gi", map[string]any{"serial": "2"}, uid))))
				must(t, c.Apply(objectFor("k9-version-record", withoutCreate(), pvcManifest("", map[string]any{"version": "1.5.9"}, uid))))
				c.Advance(10 * time.Second)
				if got := pvc(c).GetAnnotations(); got["version"] != "1.5.9" || got["serial"] != "1" {
					t.Errorf("annotations: got %v", got)
				}
				if got := conditionLine(c.Get(kindObject(), simulator.Namespace, "k9-version-record"), "Synced"); got != "True ReconcileSuccess" {
					t.Errorf("Synced of the ledger: got %s", got)
				}
			},
		},
		"NoProviderConfig": {
			reason: "Without its ProviderConfig an Object has no finalizer yet and goes at once.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				must(t, c.Delete(store.Kind("kubernetes.m.crossplane.io/v1alpha1", "ProviderConfig"), simulator.Namespace, "default", ""))
				must(t, c.Apply(objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil))))
				c.Advance(time.Second)
				if got := conditionLine(obj(c),
					"Synced"); got != `False ReconcileError connect failed: cannot get provider config: ProviderConfig.kubernetes.m.crossplane.io "default" not found` {
					t.Errorf("Synced: got %s", got)
				}
				must(t, c.Delete(kindObject(), simulator.Namespace, "k9", ""))
				if obj(c) != nil {
					t.Error("the Object must be gone")
				}
			},
		},
		"WithoutUpdateNothingIsOverwritten": {
			reason: "[Observe, Create, Delete]: what differs from the manifest stays, and Synced is True.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", []any{"Observe", "Create", "Delete"}, pvcManifest("1Gi", map[string]any{"serial": "1"}, nil)))
				must(t, c.Annotate(kindPVC(), simulator.Namespace, "k9-pvc", "serial", "2"))
				must(t, c.Annotate(kindObject(), simulator.Namespace, "k9", "look", "again"))
				c.Advance(11 * time.Minute)
				if got := pvc(c).GetAnnotations()["serial"] + " " + conditionLine(obj(c), "Synced"); got != "2 True ReconcileSuccess" {
					t.Errorf("want the annotation of the other, got %s", got)
				}
			},
		},
		"WithoutDeleteThePVCStays": {
			reason: "[Observe, Create, Update]: the PVC outlives its Object, also when the provider was down meanwhile.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", withoutDelete(), pvcManifest("1Gi", nil, nil)))
				c.SetProviderDown(true)
				must(t, c.Delete(kindObject(), simulator.Namespace, "k9", metav1.DeletePropagationForeground))
				c.Advance(time.Minute)
				if obj(c) == nil {
					t.Error("the Object must wait with its finalizer")
				}
				c.SetProviderDown(false)
				c.Advance(17 * time.Second)
				if obj(c) != nil || pvc(c) == nil {
					t.Errorf("want the Object gone and the PVC there, got %v, %v", obj(c), pvc(c))
				}
			},
		},
		"WithDeleteThePVCGoesAfterItsFirst30Seconds": {
			reason: "An Object with Delete that is deleted in its first 30 s goes only after that time.",
			run: func(t *testing.T, c *cluster) {
				t.Helper()
				applied(t, c, objectFor("k9", everything(), pvcManifest("1Gi", nil, nil)))
				must(t, c.Delete(kindObject(), simulator.Namespace, "k9", ""))
				c.Advance(20 * time.Second)
				if obj(c) == nil || pvc(c) != nil {
					t.Errorf("after 20 s: want the Object and no PVC, got %v, %v", obj(c), pvc(c))
				}
				c.Advance(45 * time.Second)
				if obj(c) != nil {
					t.Error("after a minute the Object must be gone")
				}
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Log(tc.reason)
			c := newFake(t, &fake{}, nil)
			settled(t, c)
			tc.run(t, c)
		})
	}
}
