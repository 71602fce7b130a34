package singlenode

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// TestProxyThatDoesNotRun keeps the kubelet's probes from a server that runs.
func TestProxyThatDoesNotRun(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	crashed := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 2}}
	cases := map[string]struct {
		reason string
		ready  bool
		agent  corev1.ContainerStatus
		want   finding.Reason
	}{
		"Running":   {reason: "The server is starting.", agent: corev1.ContainerStatus{State: running}},
		"Restarted": {reason: "The proxy runs again.", agent: corev1.ContainerStatus{State: running, LastTerminationState: crashed}},
		"Starting":  {reason: "The proxy starts after the server.", agent: corev1.ContainerStatus{State: waiting("ContainerCreating")}},
		"Crashed":   {reason: "Nobody can reach the server.", agent: corev1.ContainerStatus{State: waiting("CrashLoopBackOff"), LastTerminationState: crashed}, want: finding.AccessNeedsAgent},
		"NoImage":   {reason: "Nobody can reach the server.", agent: corev1.ContainerStatus{State: waiting("ImagePullBackOff")}, want: finding.AccessNeedsAgent},
		"Ready":     {reason: "A short crash matters to no probe.", ready: true, agent: corev1.ContainerStatus{State: crashed}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.agent.Name = objects.Watch
			w := worldOf(nil, chroma.ChromaStatus{})
			w.Now, w.chroma.Spec.Access = time.Now(), &chroma.Access{}
			w.pod = observedPod(&corev1.Pod{Status: corev1.PodStatus{
				Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: "ContainersNotReady"}},
				ContainerStatuses: []corev1.ContainerStatus{{Name: objects.Container, Ready: tc.ready, State: running}, tc.agent},
			}})
			if got := w.accessState().Reason; got != tc.want {
				t.Errorf("\n%s\naccessState(): want %q, got %q", tc.reason, tc.want, got)
			}
		})
	}
}
