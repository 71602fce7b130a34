package distributed

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// recent is how long a kill stays in the status.
const recent = time.Hour

// A kill of a component's own container for its memory.
type kill struct {
	component, pod string
	at             time.Time
	limit          resource.Quantity
}

// killOf a Pod. Its time is zero if the container has last ended for another reason.
func killOf(pod corev1.Pod, component string) (found kill) {
	container := pod.Labels[chart.LabelApp]
	for _, status := range pod.Status.ContainerStatuses {
		for _, end := range []*corev1.ContainerStateTerminated{status.LastTerminationState.Terminated, status.State.Terminated} {
			if status.Name == container && end != nil && end.Reason == string(finding.OOMKilled) {
				resources := protocol.Container(pod.Spec, container).Resources
				found = kill{component: component, pod: pod.Name, at: end.FinishedAt.Time, limit: *resources.Limits.Memory()}
			}
		}
	}
	return found
}

// facts for the advice. It doubles the limit, because the need at the time of the kill is unknown.
func (k kill) facts() finding.Facts {
	if k.limit.IsZero() {
		return nil
	}
	return finding.Facts{
		"component": k.component, "component-memory": resource.NewQuantity(2*k.limit.Value(), resource.BinarySI).String(),
	}
}

// recentKill is the last one in some components. Its time is zero if there was none.
func (w world) recentKill(components ...chart.Component) (last kill) {
	for _, component := range components {
		for _, pod := range w.pods[askPods(component.Name)] {
			one := killOf(pod, component.Name)
			isLater := one.at.After(last.at) || one.at.Equal(last.at) && one.pod < last.pod
			if isLater && w.Now.Sub(one.at) < recent && pod.DeletionTimestamp == nil {
				last = one
			}
		}
	}
	return last
}

// capacityConditions has CapacityAvailable from the first kill on.
func (s system) capacityConditions() []reconcile.Condition {
	found := finding.New(finding.EnoughCapacity, nil)
	if last := s.recentKill(s.layout.Components...); !last.at.IsZero() {
		found = finding.New(finding.ComponentKilled, finding.Facts{
			"pod": last.pod, "limit": last.limit.String(), "time": last.at.UTC().Format(time.RFC3339),
		}).With(last.facts())
	} else if s.writes.Condition(finding.CapacityAvailable).Type == "" {
		return nil
	}
	status := protocol.Status(found.Reason == finding.EnoughCapacity)
	return []reconcile.Condition{protocol.Condition(finding.CapacityAvailable, status, found.With(s.facts()))}
}

// compactorFacts say what the compactors may lack: memory after a kill, and otherwise CPU.
func (s system) compactorFacts() finding.Facts {
	component, _ := s.layout.Component(chart.CompactionService)
	facts := finding.Facts{}
	if last := s.recentKill(component); last.facts() != nil {
		facts = last.facts()
		facts.Set(finding.KilledCompactor, true)
		return facts
	}
	observed, exists := s.workloads[component.Name]
	resources := protocol.Container(observed.Spec.Template.Spec, component.Workload).Resources
	switch limit, request := resources.Limits.Cpu(), resources.Requests.Cpu(); {
	case !exists:
	case !limit.IsZero() && limit.CmpInt64(2) < 0:
		facts["cpu"] = limit.String()
		facts.Set(finding.LowCPULimit, true)
	case request.CmpInt64(1) < 0:
		facts["cpu"] = request.String()
		facts.Set(finding.LowCPURequest, true)
	}
	return facts
}
