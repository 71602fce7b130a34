package backup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
)

// overdue is how long after its time a backup has not succeeded.
const overdue = time.Hour

// Attempts are the last attempts to back up. Kubernetes deletes their Pods, so the status keeps the results. Nil: there
// is none.
type Attempts struct {
	// Complete is the last backup that restores all records.
	Complete *chroma.BackupStatus
	// Incomplete is the last backup that lacks a part of the data, unless a complete one followed.
	Incomplete *chroma.BackupStatus
	// Failure is the last attempt that saved nothing, unless a backup followed.
	Failure *chroma.BackupFailure
}

// With returns the attempts after more backups, which can be nil.
func (a Attempts) With(now time.Time, backups ...*chroma.BackupStatus) Attempts {
	for _, saved := range backups {
		switch {
		case saved == nil:
		case len(saved.IncompleteCollections()) > 0:
			a.Incomplete = laterBackup(a.Incomplete, saved, now)
		default:
			a.Complete = laterBackup(a.Complete, saved, now)
		}
	}
	return a
}

// attempts returns the remembered attempts, updated with those that the Pods and the CronJob show.
func (b Backups) attempts(remembered Attempts, now time.Time) Attempts {
	a := Attempts{Complete: remembered.Complete, Incomplete: remembered.Incomplete}
	for _, pod := range b.pods {
		a = a.With(now, savedBy(pod))
	}
	if laterBackup(a.Complete, a.Incomplete, now) != a.Incomplete {
		a.Incomplete = nil
	}
	if b.Spec != nil {
		a.Failure = b.failureAfter(cmp.Or(a.Incomplete, a.Complete), remembered.Failure, now)
	}
	return a
}

func backupPhase(pod corev1.Pod) corev1.PodPhase {
	return protocol.PhaseWithoutSidecars(pod, chroma.ComponentBackup)
}

// lingers says whether the CronJob waits only for Pods whose backup has ended. The sidecar of a service mesh keeps them
// running, and an evicted Pod stays on a lost Node.
func (b Backups) lingers() bool {
	active := ptr.Deref(b.cronJob, batchv1.CronJob{}).Status.Active
	for _, job := range active {
		left := slices.DeleteFunc(slices.Clone(b.pods), func(pod corev1.Pod) bool {
			return pod.Labels[batchv1.JobNameLabel] != job.Name || protocol.Ended(&pod)
		})
		if len(left) == 0 || slices.ContainsFunc(left, works) {
			return false
		}
	}
	return len(active) > 0
}

// works says whether a Pod can still save a backup.
func works(pod corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && !protocol.Ended(&pod) && !protocol.Lingers(pod, chroma.ComponentBackup)
}

// savedBy returns the backup that a Pod reports in its termination message. Nil: it has saved none.
func savedBy(pod corev1.Pod) *chroma.BackupStatus {
	saved := &chroma.BackupStatus{}
	if json.Unmarshal([]byte(protocol.TerminationMessage(pod, chroma.ComponentBackup)), saved) != nil ||
		saved.Snapshot == "" ||
		// The Pod of an incomplete backup fails.
		backupPhase(pod) != corev1.PodSucceeded && len(saved.IncompleteCollections()) == 0 {
		return nil
	}
	saved.Time = plausibleTime(saved.Time, pod)
	return saved
}

