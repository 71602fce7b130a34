package simulator

import (
	"fmt"
	"maps"
	"slices"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// The kubelet runs the containers of all nodes.
type kubelet struct {
	*Cluster

	containers []*container
}

// How long the kubelet's steps take.
const (
	startTime      = 500 * time.Millisecond // Pulling included.
	readyTime      = 500 * time.Millisecond
	stopTime       = 1500 * time.Millisecond
	sandboxTime    = 300 * time.Millisecond // Without a running container, the network and the volumes are left to remove.
	firstBackOff   = 10 * time.Second
	longestBackOff = 5 * time.Minute
)

// exitKilled is the exit code of a container that was killed.
const exitKilled = 137

// container of a Pod: the first one, with the status that the kubelet reports. The others depend on it in this model.
type container struct {
	corev1.ContainerStatus
	attempts

	key  store.Key
	uid  string
	node string
	// pvcs that are mounted, by UID.
	pvcs []string
	// mounted says that the Pod is ready to start containers.
	mounted bool
	// others are the init containers, and the containers that run beside this one.
	others []*otherContainer
	// probed says that a probe has reached the container since its start.
	probed bool
	// stopping is when the container ends after SIGTERM.
	stopping time.Time
}

func (k *container) running() bool { return k.State.Running != nil }

// attempts to start a container.
type attempts struct {
	// next is when the container may start, after its backOff. It is zero before the image is pulled.
	next    time.Time
	backOff time.Duration
}

// runPod is the kubelet's reconciliation of one Pod.
func (c *kubelet) runPod(key store.Key) {
	pod := c.store.Peek(key)
	c.killRemoved(key, uidOf(pod))
	node := untyped.Text(pod, "spec", "nodeName")
	if node == "" || c.Faults.Lost(node) {
		return
	}
	image, name := firstContainer(pod)
	at := slices.IndexFunc(c.containers, func(k *container) bool { return k.uid == uidOf(pod) })
	if at < 0 {
		at = len(c.containers)
		c.containers = append(c.containers, &container{key: key, uid: uidOf(pod), node: node, Name: name, Image: image})
	}
	k := c.containers[at]
	switch {
	case deleting(pod):
		c.terminate(pod, k)
		return
	case ended(pod):
		return
	case k.running() && image != k.Image:
		// The image is the one field that can change. The container restarts in place.
		c.stop(k, 0, "Completed")
		k.RestartCount++
		k.next = time.Time{}
	}
	switch fault := c.Faults.Container(k.uid, k.Image); {
	case fault.Evicted != "":
		c.stop(k, exitKilled, "Error")
		c.reportPod(pod, k, fault.Evicted, map[string]any{"reason": "Evicted", "message": "The node was low on resource: memory."})
	case k.running():
		c.initialize(pod, k)
		c.checkRunning(pod, k, fault)
	default:
		c.start(pod, k, image)
	}
}

// killRemoved ends the containers of earlier Pods of the name, which were removed by force. On a lost node they run on.
func (c *kubelet) killRemoved(key store.Key, current string) {
	c.containers = slices.DeleteFunc(c.containers, func(k *container) bool {
		removed := k.key == key && k.uid != current && !(k.running() && c.Faults.Lost(k.node))
		if removed {
			c.stop(k, exitKilled, "Error")
		}
		return removed
	})
}

func firstContainer(pod *unstructured.Unstructured) (image, name string) {
	for container := range untyped.Items(pod, "spec", "containers") {
		image, _ = container["image"].(string)
		name, _ = container["name"].(string)
		break
	}
	return image, name
}

// start pulls the image and starts the container.
func (c *kubelet) start(pod *unstructured.Unstructured, k *container, image string) {
	task := Task{ActorKubelet, k.key}
	if wait := k.next.Sub(c.Now()); wait > 0 {
		c.queue.add(task, wait, k.backOff > 0)
		return
	}
	k.Image = image
	if k.LastTerminationState.Terminated == nil { // Volumes stay mounted while the container restarts.
		pvcs, mounted := c.mount(pod)
		if !mounted {
			c.reportWaiting(pod, k, "ContainerCreating", "")
			return
		}
		k.pvcs, k.mounted = pvcs, true
	}
	if !c.initialize(pod, k) { // The init containers end first.
		return
	}
	switch {
	case c.Faults.Container(k.uid, image).Pull:
		reason := "ErrImagePull"
		if k.backOff > 0 {
			reason = "ImagePullBackOff"
		}
		c.backOff(k.key, &k.attempts)
		c.reportWaiting(pod, k, reason, fmt.Sprintf("Back-off pulling image %q", image))
		return
	case k.next.IsZero():
		k.next = c.Now().Add(startTime)
		c.reportWaiting(pod, k, "ContainerCreating", "")
		c.Later(task, startTime)
		return
	}
	k.ImageID, k.ContainerID = image, fmt.Sprintf("containerd://%s-%d", k.uid, k.RestartCount)
	k.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(c.Now())}}
	for _, pvc := range k.pvcs {
		c.open(pvc, k, pod)
	}
	if c.initialize(pod, k) {
		c.reportPod(pod, k, phaseRunning, nil)
	}
	c.Later(task, readyTime)
}

