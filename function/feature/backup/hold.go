package backup

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// retryTime is longer than a Job waits between two of its Pods.
const retryTime = 45 * time.Second

// Stopped says whether no backup runs, and none can start.
func (b Backups) Stopped(now time.Time) bool {
	if b.cronJob != nil && (!b.isHeld() || len(b.cronJob.Status.Active) > 0 && !b.lingers()) {
		return false
	}
	return !slices.ContainsFunc(b.pods, func(pod corev1.Pod) bool { return works(pod) || mayBeRetried(pod, now) })
}

func mayBeRetried(pod corev1.Pod, now time.Time) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(status corev1.ContainerStatus) bool {
		ended := status.State.Terminated
		return ended != nil && ended.ExitCode != 0 && now.Sub(ended.FinishedAt.Time) < retryTime
	})
}

func (b Backups) isHeld() bool {
	return b.cronJob != nil && holds(b.cronJob.Spec.JobTemplate.Spec.Template.Spec)
}

func holds(pod corev1.PodSpec) bool {
	return slices.ContainsFunc(pod.Containers, func(container corev1.Container) bool {
		return slices.Contains(container.Args, arguments.CommandHold)
	})
}

// isSuspendedByFunction says whether no user has set the field suspend of a CronJob. After a hibernation, the function
// resumes such a CronJob as soon as the server runs, unless the resources in the spec are invalid.
func isSuspendedByFunction(cronJob *unstructured.Unstructured) bool {
	owners := previous.Owners(cronJob, "spec", "suspend")
	isUser := func(owner previous.Owner) bool { return !strings.HasPrefix(owner.Manager, previous.ManagerPrefix) }
	return len(owners) > 0 && !slices.ContainsFunc(owners, isUser)
}

// paused suspends or resumes the manifest of a CronJob. A user can still create a Job from a suspended CronJob, so a
// restore also changes its command.
func paused(cronJob map[string]any, server Server) map[string]any {
	for container := range untyped.Items(&unstructured.Unstructured{Object: cronJob}, "spec", "jobTemplate", "spec", "template", "spec", "containers") {
		command, _ := container["args"].([]any)
		switch held := slices.Contains(command, any(arguments.CommandHold)); {
		case server.Restoring && !held:
			container["args"] = append([]any{arguments.CommandHold}, command...)
		case held && !server.Restoring:
			container["args"] = command[1:]
			unstructured.RemoveNestedField(cronJob, "spec", "suspend")
		}
	}
	if server.Restoring || server.Spec.Hibernate { // Otherwise the field belongs to the user.
		_ = unstructured.SetNestedField(cronJob, true, "spec", "suspend") // The spec is a map.
	}
	return cronJob
}
