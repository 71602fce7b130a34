package releases_test

import (
	"path"
	"slices"
	"testing"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/apis/definition/validation"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/releases"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The API server refuses each server-side apply to a stored object that contradicts its schema, and drops unknown fields.
func TestDefinitionsAcceptStoredObjects(t *testing.T) {
	validators := map[string]*validation.Validator{}
	for name, kind := range map[string]definition.Kind{chroma.Kind: definition.KindChroma, valdv1.Kind: definition.KindValdOperatorRelease} {
		var err error
		if validators[name], err = validation.New(kind); err != nil {
			t.Fatal(err)
		}
	}
	forEachStored(t, func(t *testing.T, objects stored) {
		for _, object := range objects.without(func(o *unstructured.Unstructured) bool { return !isComposite(o) }) {
			validator := validators[object.GetKind()]
			if unknown, err := validator.UnknownFields(object.DeepCopy().Object); err != nil || len(unknown) > 0 {
				t.Errorf("%s has the unknown fields %v: %v", object.GetName(), unknown, err)
			}
			if problems := validator.Validate(object.DeepCopy().Object, nil); len(problems) > 0 {
				t.Errorf("%s is refused: %v", object.GetName(), problems)
			}
		}
	})
}

func TestUpgradeDisturbsNothing(t *testing.T) {
	cases := map[string]struct {
		// field of the status that shows today's form.
		field []string
		ready string
		// open says that the Chroma has clients that its manifest does not name.
		open bool
	}{
		"single":    {[]string{"pvcUID"}, "True Available", true},
		"lost":      {[]string{"pvcUID"}, "False Creating", true},
		"demo":      {[]string{"migratedVersion"}, "True Available", true},
		"search":    {[]string{"specHash"}, "True Available", false},
		"delivered": {[]string{"specHash"}, "True Available", false},
		"shared":    {[]string{"pvcUID"}, "True Available", false},
		"steps":     {[]string{"pvcUID"}, "True Available", true},
	}
	forEachStored(t, func(t *testing.T, objects stored) {
		for name, tc := range cases {
			if name == "shared" && isEarly(t) { // It has limited tokens and a gateway.
				continue
			}
			if name == "steps" && !releases.HasSteps(path.Base(t.Name())) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				r := objects.restore(t, name)
				r.settle()
				if diff := cmp.Diff([]string(nil), r.disturbances()); diff != "" {
					t.Errorf("writes: -want, +got:\n%s", diff)
				}
				if diff := cmp.Diff([]string{"True ReconcileSuccess", tc.ready}, []string{r.condition("Synced"), r.condition("Ready")}); diff != "" {
					t.Errorf("Synced and Ready: -want, +got:\n%s", diff)
				}
				if untyped.Text(r.xr(), append([]string{"status"}, tc.field...)...) == "" {
					t.Errorf("the status lacks %v", tc.field)
				}
				if got := untyped.At[bool](r.xr(), "status", "network", "openByDefault"); got != tc.open {
					t.Errorf("status.network.openByDefault: want %t, got %t", tc.open, got)
				}
				for field, before := range untyped.At[map[string]any](objects.composite(name), "status") {
					now := untyped.At[any](r.xr(), "status", field)
					if to := map[string]string{"claimUID": "pvcUID", "acceptedClaim": "acceptedPVC"}[field]; to != "" {
						if moved := untyped.At[any](r.xr(), "status", to); now != nil || moved != before {
							t.Errorf("want %v only in status.%s, got %v there, and %v in status.%s", before, to, moved, now, field)
						}
					} else if now == nil {
						t.Errorf("status.%s is gone. It was %v", field, before)
					}
				}
			})
		}
	})
}

func isObjectWithRole(roles ...string) func(*unstructured.Unstructured) bool {
	return func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Object" && slices.Contains(roles, o.GetAnnotations()["crossplane.io/composition-resource-name"])
	}
}

// objectRoles of all releases.
func objectRoles() []string {
	return []string{chroma.RolePVC, chroma.RoleLedger, chroma.FormerRolePVC, chroma.FormerRoleLedger}
}

