package backups_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const startsEmpty = "{schedule: '@daily', repositorySecret: {name: repository}, restoreOnCreate: false}"

var singleNode = system{chroma.GroupVersionKind(), "demo-backup", "storage: {size: 1Gi}"}

func forEachSystem(t *testing.T, test func(t *testing.T, of system)) {
	t.Helper()
	for kind, of := range map[string]system{"SingleNode": singleNode, "Distributed": distributed, "Vald": vald} {
		t.Run(kind, func(t *testing.T) {
			if of != singleNode {
				skip.Below(t, level.Merge)
			}
			test(t, of)
		})
	}
}

// createWith creates the composite with a spec.backup, and lets no time pass.
func createWith(t *testing.T, of system, backup string, r *repository, more ...string) *world {
	t.Helper()
	w := emptyWorld(t, of, withAgent)
	w.useRepository(r)
	w.file = w.file.With("spec", w.parse(strings.Join(append(more, of.spec, "backup: "+backup), "\n")))
	w.send()
	return w
}

func (w *world) restore(field string) string {
	return untyped.Text(w.composite(), "status", "restore", field)
}

func (w *world) nextRestoreID() string { return untyped.Text(w.composite(), "status", "nextRestoreID") }

// ask for a restore, and let no time pass.
func (w *world) ask(request chroma.RestoreRequest) {
	w.t.Helper()
	request.ID, request.Of, request.RepositorySecret = w.nextRestoreID(), name, "repository"
	text, err := json.Marshal(request)
	w.must(err)
	w.must(faults.Of(w.Cluster).Annotate(w.kind, namespace, name, chroma.AnnotationRestore, string(text)))
}

func (w *world) request(request chroma.RestoreRequest) {
	w.t.Helper()
	w.ask(request)
	w.wait()
}

// expectInUse checks that the restore has ended, and holds nothing back.
func (w *world) expectInUse(want string, texts ...string) {
	w.t.Helper()
	w.expect(finding.DataRestored, want, texts...)
	w.expect("Ready", "True Available")
	w.expect(finding.BackupReady, "Unknown BackupPending")
	if w.job().Spec.Suspend != nil || strings.HasPrefix(w.command(), "hold") || w.system != vald && !w.clientsReachServer() {
		w.t.Errorf("the backups or the clients are still held: %s", w.command())
	}
}

func (r *repository) snapshots() map[string]bool {
	written := map[string]bool{}
	for _, one := range r.writes {
		written[one.Snapshot] = true
	}
	return written
}

func TestRestoreOnCreate(t *testing.T) {
	skip.Below(t, level.Merge)
	forEachSystem(t, func(t *testing.T, of system) {
		t.Helper()
		for want, r := range map[string]*repository{
			"Restored":     {latest: "aaaa", lacksData: true, isNew: true},
			"StartedEmpty": {},
			"KeptData":     {latest: "aaaa", hasOtherData: true},
		} {
			w := createWith(t, of, scheduled, r)
			w.wait()
			w.expectInUse("True " + want)
			if wrote := len(r.writes) > 0; wrote != (want == "Restored") {
				t.Errorf("%s: wrote %v", want, r.writes)
			}
		}
	})
}

func TestNewObjectWaitsOnDoubt(t *testing.T) {
	skip.Below(t, level.All)
	for way, tc := range map[string]struct {
		correct func(w *world, r *repository)
		want    string
	}{
		"StoreReturns": {func(_ *world, r *repository) { r.planEnds = exit.Fine }, "True Restored"},
		"FieldIsFalse": {func(w *world, r *repository) {
			r.lacksData = false
			w.set("spec.backup.restoreOnCreate", "false")
		}, "Unknown RestoreCancelled"},
		"Cancelled": {func(w *world, r *repository) {
			r.lacksData = false
			w.ask(chroma.RestoreRequest{Cancel: true})
		}, "Unknown RestoreCancelled"},
		"OtherBackup": {func(w *world, r *repository) {
			w.request(chroma.RestoreRequest{Snapshot: "bbbb"})
			r.planEnds, r.latest = exit.Fine, ""
			w.ask(chroma.RestoreRequest{Snapshot: "bbbb"})
		}, "True Restored"},
	} {
		t.Run(way, func(t *testing.T) {
			forEachSystem(t, func(t *testing.T, of system) {
				t.Helper()
				r := &repository{latest: "aaaa", lacksData: true, isNew: true, planEnds: exit.Refused}
				w := createWith(t, of, scheduled, r)
				w.Advance(3 * time.Minute)
				w.expect(finding.DataRestored, "False RestoreBlocked", "the store does not answer")
				if len(w.Store().List(valdv1.GroupVersion().WithKind(valdv1.KindValdRelease), namespace)) > 0 {
					t.Error("Vald has started empty")
				}
				tc.correct(w, r)
				w.Advance(4 * time.Minute)
				w.expectInUse(tc.want)
			})
		})
	}
}

