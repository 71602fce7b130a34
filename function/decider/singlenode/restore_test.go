package singlenode

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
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

func TestNewChromaClaimsNoBackup(t *testing.T) {
	for name, tc := range map[string]struct {
		podID string
		edit  func(*world)
		want  string
	}{
		"OnlyLooks": {
			chroma.RestoreOnCreate, func(w *world) { w.restore.Backup = &chroma.Backup{RestoreIfNew: new(true)} },
			"The agent prepares the new volume. It looks for a backup, and restores it if there is one.",
		},
		"Source": {
			"", func(w *world) { w.chroma.Spec.Storage.Source = &chroma.StorageSource{} },
			"The agent prepares the new volume. It fills the volume from the backup.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOf(nil, chroma.ChromaStatus{})
			tc.edit(&w)
			w.pod = observedPod(&corev1.Pod{
				Annotations: map[string]string{chroma.AnnotationRestoreID: tc.podID},
				Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{
					Name: objects.Restore, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
				}}},
			})
			w.reread()
			if diff := cmp.Diff(tc.want, w.filling.progress.Text()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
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