// backOff before the next start: 10 s, doubled each time, 5 minutes at most.
func (c *kubelet) backOff(pod store.Key, of *attempts) {
	of.backOff = min(max(2*of.backOff, firstBackOff), longestBackOff)
	of.next = c.Now().Add(of.backOff)
	c.Timer(Task{ActorKubelet, pod}, of.backOff)
}

// mount the PVCs of a Pod, and return their UIDs. A PVC that is being deleted is not mounted, nor a volume that a server on
// another node has open.
func (c *kubelet) mount(pod *unstructured.Unstructured) (uids []string, mounted bool) {
	for _, name := range pvcNames(pod) {
		pvc := c.Get(kindPVC(), pod.GetNamespace(), name)
		elsewhere := func(o Opening) bool { return o.Node != untyped.Text(pod, "spec", "nodeName") }
		if pvc == nil || deleting(pvc) || untyped.Text(pvc, "status", "phase") != phaseBound || slices.ContainsFunc(c.volumes[uidOf(pvc)].Running(), elsewhere) {
			return nil, false
		}
		uids = append(uids, uidOf(pvc))
	}
	return uids, true
}

// checkRunning lets a started container become ready, or end.
func (c *kubelet) checkRunning(pod *unstructured.Unstructured, k *container, fault ImageFault) {
	if wait := k.State.Running.StartedAt.Add(readyTime).Sub(c.Now()); wait > 0 && !k.Ready {
		c.Later(Task{ActorKubelet, k.key}, wait)
		return
	}
	if k.Name == chroma.ContainerRestore && !fault.Exits && !fault.NeverReady {
		code, message := c.importRecords(as[corev1.Pod](pod).Spec.Containers[0].Args)
		c.exit(pod, k, ImageFault{ExitCode: int64(code)}, message)
		return
	}
	if owner := metav1.GetControllerOfNoCopy(pod); fault.Exits || (owner != nil && owner.Kind == kindJob && !fault.NeverReady) {
		c.exit(pod, k, fault, "")
		return
	}
	k.probed, k.Ready = k.probed || k.reachable(), k.Ready && k.reachable()
	if !k.Ready && !fault.NeverReady && k.reachable() {
		k.Ready, k.backOff = true, 0
		for _, pvc := range k.pvcs {
			c.volumes[pvc].answered()
		}
	}
	c.reportPod(pod, k, phaseRunning, nil)
}

// exit of the container. It starts again after its back-off, or the Pod ends, as its restartPolicy says.
func (c *kubelet) exit(pod *unstructured.Unstructured, k *container, fault ImageFault, message string) {
	reason, phase := "Error", phaseFailed
	switch {
	case fault.OOM:
		reason = "OOMKilled"
	case fault.ExitCode == 0:
		reason, phase = "Completed", phaseSucceeded
	}
	c.stop(k, fault.ExitCode, reason)
	k.State.Terminated.Message = message
	if policy := untyped.Text(pod, "spec", "restartPolicy"); policy == "Never" || (policy == "OnFailure" && fault.ExitCode == 0) {
		c.reportPod(pod, k, phase, nil)
		return
	}
	k.RestartCount++
	c.backOff(k.key, &k.attempts)
	c.reportWaiting(pod, k, "CrashLoopBackOff", fmt.Sprintf("back-off %s restarting failed container=chroma pod=%s", k.backOff, k.key.Name))
}

