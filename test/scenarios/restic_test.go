package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/versions"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func withBackup(c *chroma.Chroma) {
	c.Spec.Backup = &chroma.Backup{Schedule: "0 3 * * *", RepositorySecret: chroma.SecretReference{Name: "demo-backup"}}
}

func restored(c *chroma.Chroma) {
	c.Spec.Storage = storageOf("10Gi")
	c.Spec.Storage.Source = &chroma.StorageSource{Backup: chroma.BackupSource{
		RepositorySecret: chroma.SecretReference{Name: "demo-backup"}, Of: "demo", Snapshot: "latest",
	}}
}

// TestBackupPasswordReachesOnlyItsPods: the server's Pod gets it with spec.backup, and loses it with spec.backup.
func TestBackupPasswordReachesOnlyItsPods(t *testing.T) {
	w := newWorld(t, nil)
	cronJob := func() *batchv1.CronJob {
		return decode[batchv1.CronJob](t, w.Get(batchv1.SchemeGroupVersion.WithKind("CronJob"), namespace, "demo-backup"))
	}
	knows := func() bool {
		return slices.ContainsFunc(w.pod("demo").Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil })
	}
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	if knows() {
		t.Error("without backups, the server's Pod gets a Secret")
	}
	w.addSecret("demo-backup")
	w.apply(chromaOf("demo", image159, withBackup))
	w.settle()
	w.want("demo", finding.BackupReady, metav1.ConditionUnknown, finding.BackupPending)
	job := cronJob()
	if job == nil || !knows() {
		t.Fatalf("want a CronJob, and the password for the agent, got %v", job)
	}
	for _, volume := range job.Spec.JobTemplate.Spec.Template.Spec.Volumes {
		if volume.PersistentVolumeClaim != nil {
			t.Error("the backup mounts a PVC, so it can keep the server from moving")
		}
	}
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { withBackup(c); c.Spec.Hibernate = true }))
	w.settle()
	if job := cronJob(); job.Spec.Suspend == nil || !*job.Spec.Suspend {
		t.Error("want no backups of a stopped server")
	}
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	if job := cronJob(); job != nil || knows() {
		t.Errorf("without a backup in the spec: want no CronJob and no Secret, got %v", job)
	}
	w.want("demo", finding.BackupReady, metav1.ConditionUnknown, finding.BackupDisabled)
}

// TestMissingBackupSecretIsReported before the first Job. The server starts without it.
func TestMissingBackupSecretIsReported(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image159, withBackup))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.BackupReady, metav1.ConditionFalse, finding.BackupNeedsSecret)
	w.says(finding.BackupReady, "kubectl create secret generic demo-backup -n default")
	w.addSecret("demo-backup")
	w.Advance(12 * time.Second)
	w.want("demo", finding.BackupReady, metav1.ConditionUnknown, finding.BackupPending)
}

// TestBackupResultsOutliveTheirPods, and only a complete backup becomes status.backup.
func TestBackupResultsOutliveTheirPods(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.addSecret("demo-backup")
	w.apply(chromaOf("demo", image159, withBackup))
	w.settle()
	for _, attempt := range []struct {
		phase    corev1.PodPhase
		message  string
		want     string
		complete bool
	}{
		{corev1.PodFailed, "wrong password", "False BackupFailed", false},
		{corev1.PodFailed, `{"snapshot":"aaaa","time":"NOW","size":1,"incomplete":["notes"]}`, "False BackupIncomplete", false},
		{corev1.PodSucceeded, `{"snapshot":"bbbb","time":"NOW","size":1}`, "True BackupSucceeded", true},
	} {
		w.endBackup(attempt.phase, strings.Replace(attempt.message, "NOW", w.Now().UTC().Format(time.RFC3339), 1))
		w.settle()
		w.must(w.Delete(kindPod, namespace, "backup", metav1.DeletePropagationBackground))
		w.settle()
		if got, saved := w.condition("demo", finding.BackupReady), w.chroma("demo").Status.Backup; got != attempt.want || (saved != nil) != attempt.complete {
			t.Errorf("after %s: want %s, got %s and the backup %+v", attempt.message, attempt.want, got, saved)
		}
	}
}

// endBackup creates the Pod "backup" as it is after its end. The simulator runs no Jobs.
func (w *world) endBackup(phase corev1.PodPhase, message string) {
	w.t.Helper()
	pod := store.Key{GVK: kindPod, Namespace: namespace, Name: "backup"}.Object(map[string]any{
		"spec": map[string]any{"containers": []any{map[string]any{"name": chroma.ComponentBackup, "image": agentImage}}},
	})
	pod.SetLabels(backup.Labels("demo"))
	w.apply(pod)
	pod = w.Get(kindPod, namespace, "backup")
	pod.Object["status"] = map[string]any{"phase": string(phase), "containerStatuses": []any{map[string]any{
		"name": chroma.ComponentBackup, "state": map[string]any{"terminated": map[string]any{"message": message}},
	}}}
	_, err := w.Store().Update(pod, store.Options{Manager: "kubelet", Subresource: "status"})
	w.must(err)
}

