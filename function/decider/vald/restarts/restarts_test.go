package restarts

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

func TestRestarts(t *testing.T) {
	hours := func(all ...int) (times []metav1.Time) {
		for _, hour := range all {
			times = append(times, metav1.Date(2026, 1, 1, hour, 0, 0, 0, time.UTC))
		}
		return times
	}
	for name, tc := range map[string]struct {
		// starts are what one reconciliation after another sees. At 0, the agent is not ready.
		starts  []int
		handled int
		// saved is the hour of a backup with vectors of the agent.
		saved int
		want  []int
	}{
		"FirstStart":    {starts: []int{1, 1}},
		"AddedAgain":    {starts: []int{3}, saved: 2, want: []int{3}},
		"SavedSince":    {starts: []int{1}, saved: 2},
		"EachOnce":      {starts: []int{1, 2, 2, 3, 3}, want: []int{3, 2}},
		"WhileUnready":  {starts: []int{1, 2, 0}, want: []int{2}},
		"OnlyLastThree": {starts: []int{1, 2, 3, 4, 5}, want: []int{5, 4, 3}},
		"Handled":       {starts: []int{1, 2, 3, 4}, handled: 3, want: []int{4}},
	} {
		status := valdv1.ValdOperatorReleaseStatus{LossHandledAt: &hours(tc.handled)[0]}
		if tc.saved > 0 {
			status.Backup = &chroma.BackupStatus{Time: hours(tc.saved)[0], Agents: &map[string]int64{"agent-0": 9}}
		}
		for _, start := range tc.starts {
			pod := corev1.Pod{Name: "agent-0"}
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
				Name: "agent", Ready: start > 0,
				State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: hours(start)[0]}},
			}}
			agents := Agents{Name: "agent", Replicas: 1, Pods: []corev1.Pod{pod}}
			status.FirstStarts = agents.FirstStarts(status.FirstStarts)
			status.Restarts = agents.Restarts(status, nil)
		}
		if diff := cmp.Diff(hours(tc.want...), status.Restarts["agent-0"]); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
