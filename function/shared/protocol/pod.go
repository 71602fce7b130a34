package protocol

import (
	"cmp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// Exit codes that say more than "failed".
const (
	exitIllegalInstruction = 132 // 128 + SIGILL
	exitSegmentationFault  = 139 // 128 + SIGSEGV
)

// PodFinding says why a Pod is not ready. None: the Pod is starting. The message has no counters, and no output of a container, which can
// contain credentials.
func PodFinding(pod corev1.Pod) finding.Finding {
	for _, status := range pod.Status.ContainerStatuses {
		if found := containerFinding(status); !found.None() {
			return found.With(finding.Facts{"pod": pod.Name, "node": pod.Spec.NodeName, "container": status.Name, "image": status.Image}).On("Pod", pod.Name)
		}
	}
	if scheduled := PodCondition(&pod, corev1.PodScheduled); scheduled.Status == corev1.ConditionFalse {
		return finding.Finding{Reason: finding.Unschedulable, Facts: finding.Facts{"pod": pod.Name}, Detail: scheduled.Message}.On("Pod", pod.Name)
	}
	return finding.Finding{}
}

func containerFinding(status corev1.ContainerStatus) finding.Finding {
	if waiting := status.State.Waiting; waiting != nil {
		switch waiting.Reason {
		case "ImagePullBackOff", "ErrImagePull", "InvalidImageName", "ErrImageNeverPull", "RegistryUnavailable":
			return finding.New(finding.ImagePullBackOff, nil)
		case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
			return finding.Finding{Reason: finding.ContainerError, Detail: "Kubernetes reports " + waiting.Reason + "."}
		}
	}
	ended := Terminated(status)
	// After a reboot of the Node, the runtime or the kubelet makes up an exit code. That is no crash.
	if ended == nil || ended.Reason == "Unknown" || ended.Reason == "ContainerStatusUnknown" {
		return finding.Finding{}
	}
	facts := finding.Facts{"exit-code": strconv.Itoa(int(ended.ExitCode))}
	switch {
	case ended.Reason == "OOMKilled":
		return finding.New(finding.OOMKilled, facts)
	case ended.ExitCode == exitSegmentationFault:
		return finding.New(finding.SegmentationFault, facts)
	case ended.ExitCode == exitIllegalInstruction:
		return finding.New(finding.IllegalInstruction, facts)
	case ended.ExitCode == 0:
		return finding.New(finding.Completed, facts)
	}
	return finding.New(finding.CrashLoopBackOff, facts)
}

// TerminationMessage of a container that ended. It can contain credentials.
func TerminationMessage(pod corev1.Pod, container string) string {
	if ended := Terminated(ContainerStatus(pod, container)); ended != nil {
		return strings.TrimSpace(ended.Message)
	}
	return ""
}

// PhaseWithoutSidecars is the phase that the Pod of a Job would have with only this container. The classic sidecar of a service mesh
// never ends, so such a Pod runs until its Job is stopped.
func PhaseWithoutSidecars(pod corev1.Pod, container string) corev1.PodPhase {
	for _, status := range pod.Status.ContainerStatuses {
		switch ended := status.State.Terminated; {
		case status.Name != container, ended == nil, len(pod.Status.ContainerStatuses) == 1:
		case ended.ExitCode == 0:
			return corev1.PodSucceeded
		default:
			return corev1.PodFailed
		}
	}
	return pod.Status.Phase
}

// Lingers says whether only a sidecar keeps the Pod of a Job running.
func Lingers(pod corev1.Pod, container string) bool {
	return pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil && PhaseWithoutSidecars(pod, container) != corev1.PodRunning
}

// Terminated is how a container ended last, nil when it never did.
func Terminated(status corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	return cmp.Or(status.State.Terminated, status.LastTerminationState.Terminated)
}

// IsReady says whether the condition Ready of a Pod is true.
func IsReady(pod *corev1.Pod) bool {
	return PodCondition(pod, corev1.PodReady).Status == corev1.ConditionTrue
}

// Ended says whether the Pod has ended for good, so that it is replaced.
func Ended(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

// Container returns an empty container if the Pod has none with this name.
func Container(pod corev1.PodSpec, name string) corev1.Container {
	for _, container := range pod.Containers {
		if container.Name == name {
			return container
		}
	}
	return corev1.Container{}
}

// ContainerStatus returns the status of a container. It is empty until the kubelet reports it.
func ContainerStatus(pod corev1.Pod, container string) corev1.ContainerStatus {
	for _, status := range pod.Status.ContainerStatuses {
		if status.Name == container {
			return status
		}
	}
	return corev1.ContainerStatus{}
}

// PodCondition returns the condition of a type. It is empty until Kubernetes reports it.
func PodCondition(pod *corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == kind {
			return condition
		}
	}
	return corev1.PodCondition{}
}
