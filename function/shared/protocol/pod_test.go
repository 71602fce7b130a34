package protocol

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// While the agent checks the data after a power failure, the server's container still has its last end.
func TestRebootIsNoCrash(t *testing.T) {
	for _, tc := range []struct {
		ended corev1.ContainerStateTerminated
		want  finding.Reason
	}{
		{corev1.ContainerStateTerminated{Reason: "Unknown", ExitCode: 255}, ""},
		{corev1.ContainerStateTerminated{Reason: "ContainerStatusUnknown", ExitCode: 137}, ""},
		{corev1.ContainerStateTerminated{Reason: "Error", ExitCode: 255}, finding.CrashLoopBackOff},
		{corev1.ContainerStateTerminated{Reason: "OOMKilled", ExitCode: 137}, finding.OOMKilled},
	} {
		ended := corev1.ContainerState{Terminated: &tc.ended}
		waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "PodInitializing"}}
		for _, status := range []corev1.ContainerStatus{{State: ended}, {State: waiting, LastTerminationState: ended}} {
			pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}}}
			if diff := cmp.Diff(tc.want, PodFinding(pod).Reason); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", tc.ended.Reason, diff)
			}
		}
	}
}