// TestHibernationStopsBackups although the running Pod has no agent. They start again with the agent.
func TestHibernationStopsBackups(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	suspended := func() bool {
		job := decode[batchv1.CronJob](t, w.Get(batchv1.SchemeGroupVersion.WithKind("CronJob"), namespace, "demo-backup"))
		return job.Spec.Suspend != nil && *job.Spec.Suspend
	}
	w.apply(chromaOf("demo", image159, withBackup))
	w.settle()
	w.setAgent("Disabled")
	w.restart()
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { withBackup(c); c.Spec.Hibernate = true }))
	w.settle()
	if !suspended() {
		t.Error("the backups of a stopped server fail each night")
	}
	w.setAgent("Enabled")
	w.apply(chromaOf("demo", image159, withBackup))
	w.settle()
	if suspended() || w.running("demo") == "" {
		t.Error("after the Chroma woke up, there are no backups")
	}
}

func TestOnlyTheFirstPodRestores(t *testing.T) {
	skip.Below(t, level.Merge)
	names := func(w *world) (names []string) {
		for _, container := range w.pod("copy").Spec.InitContainers {
			names = append(names, container.Name)
		}
		return names
	}
	w := newWorld(t, nil)
	w.apply(chromaOf("copy", image158, restored))
	w.settle()
	if diff := cmp.Diff([]string{"restore", "prepare"}, names(w)); diff != "" {
		t.Errorf("the first Pod: -want, +got:\n%s", diff)
	}
	w.apply(chromaOf("copy", image159, restored))
	w.settle()
	if got := names(w); slices.Contains(got, "restore") || w.running("copy") != image159 {
		t.Errorf("the next Pod: want no restore, got %v", got)
	}

	w = newWorld(t, nil)
	w.setAgent("Disabled")
	w.apply(chromaOf("copy", image159, restored))
	w.settle()
	w.want("copy", finding.ServerReady, metav1.ConditionFalse, finding.RestoreNeedsAgent)
	if w.pod("copy") != nil {
		t.Error("the server started without its data")
	}
}

// TestRestoreRefusesOlderVersion than the one in the backup. Data that never had the agent shows only its format.
func TestRestoreRefusesOlderVersion(t *testing.T) {
	skip.Below(t, level.All)
	first, _ := compatibility.ParseVersion(chroma.ProductChroma, "1.5.0")
	for name, tc := range map[string]struct {
		record  *versions.Record
		running string
	}{
		"OfTheAgent": {running: image159},
		"Format":     {record: &versions.Record{Highest: []compatibility.Version{first}, Starts: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			volume := w.Volume(w.pvc("demo").GetUID())
			if tc.record != nil {
				volume.Record = *tc.record
			}
			w.BackUp(w.pvc("demo").GetUID(), "demo")
			w.apply(chromaOf("copy", image141, restored))
			w.settle()
			w.want("copy", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
			if got := w.running("copy"); got != tc.running {
				t.Errorf("want %q running, got %q", tc.running, got)
			}
			w.apply(chromaOf("copy", image158, restored))
			w.annotate("copy", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
			w.settle()
			if got := w.running("copy"); got != image158 {
				t.Errorf("after the correction: want %s running, got %q: %s", image158, got, w.condition("copy", finding.ServerReady))
			}
		})
	}
}

// TestRestoreStartsVersionOfBackup if the default image is older. The image comes from the repository of the default one, which can be a mirror.
func TestRestoreStartsVersionOfBackup(t *testing.T) {
	skip.Below(t, level.All)
	const mirror = "registry.example.org/search/database"
	w := ready(t, image159)
	w.BackUp(w.pvc("demo").GetUID(), "demo")
	images, err := structpb.NewValue(map[string]any{
		"default": mirror + ":1.5.8", "allowed": []any{mirror}, "products": map[string]any{mirror: "chroma"},
	})
	w.must(err)
	w.input.Fields["images"] = images
	w.apply(chromaOf("copy", "", restored))
	w.settle()
	w.want("copy", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("copy", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got := w.running("copy"); got != mirror+":1.5.9" {
		t.Errorf("want the version of the backup, got %q", got)
	}
}

// TestServerWaitsForRestore, however long the agent does not work: Chroma would create an empty database.
func TestServerWaitsForRestore(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.SetImageFault(agentImage, simulator.ImageFault{Exits: true, ExitCode: 1})
	w.apply(chromaOf("copy", image159, restored))
	w.Advance(30 * time.Minute)
	w.want("copy", finding.ServerReady, metav1.ConditionFalse, finding.RestoreFailed)
	for _, volume := range w.Volumes() {
		if len(volume.Openings) > 0 {
			t.Error("a server opened the volume before the backup was restored")
		}
	}
	w.SetImageFault(agentImage, simulator.ImageFault{})
	w.settle()
	w.want("copy", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}

// TestDeclaredVersionKeepsRestore: the user declared the image of a Pod that never started, so the volume is still empty.
func TestDeclaredVersionKeepsRestore(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
	w.apply(chromaOf("demo", image159, restored))
	w.settle()
	w.edit(chromas + ":latest")
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+w.chroma("demo").Status.DataVersionUnknownIncident)
	w.settle()
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.SetImageFault(agentImage, simulator.ImageFault{})
	w.apply(chromaOf("demo", image159, restored))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if first := w.pod("demo").Spec.InitContainers[0].Name; first != "restore" {
		t.Errorf("the server started without the data of the backup: the first container is %s", first)
	}
}

// TestDeclaredVersionIsNotOfBackup: the user declared the image of a Pod that never started, so the agent still judges the backup.
func TestDeclaredVersionIsNotOfBackup(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct{ edited, declared string }{
		"OtherProduct":  {edited: preview3, declared: "1.0.0-preview.3"},
		"TestedVersion": {edited: chromas + ":latest", declared: "1.5.9"},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image158)
			w.BackUp(w.pvc("demo").GetUID(), "demo")
			w.deleteChroma("demo", metav1.DeletePropagationBackground)
			w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
			w.apply(chromaOf("demo", image158, restored))
			w.settle()
			w.edit(tc.edited)
			w.annotate("demo", chroma.AnnotationDeclaredDataVersion, tc.declared+"/"+w.chroma("demo").Status.DataVersionUnknownIncident)
			w.settle()
			w.SetImageFault(agentImage, simulator.ImageFault{})
			w.apply(chromaOf("demo", preview3, restored))
			w.settle()
			if incident := w.chroma("demo").Status.DataVersionUnknownIncident; tc.edited == preview3 {
				w.says(finding.UpgradeBlocked, "The agent found that Chroma 1.5.8 opened the volume last")
				w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "chroma:1.5.8/"+incident)
				w.settle()
			}
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChangeNotKnown)
			if w.running("demo") == preview3 {
				t.Errorf("VecturaDB opened data of Chroma 1.5.8, which was never tested")
			}
		})
	}
}

