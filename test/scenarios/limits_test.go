package scenarios

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const (
	image122      = chromas + ":1.2.2"
	imagePreview2 = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.2"
)

// limits has a story for each excuse, in which the function breaks a rule.
func limits() map[excuse]func(*run) {
	return map[excuse]func(*run){
		excuseEditUnrecorded: func(r *run) {
			r.create(image122)
			r.SetProviderDown(true)
			r.must(r.SetImage(namespace, "demo-1", image159))
			r.Advance(time.Minute)
			r.must(r.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
			r.Advance(time.Minute)
			r.SetProviderDown(false)
			r.Advance(time.Minute)
			r.create(image122)
		},
		excuseEditBehindCache: func(r *run) {
			r.create(image141)
			r.FreezeCaches(kindPVC)
			r.must(r.SetImage(namespace, "demo-1", image159))
			r.Advance(time.Minute)
			r.recreate(image141, time.Minute)
		},
		excuseEditMistaken: func(r *run) {
			r.create(image122)
			r.SetImageFault(image158, simulator.ImageFault{Pull: true})
			r.did(r.ask(image158))
			r.reach(func() bool { return containerOf(r.Get(kindPod, namespace, "demo-1")).image == image158 })
			r.SetFunctionDown(true)
			r.must(r.SetImage(namespace, "demo-1", image141))
			r.Advance(time.Minute)
			r.did(r.running("demo") == image141)
			r.SetFunctionDown(false)
			r.did(r.clonePVC(nil))
			r.did(r.acceptPVC(nil))
			r.Advance(time.Minute)
			r.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
			r.did(r.ask(image159))
			r.Advance(time.Minute)
			r.SetImageFault(image158, simulator.ImageFault{})
			r.did(r.ask(image122))
			r.did(r.deletePod(nil))
		},
		excuseEditNeverStarted: func(r *run) {
			r.create(image122)
			r.SetImageFault(image141, simulator.ImageFault{Pull: true})
			r.must(r.SetImage(namespace, "demo-1", image141))
			r.Advance(time.Minute)
			r.did(r.deletePod(nil))
		},
		excuseRecordLost: func(r *run) {
			r.setAgent("Disabled")
			r.create(image159)
			r.did(r.clonePVC(nil))
			r.did(r.ask(image141))
			r.did(r.acceptPVC(nil))
			r.declareAs("chroma:1.4.1")
		},
		excuseClusterRestored: func(r *run) {
			r.setAgent("Disabled")
			r.create(image141)
			snapshot := r.snapshot()
			r.did(r.ask(image159))
			r.Advance(time.Minute)
			r.restoreObjects(snapshot)
		},
		excusePVCReplaced: func(r *run) {
			r.create(image141)
			r.FreezeCaches(kindPod)
			r.did(r.deletePVC(nil))
			r.did(r.deletePod(nil))
			r.reach(func() bool { return r.pvc("demo") == nil })
			r.restore(handedOver(), "1.5.9")
			r.reach(func() bool { return r.running("demo") == image141 })
		},
		excuseReadinessUnrecorded: func(r *run) {
			r.create(image141)
			r.did(r.ask(image159))
			r.reach(func() bool { return containerOf(r.Get(kindPod, namespace, "demo-1")).image == image159 })
			r.SetFunctionDown(true)
			r.reach(func() bool { return r.running("demo") == image159 })
			r.did(r.deletePod(nil))
			r.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
			r.did(r.ask(image141))
			r.Advance(10 * time.Second)
			r.SetFunctionDown(false)
		},
		excuseStartUnseen: func(r *run) {
			r.setAgent("Disabled")
			r.create(image141)
			upgraded := func() bool { return containerOf(r.Get(kindPod, namespace, "demo-1")).image == image159 }
			r.Admit(func(request *store.Request) error {
				if request.Key.GVK == kindChroma && request.Subresource == "status" && upgraded() {
					return store.NewConflict(request.Key)
				}
				return nil
			})
			r.did(r.ask(image159))
			r.reach(upgraded)
			r.SetFunctionDown(true)
			r.Advance(time.Minute)
			r.did(r.deletePod(nil))
			r.Advance(time.Minute)
			r.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: "Pod", Code: 403, Message: "denied request", Times: 3})
			r.SetFunctionDown(false)
			r.Advance(5 * time.Minute)
		},
		excuseStalePod: func(r *run) {
			r.create(image159)
			r.FreezeCaches(kindPod)
			r.HoldNextDecision(20 * time.Second)
			r.did(r.deletePod(nil))
		},
		excuseStalePVC: func(r *run) {
			finalizers := func(names ...string) {
				r.must(r.Edit(kindPVC, namespace, "demo-1", simulator.ManagerEdit, func(pvc *unstructured.Unstructured) { pvc.SetFinalizers(names) }))
			}
			r.create(image159)
			finalizers("example.org/backup")
			r.FreezeCaches(kindPVC)
			r.did(r.deletePVC(nil))
			r.did(r.deletePod(nil))
			r.Advance(time.Minute)
			finalizers()
		},
		excuseStaleNode: func(r *run) {
			r.create(image158)
			r.FreezeCaches(kindNamed("Node"))
			r.SetNodeLost("node-1", true)
			r.reach(func() bool { return r.away("node-1") })
			r.did(r.ask(image159))
		},
		excuseNameTaken: func(r *run) {
			r.FreezeCaches(kindNamed("ConfigMap"))
			r.createForeignConfig()
			r.create(image159)
		},
	}
}

