package continuous

import (
	"encoding/json"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
)

// crashMemory is how long a crash or an eviction explains a delay. A full backup can take minutes to crash again.
const crashMemory = 15 * time.Minute

// Saved returns the full backups that the Pods have reported.
func (b Backup) Saved() (saved []*chroma.BackupStatus) {
	for _, pod := range b.pods {
		if events, _ := eventsOf(pod); events.Backup != nil && events.Backup.Snapshot != "" && b.owns(pod) {
			saved = append(saved, events.Backup)
		}
	}
	return saved
}

// Ahead returns the backup whose writes the volume lacks, as far as the Pod has found one.
func (b Backup) Ahead() chroma.NewerBackup {
	events, _ := eventsOf(ptr.Deref(b.activePod(), corev1.Pod{}))
	return events.Ahead
}

// owns says whether a Pod is not that of an earlier Chroma with the same name.
func (b Backup) owns(pod corev1.Pod) bool {
	container := protocol.Container(pod.Spec, chroma.ContainerContinuous)
	command, _ := arguments.Parse[arguments.Continuous](container.Args) // Other arguments have no UID.
	return container.Name != "" && command.UID == string(b.Full.UID)
}

// AwaitsPod says whether the spec wants a Pod that no quota counts yet.
func (b Backup) AwaitsPod() bool { return b.Wanted() && b.activePod() == nil }

// activePod returns the newest Pod that stays, or nil.
func (b Backup) activePod() (active *corev1.Pod) {
	for _, pod := range b.pods {
		stays := pod.DeletionTimestamp == nil && !protocol.Ended(&pod) && b.owns(pod)
		if stays && (active == nil || active.CreationTimestamp.Before(&pod.CreationTimestamp)) {
			active = &pod
		}
	}
	return active
}

// eventsOf returns the last report of a Pod with its time.
func eventsOf(pod corev1.Pod) (events report.ContinuousEvents, at time.Time) {
	ended := protocol.Terminated(protocol.ContainerStatus(pod, chroma.ContainerAnnounce))
	if ended == nil || json.Unmarshal([]byte(ended.Message), &events) != nil {
		return report.ContinuousEvents{}, at
	}
	return withoutHarmfulAdvice(events), ended.FinishedAt.Time
}

// failureOf says why the container with the steps does not run. Empty: it runs or starts.
func failureOf(pod corev1.Pod, now time.Time) string {
	status := protocol.ContainerStatus(pod, chroma.ContainerContinuous)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{status}
	found, ended := protocol.PodFinding(pod), protocol.Terminated(status)
	switch code := found.Facts["exit-code"]; {
	case found.None(), found.Reason == finding.Completed: // It restarts to read a changed Secret.
		return ""
	case code == "":
		return found.Text()
	case now.Sub(ended.FinishedAt.Time) > crashMemory:
		return ""
	case found.Reason == finding.OOMKilled:
		return "It reached its memory limit. Raise spec.backup.resources.limits.memory."
	case ended.ExitCode == arguments.CodeOfParser:
		return "The agent is too old. Correct agent.image in the installation's settings, and restart the server."
	default:
		return "The agent ended with exit code " + code + "."
	}
}

// eviction says why the kubelet has ended a young Pod. Its copy of the data can exceed the ephemeral storage.
func (b Backup) eviction(now time.Time) string {
	for _, pod := range b.pods {
		if protocol.Ended(&pod) && pod.Status.Message != "" && now.Sub(pod.CreationTimestamp.Time) < crashMemory {
			return pod.Status.Message
		}
	}
	return ""
}
