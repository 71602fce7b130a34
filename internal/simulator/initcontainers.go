package simulator

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// initTime is how long an init container runs.
const initTime = 200 * time.Millisecond

// otherContainer of a Pod: an init container, or one that runs beside the first container.
type otherContainer struct {
	corev1.ContainerStatus
	attempts

	sideContainer bool
	arguments     []string
	// isProxy says that the probes of the first container pass through this one.
	isProxy bool
}

// initialize runs the init containers of a Pod one after the other, and says whether all have ended. Once the first container runs, the others
// sideContainer it start.
func (c *kubelet) initialize(pod *unstructured.Unstructured, k *container) bool {
	if k.others == nil {
		of := as[corev1.Pod](pod).Spec
		for i, spec := range slices.Concat(of.InitContainers, of.Containers[1:]) {
			k.others = append(k.others, &otherContainer{
				Name: spec.Name, Image: spec.Image, State: waitingFor("PodInitializing"),
				sideContainer: i >= len(of.InitContainers), arguments: spec.Args,
				isProxy: slices.ContainsFunc(spec.Args, func(arg string) bool { return strings.HasPrefix(arg, "--server=") }),
			})
		}
	}
	for _, one := range k.others {
		if one.sideContainer && !k.running() {
			return true
		}
		if !c.runOther(pod, k, one) {
			return false
		}
	}
	return true
}

// runOther runs one container, and says whether the next one may start.
func (c *kubelet) runOther(pod *unstructured.Unstructured, k *container, one *otherContainer) bool {
	fault := c.Faults.Container("", one.Image)
	if fault.OnlySideContainers && !one.sideContainer {
		fault = ImageFault{}
	}
	switch running, ended := one.State.Running, one.State.Terminated; {
	case running != nil && one.sideContainer && !fault.Exits:
		return true
	case running != nil:
		if wait := running.StartedAt.Add(initTime + c.Faults.Delay(k.pvcs, one.arguments)).Sub(c.Now()); wait > 0 {
			c.Later(Task{ActorKubelet, k.key}, wait)
			return one.sideContainer
		}
		c.endOther(pod, k, one, fault)
		return false
	case ended != nil && ended.ExitCode == 0:
		return true
	}
	if wait := one.next.Sub(c.Now()); wait > 0 {
		c.queue.add(Task{ActorKubelet, k.key}, wait, true)
		return false
	}
	if fault.Pull {
		reason := "ErrImagePull"
		if one.backOff > 0 {
			reason = "ImagePullBackOff"
		}
		one.State = waitingFor(reason)
		c.backOff(k.key, &one.attempts)
	} else {
		one.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(c.Now())}}
		one.Started = new(!one.isProxy || !fault.Exits && !fault.NoProxy)
		one.Ready = one.sideContainer && *one.Started
		c.Later(Task{ActorKubelet, k.key}, initTime)
	}
	c.reportOthers(pod, k)
	return false // The change of the Pod wakes the kubelet again.
}

// endOther ends a container: an init container as its arguments and the volume say, and any other one because it crashes.
func (c *kubelet) endOther(pod *unstructured.Unstructured, k *container, one *otherContainer, fault ImageFault) {
	ended := &corev1.ContainerStateTerminated{StartedAt: one.State.Running.StartedAt, FinishedAt: metav1.NewTime(c.Now()), Reason: "Completed"}
	if fault.Exits {
		ended.ExitCode = int32(fault.ExitCode)
	} else {
		ended.ExitCode, ended.Message = c.runAgent(pod, k.pvcs, one.arguments)
	}
	one.State, one.Ready = corev1.ContainerState{Terminated: ended}, ended.ExitCode == 0
	if !one.Ready || one.sideContainer {
		ended.Reason = "Error"
		one.State, one.LastTerminationState = waitingFor("CrashLoopBackOff"), one.State
		one.Ready, one.Started = false, new(false)
		one.RestartCount++
		c.backOff(k.key, &one.attempts)
	}
	c.reportOthers(pod, k)
}

func waitingFor(reason string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

// reportOthers reports the containers beside the first one, which waits for the init containers.
func (c *kubelet) reportOthers(pod *unstructured.Unstructured, k *container) {
	if k.running() || k.LastTerminationState.Terminated != nil {
		c.reportPod(pod, k, phaseRunning, nil)
		return
	}
	c.reportWaiting(pod, k, "PodInitializing", "")
}

// report all containers in the status of a Pod, and say whether the others than the first one are ready.
func (k *container) report(status map[string]any) bool {
	ready, initial, reports := true, []any{}, []any{reportOf(&k.ContainerStatus)}
	for _, one := range k.others {
		ready = ready && one.Ready
		if one.sideContainer {
			reports = append(reports, reportOf(&one.ContainerStatus))
		} else {
			initial = append(initial, reportOf(&one.ContainerStatus))
		}
	}
	status["containerStatuses"] = reports
	if len(initial) > 0 {
		status["initContainerStatuses"] = initial
	}
	return ready
}

// reachable says whether the kubelet's probes get through to the first container.
func (k *container) reachable() bool {
	return !slices.ContainsFunc(k.others, func(one *otherContainer) bool { return one.isProxy && !one.Ready })
}
