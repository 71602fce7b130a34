package singlenode

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestBackupReady(t *testing.T) {
	now := time.Date(2026, 12, 18, 9, 0, 0, 0, time.UTC)
	ago := func(minutes int) *metav1.Time {
		return new(metav1.NewTime(now.Add(-time.Duration(minutes) * time.Minute)))
	}
	ended := func(minutes int, phase corev1.PodPhase, message string) corev1.Pod {
		pod := corev1.Pod{Status: corev1.PodStatus{Phase: phase, ContainerStatuses: []corev1.ContainerStatus{{
			Name: chroma.ComponentBackup, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message}},
		}}},
			CreationTimestamp: *ago(minutes)}
		return pod
	}
	const result = `{"snapshot":"abcd","time":"2026-12-18T03:00:05Z","size":120000000,"collections":3,"records":5000}`
	const incomplete = `{"snapshot":"0123456789","time":"2026-12-18T04:00:05Z","size":1,"incomplete":["books","notes"]}`
	const damaged = `{"snapshot":"abcd","time":"2026-12-18T03:00:05Z","size":1,"repositoryDamage":"restic check: repository contains errors"}`
	scheduled := func(minutes int, succeeded *metav1.Time) batchv1.CronJobStatus {
		return batchv1.CronJobStatus{LastScheduleTime: ago(minutes), LastSuccessfulTime: succeeded}
	}
	active := func(minutes int, succeeded *metav1.Time) batchv1.CronJobStatus {
		job := scheduled(minutes, succeeded)
		job.Active = []corev1.ObjectReference{{Name: "demo-backup-1"}}
		return job
	}
	// decide about the backups, while these objects exist.
	decide := func(a assessment, job batchv1.CronJob, pods []corev1.Pod, volume chroma.VolumeStatus) (feature.Result, backup.Attempts) {
		plain := func(object any) *unstructured.Unstructured {
			return &unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](object)}
		}
		var found reconcile.Found
		for _, pod := range pods {
			found.Objects = append(found.Objects, plain(pod))
		}
		a.Observed = map[string]*unstructured.Unstructured{chroma.RoleBackup: plain(job)}
		a.Names = map[string]reconcile.Found{"backups": found}
		a.blueprint.spec = &a.chroma.Spec
		backups, err := backup.Backups{Name: "demo", Created: a.chroma.CreationTimestamp, Spec: a.chroma.Spec.Backup}.Observe(a.State)
		if err != nil {
			t.Fatal(err)
		}
		d := decision{assessment: a, report: &volume}
		return backups.Decide(d.featureInput(finding.BackupReady), d.serverForBackups(), a.memory.backups)
	}
	// after a reconciliation that saw other Pods and another state of the CronJob.
	after := func(job batchv1.CronJobStatus, pods ...corev1.Pod) func(*assessment) {
		return func(a *assessment) {
			_, a.memory.backups = decide(*a, batchv1.CronJob{Status: job}, pods, chroma.VolumeStatus{})
		}
	}
	evicted := ended(5, corev1.PodFailed, "")
	evicted.Status.Message = "The node was low on resource: ephemeral-storage."
	cases := map[string]struct {
		reason     string
		backups    []corev1.Pod
		job        batchv1.CronJobStatus
		volume     chroma.VolumeState
		withoutWAL bool
		suspenders []string // The field managers that have suspended the CronJob.
		change     func(*assessment)
		want       finding.Reason
		says       string
	}{
		"None": {reason: "The CronJob is new.", want: finding.BackupPending},
		"Succeeded": {
			reason: "The Pod reports the result.", backups: []corev1.Pod{ended(350, corev1.PodSucceeded, result)}, want: finding.BackupSucceeded,
			says: "2026-12-18T03:00:05Z. It has 5,000 records in 3 collections (114 MiB)",
		},
		"PodDeleted": {
			reason: "The status keeps the result.", want: finding.BackupSucceeded, says: "5,000 records",
			change: func(a *assessment) { a.memory.backups.Complete = &chroma.BackupStatus{Snapshot: "abcd", Records: 5000} },
		},
		"Failed": {
			reason: "The last one counts.", want: finding.BackupFailed, says: "wrong password",
			backups: []corev1.Pod{ended(5, corev1.PodFailed, "wrong password"), ended(350, corev1.PodSucceeded, result)},
		},
		"Repeated": {
			reason: "A later one succeeded.", want: finding.BackupSucceeded,
			backups: []corev1.Pod{ended(5, corev1.PodSucceeded, result), ended(400, corev1.PodFailed, "wrong password")},
		},
		"NextAttempt": {
			reason: "A failure counts until a backup succeeds.", want: finding.BackupFailed, says: "wrong password", job: active(1, nil),
			backups: []corev1.Pod{ended(1, corev1.PodRunning, ""), ended(5, corev1.PodFailed, "wrong password")},
		},
		"FailedPodDeleted": {
			reason: "The status keeps the failure.", want: finding.BackupFailed, says: "wrong password", job: scheduled(5, nil),
			change: after(active(5, nil), ended(5, corev1.PodFailed, "wrong password")),
		},
		"FailureEnded": {
			reason: "A backup ends the failure in the status.", want: finding.BackupSucceeded, backups: []corev1.Pod{ended(360, corev1.PodSucceeded, result)},
			change: after(active(400, nil), ended(400, corev1.PodFailed, "wrong password")),
		},
		"FailedWithoutPod": {
			reason: "Kubernetes deletes the Pods of a Job after its deadline.", job: scheduled(5, ago(1500)), want: finding.BackupFailed, says: "without a result",
		},
		"Evicted": {reason: "The agent could not report.", backups: []corev1.Pod{evicted}, want: finding.BackupFailed, says: "ephemeral-storage"},
		"FailureOfPredecessor": {
			reason: "The Pod of a deleted Chroma still exists.", backups: []corev1.Pod{evicted}, want: finding.BackupPending,
			change: func(a *assessment) { a.chroma.CreationTimestamp = *ago(1) },
		},
		"StillOverdue": {
			reason: "The next Job hangs too.", job: active(1, nil), change: after(active(1440, nil)), want: finding.BackupOverdue, says: "2026-12-17T09:00:00Z",
		},
		"Partial": {
			reason: "Its Job succeeds.", job: scheduled(300, ago(299)), volume: chroma.VolumeLogIncomplete, want: finding.BackupIncomplete,
			backups: []corev1.Pod{ended(300, corev1.PodFailed, incomplete), ended(360, corev1.PodSucceeded, result)},
			says:    "01234567 from 2026-12-18T04:00:05Z is incomplete: it lacks vectors of books, notes. The last complete backup: 2026-12-18T03:00:05Z",
		},
		"PartialPodDeleted": {
			reason: "The status keeps the result.", want: finding.BackupIncomplete, says: "The last complete backup: none",
			change: after(scheduled(300, nil), ended(300, corev1.PodFailed, incomplete)),
		},
		"CompleteAgain": {
			reason: "A complete backup followed.", want: finding.BackupSucceeded, change: after(scheduled(300, nil), ended(300, corev1.PodFailed, incomplete)),
			backups: []corev1.Pod{ended(5, corev1.PodSucceeded, strings.Replace(result, "T03:00", "T08:55", 1))},
		},
		"Damaged": {
			reason:  "The store has lost files.",
			backups: []corev1.Pod{ended(360, corev1.PodSucceeded, damaged)}, want: finding.BackupRepositoryDamaged, says: "contains errors",
		},
		"Running": {reason: "A backup can take an hour.", job: active(59, nil), want: finding.BackupPending},
		"Overdue": {reason: "Its Pod finds no node, for example.", job: active(61, ago(1500)), want: finding.BackupOverdue, says: "2026-12-18T07:59:00Z"},
		"OnTime": {
			reason: "It succeeded after its time.",
			job:    scheduled(61, ago(60)), backups: []corev1.Pod{ended(61, corev1.PodSucceeded, result)}, want: finding.BackupSucceeded,
		},
		"NoAgent": {
			reason: "Without the agent, a backup cannot read the data.",
			change: func(a *assessment) { a.pod.Spec.InitContainers = nil }, want: finding.BackupNeedsAgent, says: "kubectl chroma restart demo",
		},
		"Disabled": {
			reason: "An administrator disabled the agent.",
			change: func(a *assessment) { a.settings.Agent.Disabled = true }, want: finding.BackupNeedsAgent, says: "agent.mode to Enabled",
		},
		"NeedsLog":  {reason: "The copy would lack vectors.", volume: chroma.VolumeLogIncomplete, want: finding.BackupNeedsLog},
		"NFS":       {reason: "SQLite cannot copy the database without stopping the writes.", withoutWAL: true, want: finding.BackupNeedsDisk},
		"Suspended": {reason: "A user suspended the CronJob.", suspenders: []string{"kubectl"}, want: finding.BackupSuspended, says: `"suspend":false`},
		"Waking":    {reason: "The function resumes the CronJob when the server runs.", suspenders: []string{previous.ManagerPrefix}, want: finding.BackupPending},
		"NotResumed": {
			reason: "With invalid resources, the CronJob is unchanged.", suspenders: []string{previous.ManagerPrefix}, want: finding.BackupSuspended,
			change: func(a *assessment) {
				a.chroma.Spec.Resources = reconcile.Convert[chroma.Resources](map[string]any{"requests": map[string]any{"cpu": "2"}, "limits": map[string]any{"cpu": "1"}})
			},
		},
		"SuspendedByBoth": {
			reason: "The CronJob stays suspended when the function lets go.", suspenders: []string{previous.ManagerPrefix, "kubectl"}, want: finding.BackupSuspended,
		},
		"Hibernated": {
			reason: "The function suspended the CronJob.", want: finding.BackupPending,
			suspenders: []string{previous.ManagerPrefix}, change: func(a *assessment) { a.chroma.Spec.Hibernate = true },
		},
		"Removed": {reason: "There was no condition.", change: func(a *assessment) { a.chroma.Spec.Backup = nil }},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			a := assessment{world: worldOf(nil, chroma.ChromaStatus{})}
			a.Now = now
			a.chroma.Spec.Backup = &chroma.Backup{}
			a.pod = observedPod(&corev1.Pod{Spec: corev1.PodSpec{InitContainers: []corev1.Container{{Name: objects.Prepare, Image: "agent"}}}})
			if tc.change != nil {
				tc.change(&a)
			}
			job := batchv1.CronJob{Spec: batchv1.CronJobSpec{Suspend: new(len(tc.suspenders) > 0)}, Status: tc.job}
			for _, manager := range tc.suspenders {
				job.ManagedFields = append(job.ManagedFields, metav1.ManagedFieldsEntry{Manager: manager, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:suspend":{}}}`)})
			}
			result, _ := decide(a, job, tc.backups, chroma.VolumeStatus{State: tc.volume, WithoutWAL: tc.withoutWAL})
			got := append(result.Conditions, reconcile.Condition{})[0]
			if got.Reason != tc.want {
				t.Fatalf("\n%s\nwant %s, got %s", tc.reason, tc.want, got.Reason)
			}
			if message := got.Message; tc.want != "" && (!strings.Contains(message, tc.says) || strings.Contains(message, "<")) {
				t.Errorf("\n%s\nwant %q in %q", tc.reason, tc.says, message)
			}
		})
	}
}
