package backup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// slowStart is longer than a kubelet needs to pull the agent's image and to mount the volumes.
const slowStart = 2 * time.Minute

// StartFailure says why a Pod of the backups does not start. Empty: it has started, or still has time.
func StartFailure(pod corev1.Pod, now time.Time) string {
	if pod.Status.Phase != corev1.PodPending || pod.DeletionTimestamp != nil {
		return ""
	}
	// A webhook can add init containers.
	pod.Status.ContainerStatuses = slices.DeleteFunc(
		slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses),
		func(status corev1.ContainerStatus) bool { return status.State.Waiting == nil },
	)
	found := protocol.PodFinding(pod)
	switch found.Reason {
	case finding.Unschedulable, finding.ImagePullBackOff, finding.ContainerError:
		return found.Text()
	}
	if len(pod.Status.ContainerStatuses) == 0 || now.Sub(scheduledAt(pod).Time) < slowStart {
		return ""
	}
	first := pod.Status.ContainerStatuses[0]
	return fmt.Sprintf("The container %s of Pod %s stays in %s. The events of the Pod have the cause.",
		first.Name, pod.Name, first.State.Waiting.Reason)
}

// jobsWithoutPod are the Jobs that wait for their first Pod. One with a true condition has ended or is suspended.
func (b Backups) jobsWithoutPod() []batchv1.Job {
	return slices.DeleteFunc(slices.Clone(b.jobs), func(job batchv1.Job) bool {
		isOwn := func(pod corev1.Pod) bool { return pod.Labels[batchv1.JobNameLabel] == job.Name }
		isTrue := func(condition batchv1.JobCondition) bool { return condition.Status == corev1.ConditionTrue }
		hadPod := job.Status.Active+job.Status.Failed+job.Status.Succeeded > 0 || slices.ContainsFunc(b.pods, isOwn)
		return hadPod || job.DeletionTimestamp != nil || slices.ContainsFunc(job.Status.Conditions, isTrue)
	})
}

// startFinding names a Job that cannot start. The last complete backup can be nil.
func (b Backups) startFinding(in feature.Input, last *chroma.BackupStatus) finding.Finding {
	causes := map[string]string{}
	for _, pod := range b.pods {
		job, cause := pod.Labels[batchv1.JobNameLabel], StartFailure(pod, in.Now)
		if cause != "" && b.awaits(job, pod.CreationTimestamp, last) {
			causes[job] = cause
		}
	}
	for _, job := range b.jobsWithoutPod() {
		isLate := in.Now.Sub(job.CreationTimestamp.Time) >= admission.RecountTime
		if isLate && b.awaits(job.Name, job.CreationTimestamp, last) {
			causes[job.Name] = refusalOf(job, in)
		}
	}
	if len(causes) == 0 {
		return finding.Finding{}
	}
	job := slices.Min(slices.Collect(maps.Keys(causes))) // The order of Crossplane's answers can change.
	return finding.Finding{Reason: finding.BackupCannotStart, Facts: finding.Facts{"job": job}, Detail: causes[job]}
}

// awaits says whether a Job still matters. A later backup replaces a manual Job, but a scheduled one blocks the next.
func (b Backups) awaits(job string, created metav1.Time, last *chroma.BackupStatus) bool {
	active := ptr.Deref(b.cronJob, batchv1.CronJob{}).Status.Active
	return last == nil || !created.Before(&last.Time) ||
		slices.ContainsFunc(active, func(one corev1.ObjectReference) bool { return one.Name == job })
}

// refusalOf predicts why the API server refuses the Pod of a Job. Its real answer is only in an event.
func refusalOf(job batchv1.Job, in feature.Input) string {
	rules, _ := admission.RulesIn(in.Names) // Without them, the message has no cause.
	cause := cmp.Or(rules.Judge(job.Spec.Template, nil).Message, "its events have the cause")
	return fmt.Sprintf("Job %s gets no Pod: %s", job.Name, cause)
}
