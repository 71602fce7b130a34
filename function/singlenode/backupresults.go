package singlenode

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// overdue is how long after its time a backup has not succeeded.
const overdue = time.Hour

// backupResults are the last attempts to back up. Kubernetes deletes their Pods, so the status keeps the results. Nil: there is none.
type backupResults struct {
	// complete is the last backup that restores all records.
	complete *chroma.BackupStatus
	// incomplete is the last backup that lacks vectors, unless a complete one followed.
	incomplete *chroma.BackupStatus
	// failure is the last attempt that saved nothing, unless a backup followed.
	failure *chroma.BackupFailure
}

// backupResults in the status, and those that the Pods and the CronJob show.
func (w world) backupResults() backupResults {
	a := backupResults{complete: w.chroma.Status.Backup, incomplete: w.chroma.Status.IncompleteBackup}
	for _, pod := range w.backups {
		switch saved := savedBy(pod); {
		case saved == nil:
		case len(saved.IncompleteCollections()) > 0:
			a.incomplete = laterBackup(a.incomplete, saved)
		default:
			a.complete = laterBackup(a.complete, saved)
		}
	}
	if laterBackup(a.complete, a.incomplete) != a.incomplete {
		a.incomplete = nil
	}
	if w.chroma.Spec.Backup != nil {
		a.failure = w.failureAfter(cmp.Or(a.incomplete, a.complete))
	}
	return a
}

func (a backupResults) writeStatus(status *chroma.ChromaStatus) {
	status.Backup, status.IncompleteBackup, status.BackupFailure = a.complete, a.incomplete, a.failure
}

func backupPhase(pod corev1.Pod) corev1.PodPhase {
	return protocol.PhaseWithoutSidecars(pod, chroma.ComponentBackup)
}

// backupLingers says whether the CronJob waits only for Pods whose backup has ended. The sidecar of a service mesh keeps them running.
func (w world) backupLingers() bool {
	active := ptr.Deref(w.backupJob, batchv1.CronJob{}).Status.Active
	for _, job := range active {
		if !slices.ContainsFunc(w.backups, func(pod corev1.Pod) bool {
			return pod.Labels[batchv1.JobNameLabel] == job.Name && protocol.Lingers(pod, chroma.ComponentBackup)
		}) {
			return false
		}
	}
	return len(active) > 0
}

// savedBy a Pod, which reports the backup as its termination message. Nil: it has saved none.
func savedBy(pod corev1.Pod) *chroma.BackupStatus {
	saved := &chroma.BackupStatus{}
	if json.Unmarshal([]byte(protocol.TerminationMessage(pod, chroma.ComponentBackup)), saved) != nil || saved.Snapshot == "" ||
		backupPhase(pod) != corev1.PodSucceeded && len(saved.IncompleteCollections()) == 0 { // The Pod of an incomplete backup fails.
		return nil
	}
	return saved
}

// laterBackup of two, which can be nil. With the same time, it is the first one.
func laterBackup(a, b *chroma.BackupStatus) *chroma.BackupStatus {
	if a == nil || b != nil && a.Time.Before(&b.Time) {
		return b
	}
	return a
}

// failureAfter the last backup. Of several failures it is the last one, and with the same time the one that has the cause.
func (w world) failureAfter(last *chroma.BackupStatus) *chroma.BackupFailure {
	var failures []chroma.BackupFailure
	for _, pod := range w.backups {
		if backupPhase(pod) == corev1.PodFailed && savedBy(pod) == nil {
			failures = append(failures, chroma.BackupFailure{Type: chroma.BackupFailed, Time: pod.CreationTimestamp, Message: causeOfFailure(pod)})
		}
	}
	job := ptr.Deref(w.backupJob, batchv1.CronJob{}).Status
	for _, failure := range []*chroma.BackupFailure{w.chroma.Status.BackupFailure, scheduledFailure(job, w.Now)} {
		if failure != nil {
			failures = append(failures, *failure)
		}
	}
	// The time of a backup is from the clock of its node, so the CronJob's time counts too. Older Pods are those of a deleted Chroma.
	ends := []*metav1.Time{job.LastSuccessfulTime, &w.chroma.CreationTimestamp}
	if last != nil {
		ends = append(ends, &last.Time)
	}
	failures = slices.DeleteFunc(failures, func(failure chroma.BackupFailure) bool {
		return slices.ContainsFunc(ends, func(end *metav1.Time) bool { return end != nil && !end.Before(&failure.Time) })
	})
	if len(failures) == 0 {
		return nil
	}
	return new(slices.MaxFunc(failures, func(a, b chroma.BackupFailure) int { return a.Time.Compare(b.Time.Time) }))
}

// scheduledFailure is how the last scheduled Job has failed, unless a backup followed it. The Job can have left no Pod. Nil: it still has time.
func scheduledFailure(job batchv1.CronJobStatus, now time.Time) *chroma.BackupFailure {
	switch scheduled := job.LastScheduleTime; {
	case scheduled == nil:
		return nil
	case len(job.Active) == 0:
		return &chroma.BackupFailure{Type: chroma.BackupFailed, Time: *scheduled, Message: "Its Job ended without a result."}
	case now.Sub(scheduled.Time) > overdue:
		return &chroma.BackupFailure{Type: chroma.BackupOverdue, Time: *scheduled}
	}
	return nil
}

// causeOfFailure of a Pod. An agent that was evicted or killed has reported none.
func causeOfFailure(pod corev1.Pod) string {
	cause := cmp.Or(protocol.TerminationMessage(pod, chroma.ComponentBackup), pod.Status.Message)
	if found := protocol.PodFinding(pod); cause == "" && found.Reason == finding.OOMKilled {
		return "Its Pod reached the memory limit in spec.backup.resources or spec.resources."
	}
	return cause
}
