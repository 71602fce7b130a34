package backup

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func ago(age time.Duration) metav1.Time {
	return metav1.NewTime(time.Date(2026, 12, 18, 9, 0, 0, 0, time.UTC).Add(-age))
}

func TestWrongClockHidesNoLaterAttempt(t *testing.T) {
	saved := func(id string, age, ahead time.Duration) (pod corev1.Pod) {
		message := fmt.Sprintf(`{"snapshot":%q,"time":%q}`, id, ago(age-ahead).Format(time.RFC3339))
		pod.CreationTimestamp, pod.Status.Phase = ago(age), corev1.PodSucceeded
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: chroma.ComponentBackup, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message}},
		}}
		return pod
	}
	later, failed, waited := saved("later", time.Hour, 0), saved("", time.Hour, 0), saved("waited", 5*time.Hour, 5*time.Hour)
	failed.Status.Phase = corev1.PodFailed
	waited.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, LastTransitionTime: ago(0)}}
	future := &chroma.BackupStatus{Snapshot: "fast", Time: ago(-5 * time.Hour)}
	for name, tc := range map[string]struct {
		remembered *chroma.BackupStatus
		pods       []corev1.Pod
		want       string
	}{
		"Ahead":              {nil, []corev1.Pod{saved("fast", 2*time.Hour, 9*time.Hour), later}, "later"},
		"WrongTimeHasPassed": {nil, []corev1.Pod{later, saved("fast", 9*time.Hour, 9*time.Hour)}, "later"},
		"LastIsAhead":        {nil, []corev1.Pod{later, saved("fast", 0, 9*time.Hour)}, "fast"},
		"LastIsBehind":       {nil, []corev1.Pod{later, saved("slow", 0, -9*time.Hour)}, "slow"},
		"WaitedForNode":      {nil, []corev1.Pod{later, waited}, "waited"},
		"InStatus":           {future, []corev1.Pod{later}, "later"},
		"Failure":            {future, []corev1.Pod{failed}, "fast, then a failure"},
	} {
		t.Run(name, func(t *testing.T) {
			attempts := Backups{Spec: &chroma.Backup{}, pods: tc.pods}.attempts(Attempts{Complete: tc.remembered}, ago(0).Time)
			got := attempts.Complete.Snapshot
			if attempts.Failure != nil {
				got += ", then a failure"
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
