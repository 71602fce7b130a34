package singlenode

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

func TestEvidenceOfStart(t *testing.T) {
	opened := ledger.Record{PVCUID: "pvc", Schema: ledger.Schema}.Raise(versionIn(t, readyImage))
	nodeIs := func(ready corev1.ConditionStatus) func(*world) {
		return func(w *world) {
			node := corev1.Node{Kind: "Node", Name: "node"}
			node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
			found := []*unstructured.Unstructured{reconcile.Convert[unstructured.Unstructured](node)}
			w.pod.Spec.NodeName, w.answers = "node", map[string]reconcile.Found{askNode: {Answered: true, Objects: found}}
		}
	}
	cases := map[string]struct {
		change func(*world)
		want   []string
	}{
		"Unscheduled": {func(*world) {}, nil},
		"ReadyNode":   {nodeIs(corev1.ConditionTrue), []string{"HasNode", "NodeResponds"}},
		"LostNode":    {nodeIs(corev1.ConditionUnknown), []string{"HasNode"}},
		"Deleted":     {func(w *world) { w.pod.DeletionTimestamp = new(born()) }, []string{"Deleting"}},
		"Restarted":   {func(w *world) { w.pod.server().RestartCount = 1 }, []string{"MayHaveRestarted"}},
		"Named":       {func(w *world) { w.namesPod = true }, []string{"PodNamed"}},
		"Unpulled": {func(w *world) {
			w.pod.server().State.Waiting = &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}
		}, []string{"Stuck"}},
		"Evicted": {func(w *world) {
			w.pod.Status.Phase, w.pod.Status.Reason = corev1.PodFailed, "Evicted"
		}, []string{"GivenUp", "MayHaveRestarted"}},
		"Reported": {func(w *world) {
			w.pod.Spec.InitContainers = []corev1.Container{{Name: objects.Prepare}}
			w.pod.Status.InitContainerStatuses = []corev1.ContainerStatus{endedWith(objects.Prepare, 1, `{"state":"Intact"}`)}
		}, []string{"HasAgent", "Report"}},
		"OfAttempt": {func(w *world) {
			w.pod.Annotations = ledger.Attempt{State: ledger.Recorded, Opened: opened}.PodAnnotations()
		}, []string{"Attempt"}},
		"Refused": {func(w *world) {
			w.Conditions = []metav1.Condition{{Type: "Synced", Status: metav1.ConditionFalse, Message: "Unsynced resources: pod"}}
		}, []string{"PodRefused"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := worldOf(nil, chroma.ChromaStatus{})
			w.pod = observedPod(&corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: objects.Container}}}})
			tc.change(&w)
			w.reread()
			in := w.versionsInput(blueprint{spec: &w.chroma.Spec}, w.currentVolume(), versioning.Edit{})
			got := map[string]bool{
				"Attempt": in.Pod.Attempt.Pending(), "Report": in.Pod.Report != nil, "HasAgent": in.Pod.HasAgent,
				"HasNode": in.Pod.HasNode, "NodeResponds": in.Pod.NodeResponds, "Deleting": in.Pod.Deleting, "Stuck": in.Pod.Stuck,
				"GivenUp": in.Pod.GivenUp, "MayHaveRestarted": in.Pod.MayHaveRestarted, "PodNamed": in.PodNamed, "PodRefused": in.PodRefused,
			}
			maps.DeleteFunc(got, func(_ string, is bool) bool { return !is })
			if diff := cmp.Diff(tc.want, slices.Sorted(maps.Keys(got))); diff != "" {
				t.Errorf("versionsInput(...): -want, +got:\n%s", diff)
			}
		})
	}
}