// TestManualEditOfRestoredServerCounts: VecturaDB opened the restored data, which the volume does not show. Chroma must not follow without a permission.
func TestManualEditOfRestoredServerCounts(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image158)
	w.BackUp(w.pvc("demo").GetUID(), "demo")
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	for _, image := range []string{image158, preview3} {
		w.SetImageFault(image, simulator.ImageFault{Exits: true, ExitCode: 1})
	}
	w.apply(chromaOf("demo", image158, restored))
	w.settle()
	w.edit(preview3)
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "vecturadb:1.0.0-preview.3/"+w.chroma("demo").Status.DataVersionUnknownIncident)
	w.apply(chromaOf("demo", preview3, restored))
	w.settle()
	w.SetImageFault(image158, simulator.ImageFault{})
	w.apply(chromaOf("demo", image158, restored))
	w.settle()
	if w.running("demo") == image158 {
		t.Error("Chroma opened data of VecturaDB without a permission")
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChangeNotKnown)
}

// TestReadyServerNeedsNoRestore: a user declared the version of the retained volume, so only status.image shows that it has data.
func TestReadyServerNeedsNoRestore(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	w.edit(chromas + ":latest")
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+w.chroma("demo").Status.DataVersionUnknownIncident)
	w.settle()
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.apply(chromaOf("demo", image159, restored))
	w.reach(func() bool { return w.condition("demo", finding.ServerReady) == "True PodReady" })
	w.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
	if took := w.restart(); took > withoutAgentWithin {
		t.Errorf("the server waited %s for the agent", took)
	}
}

// TestUnstartedWebhookImageKeepsRestore: a webhook set another version on a Pod that never started, so the volume is still empty.
func TestUnstartedWebhookImageKeepsRestore(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetUnschedulable(true)
	w.SetImageWebhook(func(string) string { return image159 }, false)
	w.apply(chromaOf("demo", image158, restored))
	w.settle()
	w.losePod()
	w.SetUnschedulable(false)
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if first := w.pod("demo").Spec.InitContainers[0].Name; first != "restore" {
		t.Errorf("the server started without the data of the backup: the first container is %s", first)
	}
}

// A backup can be made while a new Chroma starts. Its data may then still be that of the version before.
func TestBackupOfUnreadyChromaAllowsNoVecturaDB(t *testing.T) {
	skip.Below(t, level.All)
	for neverReady, want := range map[bool]bool{false: true, true: false} {
		w := ready(t, image158)
		w.SetImageFault(image159, simulator.ImageFault{NeverReady: neverReady})
		w.apply(chromaOf("demo", image159, nil))
		w.Advance(time.Minute)
		w.BackUp(w.pvc("demo").GetUID(), "demo")
		w.apply(chromaOf("copy", preview3, restored))
		w.Advance(5 * time.Minute)
		if got := w.running("copy"); (got == preview3) != want {
			t.Errorf("Chroma was never ready: %t, and %q runs on its backup", neverReady, got)
		}
	}
}