func TestRetainTakesEffectAfterUpgrade(t *testing.T) {
	cases := map[string]struct {
		reason       string
		deletedRoles []string
		settlesFirst bool
	}{
		"AfterTheUpgrade": {reason: "The field manager of the earlier Object has set the owner.", settlesFirst: true},
		"WithTheUpgrade":  {reason: "One commit can change the packages and the Chroma."},
		"ObjectsDeleted":  {reason: "Release B deletes the Objects of release A. Their field managers stay.", deletedRoles: objectRoles(), settlesFirst: true},
	}
	forEachStored(t, func(t *testing.T, objects stored) {
		for name, tc := range cases {
			t.Run(name, func(t *testing.T) {
				r := objects.without(isObjectWithRole(tc.deletedRoles...)).restore(t, "single")
				owners := func() int { return len(r.get("v1", "PersistentVolumeClaim", "single-1").GetOwnerReferences()) }
				if tc.settlesFirst {
					r.settle()
				}
				if got := owners(); got != 1 {
					t.Errorf("with the policy Delete, the PVC has %d owners", got)
				}
				r.edit(func(xr *unstructured.Unstructured) {
					untyped.At[map[string]any](xr, "spec")["pvcDeletionPolicy"] = "Retain"
				})
				var composed []string
				for _, object := range r.Store().List(store.Kind("kubernetes.m.crossplane.io/v1alpha1", "Object"), "") {
					composed = append(composed, object.GetName())
				}
				want := []any{0, "Retain", []string{"single-pvc", "single-version-record"}, []string(nil)}
				if diff := cmp.Diff(want, []any{owners(), untyped.Text(r.xr(), "status", "pvcDeletionPolicy"), composed, r.disturbances()}); diff != "" {
					t.Errorf("\n%s\nowners, policy, Objects and other writes: -want, +got:\n%s", tc.reason, diff)
				}
			})
		}
	})
}

func TestLostPVCStaysLostAfterUpgrade(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		withoutStatus bool
		deletedRoles  []string
	}{
		"BothKnow":           {},
		"OnlyTheStatusKnows": {deletedRoles: objectRoles()},
		"OnlyTheObjectsKnow": {withoutStatus: true},
	}
	forEachStored(t, func(t *testing.T, objects stored) {
		status := untyped.At[map[string]any](objects.composite("lost"), "status")
		lost, _ := status["pvcUID"].(string)
		if lost == "" {
			lost, _ = status["claimUID"].(string)
		}
		for name, tc := range cases {
			t.Run(name, func(t *testing.T) {
				xr := objects.composite("lost").DeepCopy()
				if tc.withoutStatus {
					delete(xr.Object, "status")
				}
				others := objects.without(isObjectWithRole(tc.deletedRoles...)).without(func(o *unstructured.Unstructured) bool { return o.GetUID() == xr.GetUID() })
				r := append(others, xr).restore(t, "lost")
				r.settle()
				if diff := cmp.Diff([]any{"False PVCLost", []string(nil)}, []any{r.condition("ServerReady"), r.disturbances()}); diff != "" {
					t.Fatalf("ServerReady and writes: -want, +got:\n%s", diff)
				}
				if got := untyped.Text(r.xr(), "status", "pvcUID"); got != lost {
					t.Errorf("status.pvcUID: want %q, got %q", lost, got)
				}

				if err := faults.Of(r.Cluster).Annotate(r.key.GVK, r.key.Namespace, r.key.Name, chroma.AnnotationAcceptPVC, "new/"+lost); err != nil {
					t.Fatal(err)
				}
				r.settle()
				pvc := r.get("v1", "PersistentVolumeClaim", "lost-1")
				if pvc == nil || r.get("v1", "Pod", "lost-1") == nil {
					t.Fatalf("want a new PVC and a Pod, got ServerReady %s", r.condition("ServerReady"))
				}
				want := map[string]string{"pvcUID": string(pvc.GetUID()), "claimUID": "", "acceptedPVC": "new/" + lost, "acceptedClaim": ""}
				for field, value := range want {
					if got := untyped.Text(r.xr(), "status", field); got != value {
						t.Errorf("status.%s: want %q, got %q", field, value, got)
					}
				}
			})
		}
	})
}

