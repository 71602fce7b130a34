package scenarios

import (
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
)

// withoutAgentWithin is how long a server waits for an agent that does not work.
const withoutAgentWithin = time.Minute

// agentFaults are an image that is missing, prepare that crashes, and watch that crashes.
func agentFaults() []simulator.ImageFault {
	return []simulator.ImageFault{{Pull: true}, {Exits: true, ExitCode: 2}, crashingProxy()}
}

func crashingProxy() simulator.ImageFault {
	return simulator.ImageFault{Exits: true, ExitCode: 2, OnlySideContainers: true}
}

func (r *run) breakAgent(c *choice) bool {
	r.SetImageFault(agentImage, pick(c, agentFaults()))
	return true
}

func (r *run) switchAgent(c *choice) bool {
	r.setAgent(pick(c, []string{"Enabled", "Disabled"}))
	return true
}

// setAgent changes agent.mode in the Input of the Composition.
func (w *world) setAgent(mode string) {
	w.input.Fields["agent"] = structpb.NewStructValue(&structpb.Struct{Fields: map[string]*structpb.Value{"mode": structpb.NewStringValue(mode)}})
	w.ReconcileAll(simulator.ActorCrossplane)
}

// wear the volume: a power failure can have damaged an index, perhaps a large one, and the agent cannot read every volume.
func (r *run) wear(c *choice) {
	if pvc := r.pvc("demo"); pvc != nil && r.Volume(pvc.GetUID()) != nil {
		volume := r.Volume(pvc.GetUID())
		volume.Damaged = c.coin()
		condition := c.IntN(6)
		volume.Unreadable, volume.Memory = condition == 0, []int64{0, 0, 0, 3, 7, 32}[condition]*gibibyte
	}
}

func (r *run) stallServer(c *choice) bool {
	pod, restart := r.pod("demo"), c.coin()
	if pod == nil || !r.stall(restart) {
		return false
	}
	r.oracle.stalled[pod.GetUID()] = r.oracle.stalled[pod.GetUID()] || restart
	return true
}

// clonePVC from a snapshot of the disk: the new PVC has none of the annotations.
func (r *run) clonePVC(c *choice) bool {
	original := r.Get(kindPVC, namespace, "demo-1")
	if original == nil || r.Volume(original.GetUID()) == nil || !r.deletePVC(c) {
		return false
	}
	r.deletePod(c)
	if !r.await("the PVC is gone", 200, func() bool { return r.pvc("demo") == nil }) || r.Apply(foreign(handedOver(), nil)) != nil {
		return true // It is lost.
	}
	clone := r.pvc("demo").GetUID()
	r.CloneVolume(original.GetUID(), clone)
	r.oracle.histories[clone] = r.oracle.historyOf(original.GetUID()).copyDataOnly()
	return true
}

// startWithoutAgent after a user deleted the Pod. With spec.access, no server starts without the agent.
func (r *run) startWithoutAgent(c *choice) bool {
	return !r.spec.Spec.Access.RequiresTokens() && r.startWithout(pick(c, agentFaults()))
}

// startWithout an agent that works. Rule 10: the server starts within a minute.
func (r *run) startWithout(fault simulator.ImageFault) bool {
	r.SetImageFault(agentImage, fault)
	old, began := r.pod("demo"), r.Now()
	if old == nil || !r.deletePod(nil) {
		return false
	}
	r.await("the server starts, or its time is over", 2000, func() bool {
		pod := r.pod("demo")
		return pod != nil && pod.GetUID() != old.GetUID() && started(pod) || r.Now().Sub(began) > withoutAgentWithin
	})
	if r.Now().Sub(began) > withoutAgentWithin {
		r.oracle.violatef(ruleAgentOptional, "the server still waits for the agent: %s", r.condition("demo", finding.ServerReady))
	}
	return true
}

func started(pod *corev1.Pod) bool {
	return len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].State.Running != nil
}
