package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func simulatorKindObject() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: "kubernetes.m.crossplane.io", Version: "v1alpha1", Kind: "Object"}
}

func TestPodReasons(t *testing.T) {
	skip.Below(t, level.All)
	cases := map[string]struct {
		reason string
		fault  simulator.ImageFault
		want   finding.Reason
	}{
		"Pull":         {reason: "An image that is not there.", fault: simulator.ImageFault{Pull: true}, want: finding.ImagePullBackOff},
		"Crash":        {reason: "A server that panics.", fault: simulator.ImageFault{Exits: true, ExitCode: 101}, want: finding.CrashLoopBackOff},
		"OutOfMemory":  {reason: "A limit that is too low.", fault: simulator.ImageFault{Exits: true, ExitCode: 137, OOM: true}, want: finding.OOMKilled},
		"Segmentation": {reason: "Exit code 139.", fault: simulator.ImageFault{Exits: true, ExitCode: 139}, want: finding.SegmentationFault},
		"Instruction":  {reason: "Exit code 132.", fault: simulator.ImageFault{Exits: true, ExitCode: 132}, want: finding.IllegalInstruction},
		"Completed":    {reason: "A server that exits 0 has failed.", fault: simulator.ImageFault{Exits: true}, want: finding.Completed},
		"NotReady":     {reason: "A server that does not answer.", fault: simulator.ImageFault{NeverReady: true}, want: finding.PodNotReady},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.SetImageFault(image159, tc.fault)
			w.apply(chromaOf("demo", image159, nil))
			w.Advance(5 * time.Minute)
			if got := w.condition("demo", finding.ServerReady); got != "False "+string(tc.want) {
				t.Errorf("\n%s\nServerReady: want %s, got %s", tc.reason, tc.want, got)
			}
		})
	}
}

// TestUnschedulableIsNoFailureAtFirst: the cluster can still be adding a node or creating the volume.
func TestUnschedulableIsNoFailureAtFirst(t *testing.T) {
	w := newWorld(t, nil)
	w.SetUnschedulable(true)
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(2 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PodStarting)
	w.says(finding.ServerReady, "0/1 nodes are available")
	if got := w.chroma("demo").Status.Phase; got != chroma.PhaseCreating || strings.Contains(w.message(finding.ServerReady), "delete") {
		t.Errorf("want phase Creating and no advice to delete, got %s: %s", got, w.message(finding.ServerReady))
	}
	w.Advance(5 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.Unschedulable)
	w.says(finding.ServerReady, "0/1 nodes are available", "kubectl delete")
}

// TestMissingStorageClassIsNamedSoon: nothing but a user can help.
func TestMissingStorageClassIsNamedSoon(t *testing.T) {
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) {
		c.Spec.Storage = storageOf("10Gi")
		c.Spec.Storage.StorageClass = "fast"
	}))
	w.Advance(5 * time.Second) // A volume that exists already would be bound by now.
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PodStarting)
	w.Advance(30 * time.Second)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.Unschedulable)
	w.says(finding.ServerReady, "StorageClass fast does not exist", "kubectl delete -n default chroma/demo pvc/demo-1")
}

func TestEvictedPodIsReplaced(t *testing.T) {
	skip.Below(t, level.All)
	for _, phase := range []string{"Failed", "Succeeded"} {
		t.Run(phase, func(t *testing.T) {
			w := ready(t, image159)
			before := w.pod("demo").GetUID()
			if !w.EvictPod(namespace, "demo-1", phase) {
				t.Fatal("cannot evict")
			}
			w.settle()
			if got := w.running("demo"); got != image159 || w.pod("demo").GetUID() == before {
				t.Errorf("want a new Pod, got %q", got)
			}
		})
	}
}

// The Node is NotReady after 40 s, and Kubernetes evicts the Pod five minutes later.
func TestLostNodeIsNamedUntilItReturns(t *testing.T) {
	skip.Below(t, level.All)
	for _, away := range []time.Duration{time.Minute, 7 * time.Minute} {
		w := ready(t, image159)
		w.SetNodeLost("node-1", true)
		w.Advance(45 * time.Second)
		for end := w.Now().Add(away); w.Now().Before(end); w.Advance(5 * time.Second) {
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.NodeLost)
		}
		w.says(finding.ServerReady, "Pod demo-1", "kubectl taint node node-1 ")
		w.SetNodeLost("node-1", false)
		w.Advance(20 * time.Second)
		w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	}
}

