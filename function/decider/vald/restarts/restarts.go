// Package restarts tells the restart of an agent of Vald from its first start. Both look the same to Vald if the index
// is lost.
package restarts

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// Agents of the Vald in this cluster. Zero: none is deployed.
type Agents struct {
	// Name is that of the StatefulSet and of its container.
	Name     string
	Replicas int64
	// Created is the time of the ValdRelease. The agents of an earlier one only had the same names.
	Created time.Time
	Pods    []corev1.Pod
}

// starts of the agents that are ready. An agent that has never been ready has had no vectors to lose.
func (a Agents) starts() map[string]metav1.Time {
	starts := map[string]metav1.Time{}
	for _, pod := range a.Pods {
		container := protocol.ContainerStatus(pod, a.Name)
		if container.Ready && container.State.Running != nil {
			starts[pod.Name] = container.State.Running.StartedAt
		}
	}
	return starts
}

// FirstStarts adds new agents to the remembered ones, and forgets those that were removed.
func (a Agents) FirstStarts(remembered map[string]metav1.Time) map[string]metav1.Time {
	if a.Name == "" { // The ValdRelease may only have lost its status.
		return remembered
	}
	starts, first := a.starts(), map[string]metav1.Time{}
	for ordinal := range min(a.Replicas, mostAgents) {
		name := fmt.Sprint(a.Name, "-", ordinal)
		for _, start := range []metav1.Time{starts[name], remembered[name]} {
			if !start.IsZero() && !start.Time.Before(a.Created) {
				first[name] = start
			}
		}
	}
	if len(first) == 0 {
		return nil
	}
	return first
}

// mostAgents keeps the status and the variable of the backups small.
const mostAgents = 1000

// mostRestarts of one agent are remembered, for the same reason.
const mostRestarts = 3

// Restarts adds the present starts to the remembered restarts, and forgets those that a user has handled. The status
// must have the present FirstStarts.
func (a Agents) Restarts(
	status valdv1.ValdOperatorReleaseStatus, annotations map[string]string,
) (all map[string][]metav1.Time) {
	handled, starts := HandledUntil(status, annotations), a.starts()
	for name, first := range status.FirstStarts {
		// The ValdRelease was created again, or the agent was removed and added.
		if last := status.Backup; last != nil && last.Agents != nil && (*last.Agents)[name] > 0 && last.Time.Before(&first) {
			first = last.Time
		}
		times := slices.DeleteFunc(append([]metav1.Time{starts[name]}, status.Restarts[name]...), func(at metav1.Time) bool {
			return !at.After(first.Time) || !at.After(handled)
		})
		slices.SortFunc(times, func(a, b metav1.Time) int { return b.Compare(a.Time) })
		times = slices.CompactFunc(times, func(a, b metav1.Time) bool { return a.Equal(&b) })
		if len(times) == 0 {
			continue
		}
		if all == nil {
			all = map[string][]metav1.Time{}
		}
		all[name] = times[:min(len(times), mostRestarts)]
	}
	return all
}

// ForBackups returns the restarts in a status, which the next backup must judge.
func ForBackups(status valdv1.ValdOperatorReleaseStatus) map[string]arguments.ValdRestart {
	var restored map[string]int64
	last := status.Restore
	if last != nil && last.Agents != nil && (status.Backup == nil || status.Backup.Time.Before(&last.Time)) {
		restored = *last.Agents
	}
	all := map[string]arguments.ValdRestart{}
	for name, times := range status.Restarts {
		restart := arguments.ValdRestart{Time: times[0].UTC(), Restored: restored[name]}
		for _, earlier := range times[1:] {
			restart.Earlier = append(restart.Earlier, earlier.UTC())
		}
		all[name] = restart
	}
	return all
}

// LossHandledAt returns the next value of that field. It outlasts the restore or the backup that has set it.
func LossHandledAt(status valdv1.ValdOperatorReleaseStatus) *metav1.Time {
	last := status.LossHandledAt
	note := func(at metav1.Time) {
		if last == nil || last.Before(&at) {
			last = &at
		}
	}
	if status.Restore != nil && status.Restore.Phase == chroma.RestoreSucceeded {
		note(status.Restore.Time)
	}
	if status.Backup != nil && status.Backup.ConfirmedLoss != "" {
		note(status.Backup.Time)
	}
	return last
}

// Annotated is the time in the annotation loss-handled. Another text handles nothing.
func Annotated(annotations map[string]string) time.Time {
	until, _ := time.Parse(time.RFC3339, annotations[valdv1.AnnotationLossHandled])
	return until
}

// HandledUntil is the time until which a user has repaired or accepted all restarts.
func HandledUntil(status valdv1.ValdOperatorReleaseStatus, annotations map[string]string) time.Time {
	annotated, recorded := Annotated(annotations), LossHandledAt(status)
	if recorded != nil && recorded.After(annotated) {
		return recorded.Time
	}
	return annotated
}