func TestRestoreOnCreateLeavesRunningObject(t *testing.T) {
	skip.Below(t, level.All)
	forEachSystem(t, func(t *testing.T, of system) {
		t.Helper()
		w := createWith(t, of, startsEmpty, &repository{latest: "aaaa"})
		w.wait()
		before := w.running()
		w.set("spec.backup.restoreOnCreate", "true")
		w.loseStatus()
		w.expectInUse("")
		if diff := cmp.Diff(before, w.running()); diff != "" {
			t.Errorf("Pods: -before, +after:\n%s", diff)
		}
	})
}

func (w *world) loseStatus() {
	w.t.Helper()
	object := w.composite().DeepCopy()
	delete(object.Object, "status")
	_, err := w.Store().Update(object, store.Options{Manager: "test", Subresource: "status"})
	w.must(err)
	w.wait()
}

func TestSourceComesBeforeRestoreOnCreate(t *testing.T) {
	skip.Below(t, level.All)
	r := &repository{latest: "aaaa", lacksData: true, isNew: true}
	of := singleNode
	of.spec = "storage: {size: 1Gi, source: {backup: {of: other, snapshot: bbbb, repositorySecret: {name: repository}}}}"
	w := createWith(t, of, scheduled, r, "gateway: {}", "access: {tokensSecret: {name: tokens}}")
	w.wait()
	w.expectInUse("True Restored", "Wrote bbbb")
	w.loseStatus()
	if len(r.writes) != 1 || r.writes[0].Of != "other" {
		t.Errorf("want one restore of other, got %+v", r.writes)
	}
}

func TestInterruptedRestoreContinuesItsBackup(t *testing.T) {
	forEachSystem(t, func(t *testing.T, of system) {
		t.Helper()
		r := &repository{latest: "aaaa", writeEnds: exit.Unhealthy}
		w := createWith(t, of, startsEmpty, r)
		w.wait()
		w.request(chroma.RestoreRequest{Snapshot: "latest"})
		w.expect(finding.DataRestored, "False RestoreIncomplete")
		w.expect(finding.BackupReady, "Unknown BackupHeld")
		w.loseStatus()

		// Neither a part of the backup nor a wrong request makes the object whole.
		r.latest, r.writeEnds = "bbbb", exit.Fine
		w.request(chroma.RestoreRequest{Snapshot: "latest", Choice: chroma.RestoreChoice{Collections: []string{"$(HOME)"}}})
		w.request(chroma.RestoreRequest{Snapshot: "yesterday"})
		w.expect(finding.DataRestored, "False RestoreIncomplete")
		if got := r.writes[len(r.writes)-1].Choice.Collections; !cmp.Equal(got, []string{"$$(HOME)"}) {
			t.Errorf("the kubelet would replace a part of %q", got)
		}
		w.request(chroma.RestoreRequest{Snapshot: "latest"})
		w.expectInUse("True Restored")
		if diff := cmp.Diff(map[string]bool{"aaaa": true}, r.snapshots()); diff != "" {
			t.Errorf("written backups: -want, +got:\n%s", diff)
		}
	})
}

