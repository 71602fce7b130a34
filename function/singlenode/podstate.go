package singlenode

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
)

const (
	// stableAfter is how long a restarted container must run until its last exit no longer explains why it is not ready.
	stableAfter = 2 * time.Minute
	// probedAfter is how long a new server counts as starting. The readiness probe then has had three tries.
	probedAfter = 15 * time.Second
	// quickCheck is how long the agent works before the condition says so. Most checks are shorter, and each change costs
	// a write.
	quickCheck = 5 * time.Second
	// bindingTime is how long a PVC can wait for an existing volume, which needs no StorageClass object.
	bindingTime = 15 * time.Second
)

// serverState of a Pod.
func serverState(pod *corev1.Pod, now time.Time) finding.Finding {
	if protocol.Ended(pod) {
		return endedState(pod)
	}
	if isReady(pod) {
		return finding.New(finding.PodReady, nil)
	}
	if status := containerOf(pod); status != nil {
		running, after := status.State.Running, probedAfter
		if status.RestartCount > 0 {
			after = stableAfter
		}
		if running != nil && ptr.Deref(status.Started, false) && now.Sub(running.StartedAt.Time) > after {
			return finding.New(finding.PodNotReady, nil)
		}
	}
	found := finding.First(podFinding(pod), startingState(pod, now))
	if found.Reason == finding.Unschedulable && now.Sub(pod.CreationTimestamp.Time) < workload.SchedulingTime {
		found.Reason = finding.PodStarting
	}
	return found
}

// startingState of a Pod: whether the server waits for the agent.
func startingState(pod *corev1.Pod, now time.Time) finding.Finding {
	for _, status := range pod.Status.InitContainerStatuses {
		if running := status.State.Running; status.Name == objects.Prepare && running != nil &&
			now.Sub(running.StartedAt.Time) > quickCheck {
			return finding.Finding{
				Reason: finding.PodStarting, Facts: finding.Facts{"working-agent": objects.Prepare},
				Detail: "The agent is checking the data, and builds missing or damaged indexes before the server starts. It " +
					"waits while another program has the data open.",
			}
		}
	}
	return finding.New(finding.PodStarting, nil)
}

func endedState(pod *corev1.Pod) finding.Finding {
	switch {
	case pod.Status.Reason == "Evicted":
		return finding.Finding{Reason: finding.Evicted, Detail: pod.Status.Message}
	case pod.Status.Phase == corev1.PodSucceeded:
		return finding.New(finding.Completed, nil)
	}
	return finding.New(finding.PodFailed, nil)
}

// isReady says whether the server is ready. A failing agent makes the Pod unready, but not the server. A lost node
// makes the Pod unready without another reason.
func isReady(pod *corev1.Pod) bool {
	server := containerOf(pod)
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady &&
			(c.Status == corev1.ConditionTrue || c.Reason == "ContainersNotReady" && server != nil && server.Ready)
	})
}

// runs says whether the server runs.
func runs(pod *corev1.Pod) bool {
	server := containerOf(pod)
	return server != nil && server.State.Running != nil
}

// podFinding says why a server is not ready. A failing agent is not the reason.
func podFinding(pod *corev1.Pod) finding.Finding {
	without := *pod
	without.Status.ContainerStatuses = slices.DeleteFunc(
		slices.Clone(pod.Status.ContainerStatuses),
		func(status corev1.ContainerStatus) bool {
			return isWatch(status) || status.Name == objects.Report
		},
	)
	return protocol.PodFinding(without)
}

// findingOf one container.
func findingOf(status corev1.ContainerStatus) finding.Finding {
	return protocol.PodFinding(corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}}})
}

func isWatch(status corev1.ContainerStatus) bool { return status.Name == objects.Watch }

// containerOf the server, nil before the kubelet reports it.
func containerOf(pod *corev1.Pod) *corev1.ContainerStatus {
	for i := range pod.Status.ContainerStatuses {
		if pod.Status.ContainerStatuses[i].Name == objects.Container {
			return &pod.Status.ContainerStatuses[i]
		}
	}
	return nil
}

// prepareStatus returns the status of the agent's init container. Nil: the kubelet has not reported it.
func prepareStatus(pod *corev1.Pod) *corev1.ContainerStatus {
	i := slices.IndexFunc(
		pod.Status.InitContainerStatuses,
		func(s corev1.ContainerStatus) bool { return s.Name == objects.Prepare },
	)
	if i < 0 {
		return nil
	}
	return &pod.Status.InitContainerStatuses[i]
}

// compactArguments returns only the request to compact in the arguments of the agent. The Pod can be nil.
func compactArguments(pod *corev1.Pod) arguments.Prepare {
	if pod == nil || !hasAgent(pod) {
		return arguments.Prepare{}
	}
	told, _ := arguments.Parse[arguments.Prepare](objects.AgentOf(pod).Args) // The agent reports a wrong value itself.
	return arguments.Prepare{Compact: told.Compact, RemoveFolders: told.RemoveFolders}
}

// compactionCrash says how the agent crashed in a Pod with a request to compact, for example at the memory limit.
// Empty: it did not. After a reboot of the node, the container has another reason, and the agent continues.
func compactionCrash(pod *corev1.Pod) string {
	prepare := prepareStatus(pod)
	if prepare == nil || compactArguments(pod).Compact == "" {
		return ""
	}
	switch end := protocol.Terminated(*prepare); {
	case end == nil, refusedByAgent(pod):
		return ""
	case end.Reason == "OOMKilled":
		return "The agent needed more memory than spec.resources.limits allows."
	case end.Reason == "Error":
		return fmt.Sprintf("The agent exited with code %d.", end.ExitCode)
	}
	return ""
}
