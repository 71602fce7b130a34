package simulator

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// Faults are where tests disturb a cluster. See test/support/faults for the faults themselves.
type Faults interface {
	AgentFaults
	RoomFaults

	// Run a task of a controller: now, later or never.
	Run(task Task, run func())
	// Requested is called before each write, and the function that it returns after it.
	Requested(actor string) (done func())
	// Admit changes or refuses a write.
	Admit(request *store.Request) error
	// Informer is what Crossplane knows of a kind. It can be out of date.
	Informer(kind schema.GroupVersionKind) Informer
	// Decided is called when the function has answered. Crossplane writes the response when write is called.
	Decided(composite store.Key, write func())
	// Container is how a container of an image behaves in a Pod.
	Container(pod, image string) ImageFault
	// Lost says that the kubelet of a node does not answer.
	Lost(node string) bool
	// Counted is called for each watch event that the circuit breaker of a composite resource counts.
	Counted(composite store.Key)
}

// RoomFaults keep Pods and volumes from getting the sizes that they ask for.
type RoomFaults interface {
	// Crowded says why the node has no room for a Pod. Empty: it has room.
	Crowded(pod *unstructured.Unstructured) string
	// Unexpanded returns what the status of a PVC gets if its driver does not expand the volume. Nil: the driver expands it.
	Unexpanded(pvc *unstructured.Unstructured, isUsed bool) map[string]any
}

// AgentFaults play the init containers of the agent.
type AgentFaults interface {
	// Prepare plays that command of the agent on the volume of a Pod.
	Prepare(volume *Volume, pod *unstructured.Unstructured, told arguments.Prepare) chroma.VolumeStatus
	// Restore plays that command of the agent. It returns the exit code and the termination message.
	Restore(volume *Volume, told arguments.Restore) (code int32, message string)
	// Delay is the time that an init container with these PVCs and arguments needs beside its usual time.
	Delay(pvcs, written []string) time.Duration
}

// Informer reads objects.
type Informer interface {
	Peek(key store.Key) *unstructured.Unstructured
	List(kind schema.GroupVersionKind, namespace string) []*unstructured.Unstructured
}

// noFaults is a cluster in which all is well.
type noFaults struct{ cluster *Cluster }

func (noFaults) Run(_ Task, run func())                      { run() }
func (noFaults) Requested(string) func()                     { return func() {} }
func (noFaults) Admit(*store.Request) error                  { return nil }
func (f noFaults) Informer(schema.GroupVersionKind) Informer { return f.cluster.store }
func (noFaults) Decided(_ store.Key, write func())           { write() }
func (noFaults) Container(string, string) ImageFault         { return ImageFault{} }
func (noFaults) Lost(string) bool                            { return false }
func (noFaults) Delay(_, _ []string) time.Duration           { return 0 }
func (noFaults) Counted(store.Key)                           {}
func (noFaults) Crowded(*unstructured.Unstructured) string   { return "" }

func (noFaults) Unexpanded(*unstructured.Unstructured, bool) map[string]any { return nil }

func (noFaults) Restore(volume *Volume, told arguments.Restore) (code int32, message string) {
	return volume.Restore(told)
}

func (f noFaults) Prepare(volume *Volume, pod *unstructured.Unstructured, told arguments.Prepare) chroma.VolumeStatus {
	if volume.LacksData(pod) {
		return report.Emptied()
	}
	status := volume.Prepare(told.Request(), told.KeepLog)
	status.Compact = volume.Compact(told, status.State, f.cluster.Now())
	return status
}

// The next methods give the faults access to the state that only the kubelet has.

// Volumes that were ever opened, by the UID of their PVCs. The data outlives the PVC here.
func (c *Cluster) Volumes() map[string]*Volume { return c.volumes }

// Mount returns the volume of a PVC, even if no server has opened it.
func (c *Cluster) Mount(pvc types.UID) *Volume { return c.volume(string(pvc)) }

// RestartPodsOf kills the containers that mount a PVC. Their Pods stay, and run their init containers again.
func (c *Cluster) RestartPodsOf(pvc types.UID) {
	for _, k := range c.kubelet.containers {
		if slices.Contains(k.pvcs, string(pvc)) {
			c.kubelet.stop(k, exitKilled, "Unknown")
			k.others = nil
			c.Later(Task{ActorKubelet, k.key}, 0)
		}
	}
}

// ReportSideContainer changes the status of the last container beside the server, if that container runs and its kubelet answers.
func (c *Cluster) ReportSideContainer(pod types.UID, change func(*corev1.ContainerStatus)) (reported bool) {
	live := c.store.ByUID(pod)
	at := slices.IndexFunc(c.kubelet.containers, func(k *container) bool { return k.uid == string(pod) && k.running() && len(k.others) > 0 })
	if live == nil || at < 0 || c.Faults.Lost(c.kubelet.containers[at].node) {
		return false
	}
	k := c.kubelet.containers[at]
	one := k.others[len(k.others)-1]
	if !one.sideContainer || one.State.Running == nil {
		return false
	}
	change(&one.ContainerStatus)
	c.kubelet.reportOthers(live, k)
	return true
}

// ImageFault is how the containers of an image misbehave. The zero value starts, becomes ready and ends at SIGTERM.
type ImageFault struct {
	// Pull of the image fails.
	Pull bool
	// Exits soon after the start, with ExitCode. OOM: it was killed because it took too much memory.
	Exits    bool
	ExitCode int64
	OOM      bool
	// OnlySideContainers says that only containers beside the first one of a Pod misbehave, and no init containers.
	OnlySideContainers bool
	// NoProxy runs, but does not listen for clients, like an agent.image without the proxy.
	NoProxy bool
	// NeverReady runs, and fails its readiness probe.
	NeverReady bool
	// IgnoresTerm runs until the end of the grace period.
	IgnoresTerm bool
	// Evicted is the phase in which the kubelet ends the Pod for good.
	Evicted string
}