func TestPodOnLostNodeIsKept(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image158)
	w.SetNodeLost("node-1", true)
	w.Advance(time.Minute)
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(20 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.NodeLost)
	pvc := w.pvc("demo").GetUID()
	if n := len(w.Volume(pvc).Running()); n != 1 {
		t.Errorf("servers on the volume: %d", n)
	}
	w.SetNodeLost("node-1", false)
	w.Advance(2 * time.Minute)
	w.settle()
	if got := w.running("demo"); got != image159 {
		t.Errorf("running: want %s, got %q", image159, got)
	}
}

func TestRefusedPodIsRetried(t *testing.T) {
	skip.Below(t, level.All)
	for name, code := range map[string]int{"Quota403": 403, "Invalid422": 422} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image158)
			w.Refuse(&faults.Refusal{Actor: "crossplane", Kind: "Pod", Code: code, Message: "exceeded quota: few"})
			w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PodRefused)
			_, _, message := simulator.Condition(w.Get(kindChroma, namespace, "demo"), string(finding.ServerReady))
			if code == 403 && !strings.Contains(message, "exceeded quota: few") {
				t.Errorf("message without the API's words: %s", message)
			}
			w.AcceptAll()
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			retries := w.chroma("demo").Status.Retries
			if slices.ContainsFunc(retries, func(retry chroma.Retry) bool { return retry.Role != "agent" }) {
				t.Errorf("retries are left in the status: %v", retries)
			}
		})
	}
}

func TestNamesOfOthersAreNeverTouched(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]*unstructured.Unstructured{
		"ConfigMap": {
			Object: map[string]any{
				"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "demo-config", "namespace": namespace}, "data": map[string]any{"mine": "yes"},
			},
		},
		"Service": {
			Object: map[string]any{
				"apiVersion": "v1", "kind": "Service", "metadata": map[string]any{"name": "demo-rw", "namespace": namespace},
				"spec": map[string]any{"ports": []any{map[string]any{"port": int64(80)}}},
			},
		},
		"Pod": {Object: map[string]any{"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"name": "demo-1", "namespace": namespace},
			"spec": map[string]any{"containers": []any{map[string]any{"name": "mine", "image": "busybox:1"}}}}},
	}
	cases["ObjectOfThePVC"], cases["ObjectOfTheRecord"] = observingObject("demo-pvc"), observingObject("demo-version-record")
	for name, theirs := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(theirs)
			before := w.Get(theirs.GroupVersionKind(), namespace, theirs.GetName()).GetUID()
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.NameConflict)
			after := w.Get(theirs.GroupVersionKind(), namespace, theirs.GetName())
			if after == nil || after.GetUID() != before || metav1.GetControllerOf(after) != nil || after.GetLabels()[chroma.LabelChroma] != "" {
				t.Fatalf("it was touched: %v", after)
			}
			for _, entry := range after.GetManagedFields() {
				if strings.HasPrefix(entry.Manager, previous.ManagerPrefix) {
					t.Errorf("Crossplane wrote to it: %v", entry)
				}
			}
		})
	}
}

func TestNewerFunctionKeepsPods(t *testing.T) {
	w := newWorld(t, nil)
	// An older function had another template: another grace period, and no startup probe.
	w.alter = func(rsp *fnv1.RunFunctionResponse) {
		pod := rsp.GetDesired().GetResources()[chroma.RolePod]
		if pod == nil {
			return
		}
		spec := pod.GetResource().GetFields()["spec"].GetStructValue()
		spec.Fields["terminationGracePeriodSeconds"] = structpb.NewNumberValue(45)
		delete(spec.GetFields()["containers"].GetListValue().GetValues()[0].GetStructValue().GetFields(), "startupProbe")
	}
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	if grace := w.pod("demo").Spec.TerminationGracePeriodSeconds; grace == nil || *grace != 45 {
		t.Fatalf("the older template was not applied: %v", grace)
	}
	w.alter = nil
	before := len(w.changes)
	w.Advance(10 * time.Minute)
	for _, change := range w.changes[before:] {
		if change.Key.GVK == kindPod {
			t.Errorf("a Pod was written to: %s %s", change.Verb, change.Manager)
		}
	}
	// The next replacement takes the new template.
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	if pod := w.pod("demo"); *pod.Spec.TerminationGracePeriodSeconds != 30 || pod.Spec.Containers[0].StartupProbe == nil {
		t.Errorf("the replacement does not have the new template: %+v", pod.Spec)
	}
}
