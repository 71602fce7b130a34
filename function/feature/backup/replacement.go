package backup

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applybatchv1 "k8s.io/client-go/applyconfigurations/batch/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// After a user has replaced a volume, the abandoned data is the latest backup until the next one. So one Job runs at
// once, whatever the schedule says.

func (b Backups) replacementRow() feature.Row {
	return feature.Row{
		Role: chroma.RoleReplacementBackup, APIVersion: "batch/v1", Kind: "Job", Name: chroma.ReplacementBackupName(b.Name),
		Wanted: b.Spec != nil && b.AfterReplacement, Refusal: finding.BackupRefused,
	}
}

// planReplacementJob creates the Job once, because its Pod template cannot change. It has no retention policy.
func (b Backups) planReplacementJob(server Server) protocol.Resource {
	if b.replacementJob != nil || server.AgentImage == "" || !server.Restore.AwaitsBackup() {
		return protocol.Resource{Role: chroma.RoleReplacementBackup, Ready: true}
	}
	spec := *b.Spec
	spec.Keep, b.Spec = nil, &spec
	job := applybatchv1.Job(b.replacementRow().Name, b.Namespace).WithLabels(b.podLabels()).WithSpec(b.job(server))
	return protocol.Applied(chroma.RoleReplacementBackup, job)
}

// replacementStartTimeout ends the wait for a Job without a running Pod, which holds back the continuous backup.
const replacementStartTimeout = 15 * time.Minute

// Replacement says how far the backup after the last restore is. That restore and the last backup can be nil.
// A backup must name the restore, because one of the old volume can have a later time.
func (b Backups) Replacement(
	state protocol.State, restore *chroma.RestoreStatus, saved *chroma.BackupStatus,
) chroma.ReplacementState {
	if restore == nil {
		return ""
	}
	runs := func(pod corev1.Pod) bool { return works(pod) && pod.Status.Phase == corev1.PodRunning }
	switch ofJob := b.replacementOfJob(state); {
	case saved != nil && saved.Replacement != "" && saved.Replacement == restore.ID:
		return chroma.ReplacementBackedUp
	case ofJob == chroma.ReplacementBackingUp && state.Now.Sub(restore.Time.Time) > replacementStartTimeout &&
		!slices.ContainsFunc(b.pods, runs):
		return chroma.ReplacementNotBackedUp
	default:
		return ofJob
	}
}

func (b Backups) replacementOfJob(state protocol.State) chroma.ReplacementState {
	has := func(end batchv1.JobConditionType) bool {
		return slices.ContainsFunc(b.replacementJob.Status.Conditions, func(c batchv1.JobCondition) bool {
			return c.Type == end && c.Status == corev1.ConditionTrue
		})
	}
	switch {
	case b.Spec == nil, state.LastRefused(chroma.RoleReplacementBackup):
		return chroma.ReplacementNotBackedUp
	case b.replacementJob == nil, b.replacementJob.DeletionTimestamp != nil:
		return chroma.ReplacementBackingUp
	case has(batchv1.JobComplete):
		return chroma.ReplacementBackedUp
	case has(batchv1.JobFailed):
		return chroma.ReplacementNotBackedUp
	}
	return b.replacementInPods()
}

// replacementInPods is for a Job that never ends, because the sidecar of a service mesh keeps its Pod running.
func (b Backups) replacementInPods() chroma.ReplacementState {
	for _, pod := range b.pods {
		if !metav1.IsControlledBy(&pod, b.replacementJob) {
			continue
		}
		if backupPhase(pod) == corev1.PodSucceeded {
			return chroma.ReplacementBackedUp
		}
		if protocol.Lingers(pod, chroma.ComponentBackup) {
			return chroma.ReplacementNotBackedUp
		}
	}
	return chroma.ReplacementBackingUp
}

// replacementID is the ID of the last restore if it has replaced the volume. The status can be nil.
func replacementID(last *chroma.RestoreStatus) string {
	if last == nil || last.Replacement == "" || last.Replacement == chroma.ReplacementRestoring {
		return ""
	}
	return last.ID
}
