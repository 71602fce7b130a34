package continuous

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestReleasedAgentAdvisesNoDeletion(t *testing.T) {
	const rivalry = "another Chroma with this name has used the repository, so restoreOnCreate cannot tell them apart"
	for reported, want := range map[string]string{
		rivalry + ". If it was a trial: restic forget --unsafe-allow-remove-all --tag uid=1 --tag steps-uid=1": rivalry,
		"the full backup is incomplete": "the full backup is incomplete",
	} {
		ended := &corev1.ContainerStateTerminated{Message: `{"warning":"` + reported + `"}`}
		events, _ := eventsOf(corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{Name: chroma.ContainerAnnounce, LastTerminationState: corev1.ContainerState{Terminated: ended}},
		}}})
		if diff := cmp.Diff(want, events.Warning); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}
