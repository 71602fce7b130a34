package singlenode

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
)

func TestLostReportIsRecalled(t *testing.T) {
	intact := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: `{"state":"Intact","receipt":"this"}`}}
	for name, tc := range map[string]struct {
		report     corev1.ContainerStatus
		remembered types.UID
		receipt    string
		want       chroma.VolumeState
	}{
		"MessageIsLost": {corev1.ContainerStatus{RestartCount: 1}, "pod", "this", chroma.VolumeServerStalled},
		"NewMessage":    {corev1.ContainerStatus{RestartCount: 2, LastTerminationState: intact}, "pod", "this", chroma.VolumeIntact},
		"NeverReported": {corev1.ContainerStatus{}, "pod", "this", chroma.VolumeIntact},
		"OtherPod":      {corev1.ContainerStatus{RestartCount: 1}, "earlier", "this", chroma.VolumeIntact},
		"Rebooted":      {corev1.ContainerStatus{RestartCount: 1}, "pod", "earlier", chroma.VolumeIntact},
	} {
		t.Run(name, func(t *testing.T) {
			tc.report.Name = objects.Report
			pod := &serverPod{Pod: &corev1.Pod{UID: "pod", Status: corev1.PodStatus{
				InitContainerStatuses: []corev1.ContainerStatus{{Name: objects.Prepare, State: intact}},
				ContainerStatuses:     []corev1.ContainerStatus{tc.report},
			}}}
			pod.readReports()
			pod.recallLostReport(memory{
				pod: rememberedPod{uid: tc.remembered}, volume: &chroma.VolumeStatus{State: chroma.VolumeServerStalled, Receipt: tc.receipt},
			})
			if diff := cmp.Diff(tc.want, pod.report.State); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// TestLossOfDatabaseIsRecalled after the kubelet has removed the container that reported it.
func TestLossOfDatabaseIsRecalled(t *testing.T) {
	intact := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: `{"state":"Intact","receipt":"this"}`}}
	for name, tc := range map[string]struct {
		report     corev1.ContainerStatus
		remembered chroma.VolumeStatus
		want       chroma.VolumeState
	}{
		"Loss": {corev1.ContainerStatus{}, chroma.VolumeStatus{State: chroma.VolumeRefused, Emptied: true, Receipt: "this"}, chroma.VolumeRefused},
		"LossAfterAReport": {
			corev1.ContainerStatus{RestartCount: 1, LastTerminationState: intact},
			chroma.VolumeStatus{State: chroma.VolumeRefused, Emptied: true, Receipt: "this"}, chroma.VolumeRefused,
		},
		"LossBeforeReboot": {corev1.ContainerStatus{}, chroma.VolumeStatus{State: chroma.VolumeRefused, Emptied: true, Receipt: "earlier"}, chroma.VolumeIntact},
		"NewsAfterACrash": {
			corev1.ContainerStatus{RestartCount: 1, LastTerminationState: intact},
			chroma.VolumeStatus{State: chroma.VolumeLogIncomplete, Receipt: "this"}, chroma.VolumeIntact,
		},
	} {
		t.Run(name, func(t *testing.T) {
			tc.report.Name = objects.Report
			pod := &serverPod{Pod: &corev1.Pod{UID: "pod", Status: corev1.PodStatus{
				InitContainerStatuses: []corev1.ContainerStatus{{Name: objects.Prepare, State: intact}},
				ContainerStatuses:     []corev1.ContainerStatus{{Name: objects.Watch, RestartCount: 1}, tc.report},
			}}}
			pod.readReports()
			pod.recallLostReport(memory{pod: rememberedPod{uid: "pod"}, volume: &tc.remembered})
			if diff := cmp.Diff(tc.want, pod.report.State); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
