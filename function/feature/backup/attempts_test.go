package backup

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

func TestExitCodeTellsDamage(t *testing.T) {
	for code, want := range map[int32]bool{1: false, int32(report.CodeDamaged): true} {
		pod := corev1.Pod{CreationTimestamp: metav1.Now()}
		ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: "any words"}}
		pod.Status = corev1.PodStatus{
			Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{{Name: chroma.ComponentBackup, State: ended}},
		}
		if got := (Backups{pods: []corev1.Pod{pod}}).failureAfter(nil, nil, time.Now()); got.Damaged != want {
			t.Errorf("exit code %d: want damage %t, got %+v", code, want, got)
		}
	}
}