// TestEachExcuseIsNeeded fails when the function no longer has a limit. Then remove the excuse, and the limit from the documentation.
func TestEachExcuseIsNeeded(t *testing.T) {
	skip.Below(t, level.All)
	stories := map[string]func(*run){}
	for e := range excuse(len(excuseNames)) {
		if stories[e.String()] = limits()[e]; limits()[e] == nil {
			t.Fatalf("the excuse %s has no story", e)
		}
	}
	for name, story := range stories {
		t.Run(name, func(t *testing.T) {
			r := newRun(t, 1, realFunction)
			story(r)
			r.Advance(time.Minute)
			r.check(t)
			if diff := cmp.Diff([]excuse{excuse(slices.Index(excuseNames[:], name))}, r.excuses()); diff != "" {
				t.Errorf("excuses: -want, +got:\n%s\n%s", diff, r.story())
			}
		})
	}
}

// TestSnapshotBeforeFirstServerLooksNew shows why ClusterRestored covers an emptied volume. The objects and the volume are then
// the same as before the first start, so whatever stopped this Pod would stop every new Chroma. A later snapshot has no excuse.
func TestSnapshotBeforeFirstServerLooksNew(t *testing.T) {
	skip.Below(t, level.Merge)
	type result struct {
		LooksAsBefore bool
		Running       string
		Excuses       []excuse
	}
	for name, tc := range map[string]struct {
		moment func(*run) bool
		want   result
	}{
		"FirstPodComposed": {func(r *run) bool { return r.pod("demo") != nil }, result{true, image159, []excuse{excuseClusterRestored}}},
		"FirstServerReady": {func(r *run) bool { return r.because(finding.ServerReady) == finding.PodReady }, result{}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRun(t, 1, realFunction)
			visible := func() []any {
				volume := ptr.Deref(r.demoVolume(), faults.Volume{Volume: &simulator.Volume{}})
				all := []any{*volume.Volume, volume}
				for _, object := range r.Objects() {
					object = object.DeepCopy()
					object.SetResourceVersion("")
					all = append(all, object)
				}
				return all
			}
			r.spec.Spec.Image = image159
			r.switchBackup(nil)
			r.spec.Spec.Backup.RestoreIfNew = new(false) // The story has no backup that could fill the volume.
			r.did(r.createXR(nil))
			r.reach(func() bool { return tc.moment(r) })
			snapshot, before := r.snapshot(), visible()
			r.Advance(3 * time.Minute)
			r.emptyVolume()
			r.restoreObjects(snapshot)
			looksAsBefore := reflect.DeepEqual(before, visible())
			r.Advance(3 * time.Minute)
			r.check(t)
			if diff := cmp.Diff(tc.want, result{looksAsBefore, r.running("demo"), r.excuses()}); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s", diff, r.story())
			}
		})
	}
}

