package backups_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withLastingData returns a world whose data outlasts the composite. The simulator creates neither the PVCs of a
// StatefulSet nor the ServiceAccount default.
func withLastingData(t *testing.T, of system, backup string, r *repository) *world {
	t.Helper()
	w := emptyWorld(t, of, withAgent)
	w.useRepository(r)
	w.must(w.Apply(store.Key{GVK: cluster.ServiceAccount(), Namespace: namespace, Name: "default"}.Object(nil)))
	w.file = w.file.With("spec", w.parse(of.spec+"\nbackup: "+backup))
	if of != vald {
		w.send()
		return w
	}
	w.file = w.file.With("spec.vectorEngine.vald.agent.persistentVolume", w.parse("{enabled: true, storageClass: standard}"))
	w.send()
	w.Until(1500, func() bool { return w.Get(cluster.Pod(), namespace, "vald-agent-0") != nil })
	for _, agent := range []string{"vald-agent-0", "vald-agent-1"} {
		pvc := store.Key{GVK: cluster.PersistentVolumeClaim(), Namespace: namespace, Name: "vald-agent-pvc-" + agent}.Object(map[string]any{
			"spec": w.parse("{accessModes: [ReadWriteOnce], storageClassName: standard, resources: {requests: {storage: 1Gi}}}"),
		})
		pvc.SetLabels(map[string]string{values.LabelApp: "vald-agent"})
		pvc.SetAnnotations(map[string]string{valdv1.AnnotationDimension: "3", valdv1.AnnotationDistanceType: "l2", valdv1.AnnotationObjectType: "float"})
		w.must(w.Apply(pvc))
	}
	return w
}

func (w *world) deleteComposite(how metav1.DeletionPropagation) {
	w.t.Helper()
	w.must(w.Delete(w.kind, namespace, name, how))
	w.Until(1500, func() bool { return w.composite() == nil })
	if w.system == vald { // The simulator creates the Pods of a Vald only once, so the old ones must be gone.
		w.wait()
	}
}

// replaceBackup differs from set, which merges.
func (w *world) replaceBackup(backup string) {
	w.t.Helper()
	unstructured.RemoveNestedField(w.file, "spec", "backup")
	w.set("spec.backup", backup)
}

func (w *world) marks() (names []string) {
	for _, configMap := range w.Store().List(cluster.ConfigMap(), namespace) {
		if strings.HasSuffix(configMap.GetName(), "-unfinished-restore") {
			names = append(names, configMap.GetName())
		}
	}
	return names
}

// interrupted returns a world in which the composite was deleted with a part of the backup aaaa.
func interrupted(t *testing.T, of system, isRequested bool, how metav1.DeletionPropagation) (*world, *repository) {
	t.Helper()
	r := &repository{latest: "aaaa", lacksData: !isRequested, isNew: !isRequested, writeEnds: exit.Error}
	w := withLastingData(t, of, map[bool]string{true: startsEmpty, false: scheduled}[isRequested], r)
	if w.wait(); isRequested {
		w.ask(chroma.RestoreRequest{Snapshot: "latest"})
	}
	if !w.Until(3000, func() bool { return r.hasPart }) {
		t.Fatalf("the restore has written nothing: %v", w.composite().Object["status"])
	}
	w.deleteComposite(how)
	r.latest, r.writeEnds = "bbbb", exit.Fine
	return w, r
}

func TestNextObjectFinishesInterruptedRestore(t *testing.T) {
	for how, least := range map[metav1.DeletionPropagation]level.Level{
		metav1.DeletePropagationBackground: level.Merge, metav1.DeletePropagationForeground: level.All,
	} {
		t.Run(string(how), func(t *testing.T) {
			skip.Below(t, least)
			forEachSystem(t, func(t *testing.T, of system) {
				t.Helper()
				w, r := interrupted(t, of, false, how)
				w.send()
				w.Advance(4 * time.Minute)
				w.expectInUse("True Restored", "Wrote aaaa")
				if diff := cmp.Diff(map[string]bool{"aaaa": true}, r.snapshots()); diff != "" || len(w.marks()) > 0 {
					t.Errorf("want no mark, got %v. Written backups: -want, +got:\n%s", w.marks(), diff)
				}
			})
		})
	}
}

