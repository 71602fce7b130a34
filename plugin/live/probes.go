package live

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

const (
	// longestStart of a container without a startup probe. A Pod records only the last time that it became ready.
	longestStart = 2 * time.Minute
	// eventLifetime is the default of the API server.
	eventLifetime = time.Hour
)

// A lifecycle of a container. Unknown times are zero.
type lifecycle struct {
	started, ready, stopped time.Time
	restarted               bool
}

// markRoutineEvents needs the Pods, so they must be read first.
func (v *View) markRoutineEvents() {
	ready := map[types.UID]time.Time{}
	for _, pod := range append([]*unstructured.Unstructured{v.Pod}, v.below...) {
		if pod != nil && ConditionOf(pod, "Ready").Status == "True" {
			ready[pod.GetUID()], _ = time.Parse(time.RFC3339, ConditionOf(pod, "Ready").Since)
		}
	}
	routine := map[v1.Event]bool{}
	for _, event := range v.rawEvents {
		if event.Reason == "Unhealthy" {
			life := lifecycleOf(event.InvolvedObject, v.rawEvents)
			life.ready = ready[event.InvolvedObject.UID]
			routine[describeEvent(event)] = life.explains(event)
		}
		// These containers end to deliver each report, and the kubelet takes that for a crash.
		container := strings.TrimSuffix(strings.TrimPrefix(event.InvolvedObject.FieldPath, "spec.containers{"), "}")
		if event.Reason == "BackOff" && (container == objects.Report || container == chroma.ContainerAnnounce) {
			routine[describeEvent(event)] = true
		}
	}
	for i, event := range v.Events {
		v.Events[i].Routine = routine[event]
	}
}

// lifecycleOf a container, from the kubelet's events: they outlast the Pod.
func lifecycleOf(container corev1.ObjectReference, events []*corev1.Event) (out lifecycle) {
	for _, event := range events {
		switch of := event.InvolvedObject; {
		case of.UID != container.UID || of.FieldPath != container.FieldPath:
		case event.Reason == "Started" && out.started.IsZero() && firstSeen(event).Equal(lastSeen(event)):
			out.started = firstSeen(event)
		case event.Reason == "Killing" && strings.HasPrefix(event.Message, "Stopping container"):
			out.stopped = firstSeen(event)
		case event.Reason == "Started", event.Reason == "Killing":
			out.restarted = true
		}
	}
	return out
}

// explains tells whether a probe failed only because the container was starting or stopping. The kubelet joins equal
// failures into one event, so the first one can be from the start, and the last one from the stop.
func (l lifecycle) explains(failure *corev1.Event) bool {
	first, last := firstSeen(failure), lastSeen(failure)
	switch {
	case l.restarted:
		return false
	case strings.HasPrefix(failure.Message, "Startup probe"):
		return true
	case l.isStopping(last):
		return l.isStopping(first) || l.isStarting(first) || l.started.IsZero() && last.Sub(first) > eventLifetime
	}
	return l.isStarting(last)
}

func (l lifecycle) isStarting(at time.Time) bool {
	return at.Before(l.started.Add(longestStart)) && (l.ready.IsZero() || !at.After(l.ready))
}

func (l lifecycle) isStopping(at time.Time) bool { return !l.stopped.IsZero() && !at.Before(l.stopped) }

func firstSeen(event *corev1.Event) time.Time {
	return cmp.Or(event.FirstTimestamp.Time, lastSeen(event))
}