// stop a running container.
func (c *kubelet) stop(k *container, code int64, reason string) {
	if !k.running() {
		return
	}
	k.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{
		ExitCode: int32(code), Reason: reason, StartedAt: k.State.Running.StartedAt, FinishedAt: metav1.NewTime(c.Now()),
	}
	k.State, k.Ready, k.ImageID, k.ContainerID = k.LastTerminationState, false, "", ""
	k.probed = false
	for _, pvc := range k.pvcs {
		c.volumes[pvc].close(k.uid, c.Now())
	}
}

// terminate a Pod that is being deleted: SIGTERM, SIGKILL at the end of the grace period, then the Pod is removed.
func (c *kubelet) terminate(pod *unstructured.Unstructured, k *container) {
	grace := time.Duration(untyped.At[int64](pod, "metadata", "deletionGracePeriodSeconds")) * time.Second
	if k.stopping.IsZero() {
		last := sandboxTime
		switch {
		case k.running() && c.Faults.Container(k.uid, k.Image).IgnoresTerm:
			last = grace
		case k.running():
			last = stopTime
		}
		k.stopping = c.Now().Add(min(grace, last))
		if k.State.Waiting != nil && k.RestartCount == 0 && len(k.others) > 0 {
			c.reportOthers(pod, k) // Seen with Kubernetes 1.35: the reason of a failed pull is lost.
		}
	}
	if wait := k.stopping.Sub(c.Now()); wait > 0 {
		c.Later(Task{ActorKubelet, k.key}, wait)
		return
	}
	c.stop(k, 0, "Completed")
	if grace > 0 {
		_ = c.store.Delete(k.key, store.DeleteOptions{Actor: ActorKubelet, UID: pod.GetUID(), GracePeriodSeconds: new(int64)})
	}
}

// reportWaiting says why the container does not run.
func (c *kubelet) reportWaiting(pod *unstructured.Unstructured, k *container, reason, message string) {
	k.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
	phase := "Pending"
	if k.LastTerminationState.Terminated != nil {
		phase = phaseRunning
	}
	c.reportPod(pod, k, phase, nil)
}

// reportPod writes the status of a Pod, with some fields more.
func (c *kubelet) reportPod(live *unstructured.Unstructured, k *container, phase string, fields map[string]any) {
	k.Started = new(k.running() && (k.probed || k.reachable()))
	pod := c.draftOf(live, ActorKubelet, "kubelet")
	status := statusOf(pod.object)
	maps.Copy(status, fields)
	status["phase"] = phase
	ready := condition{status: statusFalse}
	switch others := k.report(status); {
	case !others:
		ready.reason = "ContainersNotReady"
	case k.Ready:
		ready.status = statusTrue
	}
	for _, kind := range []string{conditionReady, "ContainersReady"} {
		ready.kind = kind
		setCondition(pod.object, c.Now(), ready)
	}
	sandbox := condition{kind: string(corev1.PodReadyToStartContainers), status: statusFalse}
	if k.mounted {
		sandbox.status = statusTrue
	}
	setCondition(pod.object, c.Now(), sandbox)
	_ = pod.updateStatus() // A change of the Pod wakes the kubelet again.
}

func reportOf(status *corev1.ContainerStatus) map[string]any {
	report, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(status) // It has no field that cannot be converted.
	maps.DeleteFunc(report, func(_ string, value any) bool {
		state, isState := value.(map[string]any)
		return value == "" || (isState && len(state) == 0)
	})
	return report
}

// reportNode says that the kubelet of a node is ready.
func (c *kubelet) reportNode(key store.Key) {
	if live := c.store.Peek(key); live != nil {
		node := c.draftOf(live, ActorNodes, managerControllers)
		setCondition(node.object, c.Now(), condition{kind: conditionReady, status: statusTrue, reason: "KubeletReady"})
		_ = node.updateStatus()
	}
}