func TestNextObjectRefusesPartOfBackup(t *testing.T) {
	skip.Below(t, level.All)
	finish := chroma.RestoreRequest{Snapshot: "aaaa"}
	for way, tc := range map[string]struct {
		isRequested bool
		// backup is that of the next object.
		backup       string
		hasOtherData bool
		text         string
		answer       chroma.RestoreRequest
		want         string
	}{
		"ChosenByUser": {true, scheduled, false, "kubectl chroma restore aaaa --of demo --secret repository --into ", finish, "True Restored"},
		"FieldIsFalse": {false, startsEmpty, false, "kubectl chroma restore aaaa --of default/demo --secret repository --into ", finish, "True Restored"},
		"Cancelled":    {true, scheduled, false, "interrupted", chroma.RestoreRequest{Cancel: true}, "Unknown RestoreCancelled"},
		"OtherData":    {false, scheduled, true, "other data", chroma.RestoreRequest{Cancel: true}, "Unknown RestoreCancelled"},
	} {
		t.Run(way, func(t *testing.T) {
			forEachSystem(t, func(t *testing.T, of system) {
				t.Helper()
				w, r := interrupted(t, of, tc.isRequested, metav1.DeletePropagationBackground)
				w.wait()
				r.isNew, r.hasOtherData, r.writes = true, tc.hasOtherData, nil
				w.replaceBackup(tc.backup)
				w.deleteComposite(metav1.DeletePropagationBackground) // The mark also outlasts the object that has found it.
				w.apply()
				if w.expect(finding.DataRestored, "False RestoreIncomplete", tc.text); len(r.writes) > 0 {
					t.Errorf("want no write, got %+v", r.writes)
				}

				r.lacksData = !tc.answer.Cancel
				w.request(tc.answer)
				w.expectInUse(tc.want)
				w.deleteComposite(metav1.DeletePropagationBackground)
				if len(w.marks()) > 0 {
					t.Errorf("the mark has outlasted the restore: %v", w.marks())
				}
			})
		})
	}
}

// A server creates its database before the function has read that records are due.
func TestNextObjectKnowsDatabaseThatAwaitsRecords(t *testing.T) {
	skip.Below(t, level.Merge)
	r := &repository{latest: "aaaa", lacksData: true, isNew: true}
	w := withLastingData(t, singleNode, scheduled, r)
	w.Until(1500, func() bool { return w.Get(cluster.Pod(), namespace, "demo-1") != nil })
	faults.Of(w.Cluster).SetFunctionDown(true)
	w.wait()
	w.deleteComposite(metav1.DeletePropagationBackground)
	faults.Of(w.Cluster).Heal()
	w.send()
	w.Advance(4 * time.Minute)
	w.expectInUse("True Restored", "Wrote aaaa")
}

func TestMarkEndsWithItsVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	w, r := interrupted(t, singleNode, true, metav1.DeletePropagationBackground)
	w.must(w.Delete(cluster.PersistentVolumeClaim(), namespace, "demo-1", metav1.DeletePropagationBackground))
	if w.wait(); len(w.marks()) > 0 {
		t.Errorf("want no mark, got %v", w.marks())
	}
	r.hasPart = false
	w.replaceBackup(scheduled)
	w.expectInUse("True Restored", "Wrote bbbb")
}

// An earlier release has treated a missing field like false.
func TestExistingObjectBeginsNoRestore(t *testing.T) {
	skip.Below(t, level.All)
	for state, reach := range map[string]func(w *world){
		"Ready":       func(w *world) { w.wait() },
		"Starting":    func(w *world) { faults.Of(w.Cluster).SetUnschedulable(true); w.wait() },
		"FirstStatus": func(w *world) { w.Until(1500, func() bool { return w.nextRestoreID() != "" }) },
	} {
		t.Run(state, func(t *testing.T) {
			forEachSystem(t, func(t *testing.T, of system) {
				t.Helper()
				w := createWith(t, of, startsEmpty, &repository{latest: "aaaa", planEnds: exit.Error})
				reach(w)
				before := w.running()
				w.replaceBackup(scheduled)
				if of != distributed || state != "Starting" { // Before its migration, only the status tells it from a new Chroma.
					w.loseStatus()
				}
				faults.Of(w.Cluster).Heal()
				w.Advance(4 * time.Minute)
				w.expectInUse("")
				for pod, uid := range before {
					if after, exists := w.running()[pod]; exists && after != uid {
						t.Errorf("Pod %s was replaced", pod)
					}
				}
			})
		})
	}
}

func TestNewChromaWithoutAgentNamesWayToStart(t *testing.T) {
	skip.Below(t, level.Merge)
	w := emptyWorld(t, singleNode, "agent: {mode: Disabled}")
	w.set("spec", singleNode.spec+"\nbackup: "+scheduled)
	w.expect(finding.ServerReady, "False RestoreNeedsAgent", `{"spec":{"backup":{"restoreOnCreate":false}}}`)
	w.set("spec.backup.restoreOnCreate", "false")
	w.expect("Ready", "True Available")
}
