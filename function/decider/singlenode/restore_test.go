package singlenode

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// TestFailedRestore keeps the server from starting only while the volume is empty. After a reboot, the container runs again on the data.
func TestFailedRestore(t *testing.T) {
	cases := map[string]struct {
		reason, image string
		pvc           *corev1.PersistentVolumeClaim
		want          finding.Reason
		trouble       bool
	}{
		"FirstStart": {reason: "The server would start without its data.", want: finding.RestoreFailed},
		"Reboot":     {reason: "The fix of RestoreFailed deletes the PVC.", image: "chromadb/chroma:1.5.9", trouble: true},
		"Retained": {reason: "The Chroma was created again, and the PVC has its data.", trouble: true, pvc: pvcWith("1", func(pvc *corev1.PersistentVolumeClaim) {
			pvc.Annotations = map[string]string{chroma.AnnotationDataVersion: "1.5.9"}
		})},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := worldOf(tc.pvc, chroma.ChromaStatus{Image: tc.image})
			w.chroma.Spec.Storage.Source = &chroma.StorageSource{}
			ago := metav1.NewTime(w.Now.Add(-time.Minute))
			w.pod = observedPod(&corev1.Pod{Status: corev1.PodStatus{
				Conditions: []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue, LastTransitionTime: ago}},
				InitContainerStatuses: []corev1.ContainerStatus{{
					Name: objects.Restore, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, FinishedAt: ago}},
				}},
			}})
			w.reread()
			if got, trouble := w.filling.progress.Reason, w.agentTrouble(); got != tc.want || trouble != "" != tc.trouble {
				t.Errorf("\n%s\nwant %q, got %q and %q", tc.reason, tc.want, got, trouble)
			}
		})
	}
}

// A download can take hours. The error of the attempt before it must not ask for a user all that time.
func TestRestoreAfterFailure(t *testing.T) {
	began := metav1.Now()
	pod := observedPod(&corev1.Pod{Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{
		Name:                 objects.Restore,
		State:                corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: began}},
		LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}},
	}}}})
	cases := map[time.Duration]finding.Reason{time.Minute: finding.RestoreFailed, time.Hour: finding.Restoring}
	for age, want := range cases {
		if got, _ := pod.restoreProgress(began.Add(age)); got.Reason != want {
			t.Errorf("after %s: want %s, got %s", age, want, got.Reason)
		}
	}
}
