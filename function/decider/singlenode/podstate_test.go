package singlenode

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestServerState(t *testing.T) {
	exited := func(code int32, because string) corev1.ContainerStatus {
		return corev1.ContainerStatus{
			RestartCount:         1,
			State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: because}},
		}
	}
	waiting := func(because string) corev1.ContainerStatus {
		return corev1.ContainerStatus{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: because}}}
	}
	started := true
	cases := map[string]struct {
		reason    string
		phase     corev1.PodPhase
		why       string
		condition corev1.PodCondition
		container *corev1.ContainerStatus
		want      finding.Reason
		says      string
	}{
		"New":   {reason: "Nothing is known yet.", want: finding.PodStarting},
		"Ready": {reason: "All is well.", condition: corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue}, want: finding.PodReady},
		"Unschedulable": {
			reason:    "The message has the reason of the scheduler.",
			condition: corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/3 nodes"},
			want:      finding.Unschedulable, says: "0/3 nodes",
		},
		"Crash":        {reason: "A server that panics.", container: new(exited(101, "Error")), want: finding.CrashLoopBackOff, says: "kubectl logs"},
		"OutOfMemory":  {reason: "The limit is too low.", container: new(exited(137, "OOMKilled")), want: finding.OOMKilled, says: "kubectl edit chroma"},
		"Segmentation": {reason: "Exit code 139.", container: new(exited(139, "Error")), want: finding.SegmentationFault, says: "kubectl logs"},
		"Instruction":  {reason: "Exit code 132.", container: new(exited(132, "Error")), want: finding.IllegalInstruction, says: "nodeSelector"},
		"Completed":    {reason: "A server that exits 0 has failed.", container: new(exited(0, "Completed")), want: finding.Completed, says: "kubectl logs"},
		"Pull":         {reason: "The image does not exist.", container: new(waiting("ImagePullBackOff")), want: finding.ImagePullBackOff, says: "pull secrets"},
		"Config": {
			reason: "The container cannot be made.", container: new(waiting("CreateContainerConfigError")), want: finding.ContainerError, says: "kubectl describe pod",
		},
		"NotReady": {
			reason:    "The server runs but is not ready.",
			container: &corev1.ContainerStatus{Started: &started, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
			want:      finding.PodNotReady, says: "kubectl logs",
		},
		"Evicted":   {reason: "The node lacked a resource.", phase: corev1.PodFailed, why: "Evicted", want: finding.Evicted, says: "replaced"},
		"Failed":    {reason: "The Pod failed for another reason.", phase: corev1.PodFailed, want: finding.PodFailed, says: "replaced"},
		"Succeeded": {reason: "A server must not exit.", phase: corev1.PodSucceeded, want: finding.Completed, says: "kubectl logs"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{Status: corev1.PodStatus{Phase: tc.phase, Reason: tc.why, Conditions: []corev1.PodCondition{tc.condition}}}
			pod.SetName("demo-1")
			pod.SetNamespace("default")
			agent := exited(2, "Error") // It is never the reason.
			agent.Name = objects.Watch
			report := agent
			report.Name = objects.Report
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{agent, report}
			if tc.container != nil {
				tc.container.Name, tc.container.Image = objects.Container, "chromadb/chroma:1.5.9"
				pod.Status.ContainerStatuses = []corev1.ContainerStatus{*tc.container, agent}
			}
			got := observedPod(pod).serverState(time.Now()).With(finding.Facts{"name": "demo", "namespace": "default", "pod": "demo-1"})
			said := got.Text()
			for _, fix := range got.Fixes() {
				said += " " + fix.String()
			}
			if got.Reason != tc.want || !strings.Contains(said, tc.says) || strings.Contains(said, "<") {
				t.Errorf("\n%s\nserverState(...): want %s with %q, got %s: %s", tc.reason, tc.want, tc.says, got.Reason, said)
			}
		})
	}
}

func TestStartingPodNamesWorkingAgent(t *testing.T) {
	now := time.Now()
	for name, tc := range map[string]struct {
		container string
		running   time.Duration
		named     bool
	}{
		"QuickCheck": {container: objects.Prepare, running: time.Second},
		"LongCheck":  {container: objects.Prepare, running: time.Minute, named: true},
		"Injected":   {container: "mesh", running: time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{
				Name: tc.container, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now.Add(-tc.running))}},
			}}}}
			got := observedPod(pod).serverState(now)
			if got.Reason != finding.PodStarting || strings.Contains(got.Text(), "The agent is checking the data") != tc.named {
				t.Errorf("want PodStarting, and the agent in its message: %t, got %s: %s", tc.named, got.Reason, got.Text())
			}
		})
	}
}