func TestRestoreIntoServerInUse(t *testing.T) {
	skip.Below(t, level.All)
	forEachSystem(t, func(t *testing.T, of system) {
		t.Helper()
		r := &repository{latest: "aaaa", hasOtherData: true}
		w := createWith(t, of, startsEmpty, r)
		w.wait()
		w.request(chroma.RestoreRequest{Snapshot: "latest"})
		w.expectInUse("Unknown RestoreRefused", "other data")

		repairs := true
		w.Watch(func(store.Change) {
			if ready, _, _ := simulator.Condition(w.composite(), "Ready"); repairs && ready != "True" {
				t.Fatal("a repair has made the object unready")
			}
		})
		missing := chroma.RestoreRequest{Snapshot: "latest", Existing: chroma.KeepExisting}
		r.planEnds = exit.Error
		w.request(missing)
		w.expectInUse("Unknown RestoreRefused", "does not answer")
		r.planEnds, r.writeEnds = exit.Fine, exit.Error
		w.request(missing)
		w.expectInUse("False RestoreIncomplete")
		r.writeEnds = exit.Fine
		w.request(chroma.RestoreRequest{Snapshot: "latest", Existing: chroma.OverwriteExisting})
		w.expectInUse("True Restored")

		// The request takes effect once.
		repairs = false
		w.loseStatus()
		var overwrites []bool
		for _, one := range r.writes {
			overwrites = append(overwrites, one.Overwrite)
		}
		if diff := cmp.Diff([]bool{false, false, false, true}, overwrites); diff != "" {
			t.Errorf("overwrites: -want, +got:\n%s", diff)
		}
	})
}

func TestRestoreWaitsForRunningBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	r := &repository{latest: "aaaa"}
	w := createWith(t, vald, startsEmpty, r)
	w.wait()
	pod := store.Key{GVK: cluster.Pod(), Namespace: namespace, Name: "backup"}.Object(map[string]any{
		"spec": w.parse("{containers: [{name: backup, image: agent}]}"),
	})
	pod.SetLabels(w.pod().Labels)
	w.must(w.Apply(pod))
	w.request(chroma.RestoreRequest{Snapshot: "latest"})
	w.expect(finding.DataRestored, "False RestoreWaiting", "backups must stop")
	w.must(w.Delete(cluster.Pod(), namespace, "backup", metav1.DeletePropagationBackground))
	w.wait()
	w.expectInUse("True Restored")
}

func TestRestartedAgentOfValdIsFilledAgain(t *testing.T) {
	r := &repository{latest: "aaaa", lacksData: true}
	w := createWith(t, vald, scheduled, r)
	w.Until(1500, func() bool { return len(r.writes) > 0 })
	faults.Of(w.Cluster).SetCrossplaneDown(true)
	r.lacksData = faults.Of(w.Cluster).CrashPod(namespace, "vald-agent-1", 137, false)
	w.wait()
	faults.Of(w.Cluster).Heal()
	w.wait()
	if w.expectInUse("True Restored"); len(r.writes) != 2 {
		t.Errorf("want a second write, got %d", len(r.writes))
	}
}

func TestLostVolumeIsFilled(t *testing.T) {
	skip.Below(t, level.Merge)
	r := &repository{}
	w := createWith(t, singleNode, scheduled, r)
	w.wait()
	service := w.Get(store.Kind("v1", "Service"), namespace, "demo-rw").GetUID()
	request := chroma.RestoreRequest{Snapshot: "aaaa", LostPVC: untyped.Text(w.composite(), "status", "pvcUID")}
	w.request(request)
	w.expectInUse("Unknown RestoreRefused", "whose server is ready")

	w.must(w.Delete(cluster.PersistentVolumeClaim(), namespace, "demo-1", metav1.DeletePropagationBackground))
	w.must(w.Delete(cluster.Pod(), namespace, "demo-1", metav1.DeletePropagationBackground))
	w.wait()
	w.expect(finding.ServerReady, "False PVCLost", "kubectl chroma restore latest --into demo -n default")
	w.ask(request)
	w.Until(1500, func() bool { return w.Get(cluster.PersistentVolumeClaim(), namespace, "demo-1") != nil })
	r.lacksData, r.isNew, r.planEnds = true, true, exit.Error
	w.wait()
	w.loseStatus()
	r.planEnds = exit.Fine
	w.Advance(6 * time.Minute)
	w.expectInUse("True Restored", "Wrote aaaa")
	if w.Get(store.Kind("v1", "Service"), namespace, "demo-rw").GetUID() != service {
		t.Error("the Service was replaced")
	}
}

func TestRepeatChecksWronglyStoredRecords(t *testing.T) {
	skip.Below(t, level.Merge)
	r := &repository{latest: "aaaa", lacksData: true, writeEnds: exit.Unhealthy}
	w := createWith(t, vald, scheduled, r)
	w.wait()
	r.writeEnds, r.hasOtherData = exit.Fine, true
	w.request(chroma.RestoreRequest{Snapshot: "latest"})
	w.expect(finding.DataRestored, "False RestoreIncomplete", "other data")
	w.request(chroma.RestoreRequest{Snapshot: "latest", Existing: chroma.OverwriteExisting})
	w.expectInUse("True Restored")
}

