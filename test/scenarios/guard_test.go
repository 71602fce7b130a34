package scenarios

import (
	"testing"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// copier is a Pod of a user that mounts the PVC.
func copier() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"name": "copy", "namespace": namespace},
		"spec": map[string]any{
			"containers": []any{map[string]any{"name": "copy", "image": "busybox:1"}},
			"volumes":    []any{map[string]any{"name": "data", "persistentVolumeClaim": map[string]any{"claimName": "demo-1"}}},
		},
	}}
}

func (w *world) onlyOnePodPerPVC() {
	w.input.Fields["pvcs"] = structpb.NewStructValue(&structpb.Struct{
		Fields: map[string]*structpb.Value{"accessMode": structpb.NewStringValue("ReadWriteOncePod")},
	})
}

func (w *world) start(change func(*chroma.Chroma)) {
	w.t.Helper()
	w.apply(chromaOf("demo", image159, change))
	w.settle()
}

func asleep(c *chroma.Chroma) { c.Spec.Hibernate = true }

// Reading all Pods of a namespace costs more with each Chroma.
func TestAllPodsAreReadOnlyWhenNeeded(t *testing.T) {
	skip.Below(t, level.All)
	restart := func(w *world) {
		w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
		w.settle()
	}
	cases := map[string]struct {
		before, story func(*world)
		want          bool
	}{
		"NewPVC":  {before: func(*world) {}, story: func(w *world) { w.start(nil) }},
		"Restart": {before: func(w *world) { w.start(nil) }, story: restart, want: true},
		"RestartWithReadWriteOncePod": {
			before: func(w *world) { w.onlyOnePodPerPVC(); w.start(nil) }, story: restart,
		},
		"RestartWithReadWriteOncePodAndPriority": {before: func(w *world) {
			w.onlyOnePodPerPVC()
			w.apply(&unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": map[string]any{"name": "high"}, "value": int64(1000),
			}})
			w.start(func(c *chroma.Chroma) { c.Spec.PriorityClassName = "high" })
		}, story: restart, want: true},
		"LostNode": {before: func(w *world) { w.start(nil) }, story: func(w *world) {
			w.SetNodeLost(w.chroma("demo").Status.Node, true)
			w.Advance(2 * time.Minute)
			w.must(w.ForceDeletePod(namespace, "demo-1"))
			w.Advance(5 * time.Minute)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.NodeLost)
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w, read := newWorld(t, nil), false
			tc.before(w)
			w.alter = func(response *fnv1.RunFunctionResponse) {
				read = read || response.GetRequirements().GetResources()["neighbours"] != nil
			}
			tc.story(w)
			if diff := cmp.Diff(tc.want, read); diff != "" {
				t.Errorf("all Pods are read: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestServerWaitsForOtherPodOnPVC(t *testing.T) {
	skip.Below(t, level.All)
	cases := map[string]struct {
		before func(*world)
		want   finding.Reason
	}{
		"FilledBeforeFirstStart": {before: func(w *world) { w.start(asleep) }, want: finding.PVCInUse},
		"FilledAfterFirstStart":  {before: func(w *world) { w.start(nil); w.start(asleep) }, want: finding.PVCInUse},
		"FilledForSuccessor": {before: func(w *world) {
			w.start(asleep)
			w.deleteChroma("demo", metav1.DeletePropagationBackground)
		}, want: finding.PVCInUse},
		"ReadWriteOncePod": {before: func(w *world) { w.onlyOnePodPerPVC(); w.start(nil); w.start(asleep) }, want: finding.Unschedulable},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			tc.before(w)
			w.apply(copier())
			w.settle()
			w.start(nil)
			w.Advance(10 * time.Minute)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, tc.want)
			if got := w.running("demo"); got != "" {
				t.Fatalf("%s runs beside the other Pod", got)
			}
			w.must(w.Delete(kindPod, namespace, "copy", metav1.DeletePropagationBackground))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
		})
	}
}