func TestLostPodReturnsAfterUpgrade(t *testing.T) {
	skip.Below(t, level.Merge)
	forEachStored(t, func(t *testing.T, objects stored) {
		r := objects.without(func(o *unstructured.Unstructured) bool { return o.GetKind() == "Pod" && o.GetName() == "single-1" }).restore(t, "single")
		r.settle()
		if !slices.Contains(r.disturbances(), "created Pod "+r.key.Namespace+"/single-1") {
			t.Errorf("want a new Pod, got %v and ServerReady %s", r.disturbances(), r.condition("ServerReady"))
		}
	})
}

// A new Object would be a new field manager, which cannot remove what the earlier one has set.
func TestDeliveredValdLosesFieldAfterUpgrade(t *testing.T) {
	forEachStored(t, func(t *testing.T, objects stored) {
		r := objects.restore(t, "delivered")
		r.settle()
		timeZone := func() string {
			return untyped.Text(r.get("vald.vdaas.org/v1", "ValdRelease", r.key.Namespace+"-seoul"), "spec", "defaults", "time_zone")
		}
		if got := timeZone(); got != "Asia/Seoul" {
			t.Fatalf("want the time zone of the overlay, got %q", got)
		}
		r.edit(func(xr *unstructured.Unstructured) {
			untyped.At[map[string]any](xr, "spec", "vectorEngine", "vald", "overlay", "spec", "defaults")["time_zone"] = nil
		})
		if got := timeZone(); got != "" {
			t.Errorf("the overlay removes the time zone, but the ValdRelease has %q", got)
		}
	})
}

// Today's function is the older one here: a later release has added a resource, and the user goes back.
func TestRollbackKeepsResourcesOfLaterRelease(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]map[string]any{
		"single": {chroma.LabelChroma: "single"},
		"demo":   {chroma.LabelChroma: "demo"},
		"search": {valdv1.LabelManagedResource: "ConfigMap"},
	}
	forEachStored(t, func(t *testing.T, objects stored) {
		for name, labels := range cases {
			t.Run(name, func(t *testing.T) {
				r := objects.restore(t, name)
				config := func(by string) *fnv1.Resource {
					manifest, err := structpb.NewStruct(map[string]any{
						"apiVersion": "v1", "kind": "ConfigMap",
						"metadata": map[string]any{"name": "later", "labels": labels}, "data": map[string]any{"by": by},
					})
					if err != nil {
						t.Fatal(err)
					}
					return &fnv1.Resource{Resource: manifest, Ready: fnv1.Ready_READY_TRUE}
				}
				author := func() string {
					r.ReconcileAll(simulator.ActorCrossplane)
					r.settle()
					return untyped.Text(r.get("v1", "ConfigMap", "later"), "data", "by")
				}
				r.around = func(_ *fnv1.RunFunctionRequest, call func() *fnv1.RunFunctionResponse) *fnv1.RunFunctionResponse {
					response := call()
					response.Desired.Resources["later"] = config("release")
					return response
				}
				got := []string{author()}
				r.around = nil
				got = append(got, author())
				// An earlier step of the pipeline with the same labels still decides about its resource.
				r.around = func(request *fnv1.RunFunctionRequest, call func() *fnv1.RunFunctionResponse) *fnv1.RunFunctionResponse {
					before := request.GetDesired()
					defer func() { request.Desired = before }()
					request.Desired = &fnv1.State{Resources: map[string]*fnv1.Resource{"later": config("step")}}
					return call()
				}
				if diff := cmp.Diff([]string{"release", "release", "step"}, append(got, author())); diff != "" {
					t.Errorf("the ConfigMap with the later release, after the rollback, and with an earlier step: -want, +got:\n%s", diff)
				}
			})
		}
	})
}