func TestRestoreThatCannotStartReleasesBackups(t *testing.T) {
	skip.Below(t, level.Merge)
	for cause, block := range map[string]func(w *world) chroma.ServiceAccountName{
		"RefusedPod": func(*world) chroma.ServiceAccountName { return "typo" },
		"NoNode":     func(w *world) chroma.ServiceAccountName { faults.Of(w.Cluster).SetUnschedulable(true); return "" },
	} {
		t.Run(cause, func(t *testing.T) {
			w := createWith(t, vald, startsEmpty, &repository{latest: "aaaa"})
			w.wait()
			w.request(chroma.RestoreRequest{Snapshot: "latest", ServiceAccountName: block(w)})
			w.expect(finding.BackupReady, "Unknown BackupHeld")
			w.Advance(20 * time.Minute)
			w.expectInUse("Unknown RestoreRefused", "timed out")
		})
	}
}

func TestRequestLeavesFilledVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	w := createWith(t, singleNode, scheduled, &repository{})
	w.Repository = func([]string) (int32, string) { return 0, "Restored the files." }
	w.Until(1500, func() bool { return w.restore("message") != "" })
	w.request(chroma.RestoreRequest{Snapshot: "latest"})
	if w.expectInUse("True Restored"); w.restore("id") != chroma.RestoreOnCreate {
		t.Errorf("the request %s has replaced the restore", w.restore("id"))
	}
}

func TestHibernatedChromaRestoresWhenWoken(t *testing.T) {
	skip.Below(t, level.Merge)
	w := createWith(t, singleNode, scheduled, &repository{latest: "aaaa", lacksData: true, isNew: true}, "hibernate: true")
	w.wait()
	w.expect(finding.DataRestored, "Unknown RestoreWaiting")
	w.expect(finding.BackupReady, "Unknown BackupPending")
	w.set("spec.hibernate", "false")
	w.expectInUse("True Restored")
}

// TestRestoreSurvivesFaults disturbs restores at random. useRepository checks the rule.
func TestRestoreSurvivesFaults(t *testing.T) {
	skip.Below(t, level.Merge)
	forEachSystem(t, func(t *testing.T, of system) {
		t.Helper()
		for seed := range uint64(12) {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				if seed > 1 {
					skip.Below(t, level.All)
				}
				isNew := seed%2 == 0
				r := &repository{latest: "aaaa", lacksData: isNew, isNew: isNew, writeEnds: exit.Error}
				w := createWith(t, of, map[bool]string{true: scheduled, false: startsEmpty}[isNew], r)
				if !isNew {
					w.wait()
					w.ask(chroma.RestoreRequest{Snapshot: "latest"})
					w.Until(1500, func() bool { return w.restore("snapshot") != "" })
				}
				random := rand.New(rand.NewPCG(seed, 0))
				for range 30 {
					w.disturb(r, random)
					w.Advance(time.Duration(random.IntN(1<<random.IntN(16))) * time.Millisecond)
				}
				faults.Of(w.Cluster).Heal()
				r.planEnds, r.writeEnds = exit.Fine, exit.Fine
				w.Advance(8 * time.Minute)
				if w.expectInUse("True Restored"); len(r.snapshots()) != 1 {
					t.Errorf("want one backup, got %v", r.snapshots())
				}
			})
		}
	})
}

func (w *world) disturb(r *repository, random *rand.Rand) {
	f, coin := faults.Of(w.Cluster), random.IntN(3) == 0
	pod := []string{w.restore("pod"), w.restore("pod"), "demo-1", "vald-agent-0"}[random.IntN(4)]
	events := []func(){
		func() { r.latest = fmt.Sprintf("%08x", random.Uint32()) },
		func() { r.planEnds = map[bool]exit.Code{true: exit.Error}[coin] },
		func() { _ = w.Delete(cluster.Pod(), namespace, pod, metav1.DeletePropagationBackground) }, // It may not exist.
		func() { f.CrashPod(namespace, pod, 137, coin) },
		func() { f.EvictPod(namespace, w.restore("pod"), "Failed") },
		func() { f.CrashCrossplane(1+random.IntN(40), coin) },
		func() { f.SetFunctionDown(coin) },
		func() { f.SetNodeLost("node-1", coin) },
		f.Heal,
	}
	events[random.IntN(len(events))]()
}