// failureAfter returns the last failure after a backup. Of two with the same time, it returns the one that has the
// cause.
func (b Backups) failureAfter(
	last *chroma.BackupStatus,
	remembered *chroma.BackupFailure,
	now time.Time,
) *chroma.BackupFailure {
	var failures []chroma.BackupFailure
	for _, pod := range b.pods {
		if backupPhase(pod) == corev1.PodFailed && savedBy(pod) == nil {
			ended := protocol.Terminated(protocol.ContainerStatus(pod, chroma.ComponentBackup))
			failures = append(failures, chroma.BackupFailure{
				Type: chroma.BackupFailed, Time: pod.CreationTimestamp, Message: b.causeOfFailure(pod),
				Damaged: ended != nil && ended.ExitCode == int32(report.CodeDamaged),
			})
		}
	}
	job := ptr.Deref(b.cronJob, batchv1.CronJob{}).Status
	for _, failure := range []*chroma.BackupFailure{remembered, scheduledFailure(job, now)} {
		if failure != nil {
			failures = append(failures, *failure)
		}
	}
	// The time of a backup is from the clock of its node, so the CronJob's time counts too. Older Pods are those of a
	// deleted Chroma.
	ends := []*metav1.Time{job.LastSuccessfulTime, &b.Created}
	if last != nil && !isAhead(last, now) {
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

// scheduledFailure is how the last scheduled Job has failed, unless a backup followed it. The Job can have left no Pod.
// Nil: it still has time.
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

// causeOfFailure says why a Pod has failed. An agent that was evicted or killed has reported none.
func (b Backups) causeOfFailure(pod corev1.Pod) string {
	cause := cmp.Or(protocol.TerminationMessage(pod, chroma.ComponentBackup), pod.Status.Message)
	switch {
	case cause != "" || protocol.PodFinding(pod).Reason != finding.OOMKilled:
		return cause
	case b.Kind == SingleNode:
		return "Its Pod reached the memory limit in spec.backup.resources or spec.resources."
	}
	return "Its Pod reached its memory limit. Raise spec.backup.resources.limits.memory."
}

// finding describes the last attempt.
func (a Attempts) finding(of Kind, now time.Time) finding.Finding {
	text := func(at metav1.Time) string { return at.UTC().Format(time.RFC3339) }
	complete := "none"
	if a.Complete != nil {
		complete = text(a.Complete.Time)
	}
	switch {
	case a.Failure != nil && a.Failure.Type == chroma.BackupOverdue:
		return finding.New(finding.BackupOverdue, finding.Facts{"scheduled": text(a.Failure.Time), "last": complete})
	case a.Failure != nil:
		return finding.Finding{Reason: finding.BackupFailed, Detail: a.Failure.Message}
	case a.Incomplete != nil:
		return incompleteFinding(a.Incomplete).With(finding.Facts{"time": text(a.Incomplete.Time), "last": complete})
	case a.Complete == nil:
		return finding.New(finding.BackupPending, nil)
	case WarnsOfLoss(a.Complete, now):
		return finding.OfLoss(a.Complete)
	case a.Complete.RepositoryDamage != "":
		return finding.Finding{
			Reason: finding.BackupRepositoryDamaged,
			Detail: a.Complete.RepositoryDamage,
			Facts:  finding.Facts{"time": complete},
		}
	}
	content := words.Count(a.Complete.Records, "record") + " in " + words.Count(a.Complete.Collections, "collection")
	if of == Vald {
		content = words.Count(a.Complete.Records, "vector")
	}
	return finding.Finding{Reason: finding.BackupSucceeded, Detail: a.Complete.Message, Facts: finding.Facts{
		"time": complete, "size": words.Size(a.Complete.Size), "content": content,
	}}
}

// incompleteFinding says what a backup lacks. Through an API, that can also be an agent or the list of tenants.
func incompleteFinding(backup *chroma.BackupStatus) finding.Finding {
	names := strings.Join(backup.IncompleteCollections(), ", ")
	facts := finding.Facts{"snapshot": fmt.Sprintf("%.8s", backup.Snapshot), "lacking": "vectors of " + names}
	switch {
	case backup.Behind != nil:
		facts["lacking"] = "writes of " + names
		facts.Set(finding.RestartCompletesLog, false)
		facts.Set(finding.BehindBackups, true)
	case backup.Method == chroma.BackupThroughAPI:
		facts["lacking"] = "all or a part of " + names
		facts.Set(finding.RestartCompletesLog, false) // Its log is not the cause, so a restart is no fix.
	}
	return finding.Finding{Reason: finding.BackupIncomplete, Detail: backup.Warnings(), Facts: facts}
}