// TestUncertainHistoryAllowsNothing plays stories in which the function cannot know what has run. It refuses, and names the next step.
func TestUncertainHistoryAllowsNothing(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		story func(*run)
		want  finding.Reason
	}{
		"VolumeContradictsDeclaration": {func(r *run) {
			r.create(image141)
			r.did(r.restoreBackup(nil))
			r.Advance(time.Minute)
			r.must(r.SetImage(namespace, "demo-1", preview3))
			r.Advance(time.Minute)
			r.recreate(preview3, time.Minute)
			r.declareAs("vecturadb:1.0.0-preview.3")
			r.reach(func() bool { return refusedByAgent(r) })
			r.did(r.ask(image141))
		}, finding.DataVersionUnknown},
		"EditWasNeverReady": {func(r *run) {
			r.create(image158)
			r.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
			r.must(r.SetImage(namespace, "demo-1", image159))
			r.Advance(time.Minute)
			r.did(r.deletePod(nil))
			r.did(r.ask(preview3))
		}, finding.ProductChangeNotKnown},
		"StatusLostLastReady": {func(r *run) {
			r.create(image141)
			r.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
			r.did(r.ask(image159))
			r.Advance(time.Minute)
			r.recreate(image122, time.Minute)
			r.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
		}, finding.DowngradeChangesFormat},
		"PermissionRevoked": {func(r *run) {
			r.create(imagePreview2)
			r.SetUnschedulable(true)
			r.annotate("demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue)
			r.did(r.ask(image159))
			r.Advance(10 * time.Second)
			r.recreate(image159, time.Minute) // Without the permission.
			r.SetUnschedulable(false)
		}, finding.ProductChange},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRun(t, 1, realFunction)
			tc.story(r)
			r.Advance(time.Minute)
			r.check(t)
			if diff := cmp.Diff([]any{tc.want, []excuse(nil)}, []any{r.because(finding.UpgradeBlocked), r.excuses()}); diff != "" {
				t.Errorf("the refusal and the excuses: -want, +got:\n%s\n%s", diff, r.story())
			}
		})
	}
}

func TestRemovedPermissionStopsPendingVersion(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, moment := range map[string]func(*run) bool{
		"OldPodRuns": func(r *run) bool { return r.chroma("demo").Status.DataAttempt != nil },
		"OldPodEnds": func(r *run) bool { return r.pod("demo").GetDeletionTimestamp() != nil },
	} {
		t.Run(name, func(t *testing.T) {
			r := newRun(t, 1, realFunction)
			r.setAgent("Disabled")
			r.create(imagePreview2)
			r.annotate("demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue)
			r.did(r.ask(image159))
			r.reach(func() bool { return moment(r) })
			r.annotate("demo", chroma.AnnotationAllowProductChange, "")
			r.Advance(3 * time.Minute)
			r.check(t)
			if diff := cmp.Diff(imagePreview2, r.running("demo")); diff != "" {
				t.Errorf("running image: -want, +got:\n%s\n%s", diff, r.story())
			}
		})
	}
}

func TestAcceptedCasesAreCounted(t *testing.T) {
	skip.Below(t, level.All)
	for counter, story := range map[string]func(*run){
		acceptedDeclarationIgnored: func(r *run) {
			r.setAgent("Disabled")
			r.create(image159)
			r.must(r.SetImage(namespace, "demo-1", "busybox:1"))
			r.Advance(time.Minute)
			r.SetFunctionDown(true)
			r.declareAs("chroma:1.5.90")
			r.declareAs("chroma:1.5.9")
			r.SetFunctionDown(false)
		},
		acceptedRecordUnknown: func(r *run) {
			r.create(image159)
			r.did(r.clonePVC(nil))
			r.did(r.acceptPVC(nil))
		},
	} {
		t.Run(counter, func(t *testing.T) {
			r := newRun(t, 1, realFunction)
			story(r)
			r.Advance(time.Minute)
			r.check(t)
			if r.counts[counter] == 0 {
				t.Errorf("the report does not count the case\n%s", r.story())
			}
		})
	}
}

// excuses that the checks have needed so far, other than for a version record that is too low.
func (r *run) excuses() []excuse {
	var used []excuse
	for e := range excuse(len(excuseNames)) {
		if r.counts[e.counter()] > 0 {
			used = append(used, e)
		}
	}
	return used
}

// createForeignConfig with the name that the Chroma needs.
func (r *run) createForeignConfig() {
	config := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "demo-config", "namespace": namespace}, "data": map[string]any{"mine": "yes"},
	}}
	r.must(r.Apply(config))
	r.oracle.foreign[r.Get(config.GroupVersionKind(), namespace, "demo-config").GetUID()] = true
}
