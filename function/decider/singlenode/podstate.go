package singlenode

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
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

// A serverPod is the observed Pod of the server. Its methods read nothing but these fields.
type serverPod struct {
	*corev1.Pod

	// repositories and defaultProduct say which product an image contains.
	repositories   image.AllowList
	defaultProduct chroma.Product
	// intent is what the function sent. It is nil if the Pod has no managedFields, as in offline rendering.
	intent map[string]any
	// editors have changed the image manually.
	editors []previous.Owner
	// prepared is the agent's report from before the start of the server, and report is its last one. Both can be nil.
	prepared, report *chroma.VolumeStatus
}

func (p *serverPod) object() *corev1.Pod {
	if p == nil {
		return nil
	}
	return p.Pod
}

// sentImage returns the image that the function asked for. A webhook or a user can have set another one.
func (p *serverPod) sentImage() string { return p.Annotations[chroma.AnnotationWantedImage] }

// serverState says whether the server is ready, and if not why.
func (p *serverPod) serverState(now time.Time) finding.Finding {
	if protocol.Ended(p.Pod) {
		return p.endedState()
	}
	if p.isReady() {
		return finding.New(finding.PodReady, nil)
	}
	if status := p.server(); status != nil {
		running, after := status.State.Running, probedAfter
		if status.RestartCount > 0 {
			after = stableAfter
		}
		if running != nil && ptr.Deref(status.Started, false) && now.Sub(running.StartedAt.Time) > after {
			return finding.New(finding.PodNotReady, nil)
		}
	}
	found := finding.First(p.problem(), p.startingState(now))
	if found.Reason == finding.Unschedulable && now.Sub(p.CreationTimestamp.Time) < workload.SchedulingTime {
		found.Reason = finding.PodStarting
	}
	return found
}

// startingState of a Pod: whether the server waits for the agent.
func (p *serverPod) startingState(now time.Time) finding.Finding {
	for _, status := range p.Status.InitContainerStatuses {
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

func (p *serverPod) endedState() finding.Finding {
	switch {
	case p.Status.Reason == "Evicted":
		return finding.Finding{Reason: finding.Evicted, Detail: p.Status.Message}
	case p.Status.Phase == corev1.PodSucceeded:
		return finding.New(finding.Completed, nil)
	}
	return finding.New(finding.PodFailed, nil)
}

// isReady says whether clients can use the server. Another failing container than the proxy makes the Pod unready, but
// not the server. A lost node makes the Pod unready without another reason.
func (p *serverPod) isReady() bool {
	if proxy := p.proxy(); proxy != nil && proxy.State.Running == nil {
		return false // The server's readiness probe needs three tries to notice it.
	}
	server := p.server()
	return slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady &&
			(c.Status == corev1.ConditionTrue || c.Reason == "ContainersNotReady" && server != nil && server.Ready)
	})
}

// runs says whether the server runs.
func (p *serverPod) runs() bool {
	server := p.server()
	return server != nil && server.State.Running != nil
}

// problem says why a server is not ready. A failing agent is not the reason.
func (p *serverPod) problem() finding.Finding {
	without := *p.Pod
	without.Status.ContainerStatuses = slices.DeleteFunc(
		slices.Clone(p.Status.ContainerStatuses),
		func(status corev1.ContainerStatus) bool {
			return status.Name == objects.Watch || status.Name == objects.Report
		},
	)
	return protocol.PodFinding(without)
}

// findingOf one container.
func findingOf(status corev1.ContainerStatus) finding.Finding {
	return protocol.PodFinding(corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}}})
}

// statusOf returns the status of a container, or nil before the kubelet reports it.
func statusOf(statuses []corev1.ContainerStatus, container string) *corev1.ContainerStatus {
	for i := range statuses {
		if statuses[i].Name == container {
			return &statuses[i]
		}
	}
	return nil
}

func (p *serverPod) server() *corev1.ContainerStatus {
	return statusOf(p.Status.ContainerStatuses, objects.Container)
}

// mounted says whether the kubelet has mounted the volumes, and since when.
func (p *serverPod) mounted() (time.Time, bool) {
	c := protocol.PodCondition(p.Pod, corev1.PodReadyToStartContainers)
	return c.LastTransitionTime.Time, c.Status == corev1.ConditionTrue
}

// agentArguments returns what the function has told the agent. The Pod can be nil.
func (p *serverPod) agentArguments() arguments.Prepare {
	if p == nil || !p.hasAgent() {
		return arguments.Prepare{}
	}
	told, _ := arguments.Parse[arguments.Prepare](objects.AgentOf(p.Pod).Args) // The agent reports a wrong value itself.
	return told
}

// compactionCrash says how the agent crashed in a Pod with a request to compact, for example at the memory limit.
// Empty: it did not. After a reboot of the node, the container has another reason, and the agent continues.
func (p *serverPod) compactionCrash() string {
	prepare := statusOf(p.Status.InitContainerStatuses, objects.Prepare)
	if prepare == nil || p.agentArguments().Compact == "" {
		return ""
	}
	switch end := protocol.Terminated(*prepare); {
	case end == nil, p.refusedByAgent():
		return ""
	case end.Reason == "OOMKilled":
		return "The agent needed more memory than spec.resources.limits allows."
	case end.Reason == "Error":
		return fmt.Sprintf("The agent exited with code %d.", end.ExitCode)
	}
	return ""
}

// givenUp says whether the kubelet has evicted or rejected the Pod. After its own restart, it can reject a Pod that has
// run, and then erases the statuses of its containers.
func (p *serverPod) givenUp() bool {
	return protocol.Ended(p.Pod) && p.Status.Reason != "" && !p.refusedByAgent()
}

// mayHaveRestarted says whether the server's container has restarted, or the kubelet may have erased the count.
func (p *serverPod) mayHaveRestarted() bool {
	server := cmp.Or(p.server(), &corev1.ContainerStatus{})
	return server.RestartCount > 0 || p.givenUp() && server.ContainerID == ""
}
