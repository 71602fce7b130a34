package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// says tells which of some texts the message of a condition lacks.
func (w *world) says(kind finding.ConditionType, texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		if got := w.message(kind); !strings.Contains(got, text) {
			w.t.Errorf("%s does not say %q: %s", kind, text, got)
		}
	}
}

// TestRefusalWithoutMessage: those of a 422 are in an event only.
func TestRefusalWithoutMessage(t *testing.T) {
	skip.Below(t, level.All)
	cases := map[string]struct {
		kind string
		want finding.Reason
	}{
		"Pod":       {"Pod", finding.PodRefused},
		"ConfigMap": {"ConfigMap", finding.ConfigRefused},
		"Service":   {"Service", finding.ServiceRefused},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: tc.kind, Code: 422, Message: "must be less than or equal to memory limit"})
			w.apply(chromaOf("demo", image159, nil))
			w.Advance(10 * time.Minute)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, tc.want)
			w.says(finding.ServerReady, "kubectl events -n default --for=chroma."+chroma.Group+"/demo")
			w.AcceptAll()
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
		})
	}
}

// TestRefusedPodWaitsForRetry: each try takes a few reconciliations, and there are none between the tries.
func TestRefusedPodWaitsForRetry(t *testing.T) {
	skip.Below(t, level.All)
	for _, code := range []int{403, 422} {
		t.Run(fmt.Sprint(code), func(t *testing.T) {
			w := newWorld(t, nil)
			w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: "Pod", Code: code, Message: "exceeded quota"})
			w.apply(chromaOf("demo", image159, nil))
			w.Advance(10 * time.Minute)
			before := len(w.reconciliations)
			w.Advance(10 * time.Minute)
			if got := len(w.reconciliations) - before; got > 100 {
				t.Errorf("reconciliations in ten minutes: want at most 100, got %d", got)
			}
			for _, reconciliation := range w.reconciliations[before:] {
				for _, condition := range reconciliation.Calls[len(reconciliation.Calls)-1].Response.GetConditions() {
					if condition.GetType() == string(finding.ServerReady) && condition.GetReason() != string(finding.PodRefused) {
						t.Fatalf("ServerReady: want %s in each reconciliation, got %s", finding.PodRefused, condition.GetReason())
					}
				}
			}
		})
	}
}

// TestPVCWithoutVolumeExplainsFix runs the command of the message, too.
func TestPVCWithoutVolumeExplainsFix(t *testing.T) {
	skip.Below(t, level.Merge)
	sized := func(size string) func(*chroma.Chroma) {
		return func(c *chroma.Chroma) { c.Spec.Storage = storageOf(size) }
	}
	w := newWorld(t, nil)
	w.SetUnschedulable(true) // As with a class that does not exist, no volume is made.
	w.apply(chromaOf("demo", image159, sized("900Gi")))
	w.Advance(6 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.Unschedulable)
	w.says(finding.ServerReady, "no data yet", "kubectl delete -n default chroma/demo pvc/demo-1")
	w.apply(chromaOf("demo", image159, sized("10Gi")))
	w.Advance(5 * time.Minute)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.StorageFixed)
	w.says(finding.UpgradeBlocked, "no data yet", "kubectl delete -n default chroma/demo pvc/demo-1")

	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.SetUnschedulable(false)
	w.apply(chromaOf("demo", image159, sized("10Gi")))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if got := w.pvc("demo").Spec.Resources.Requests.Storage().String(); got != "10Gi" {
		t.Errorf("size: want 10Gi, got %s", got)
	}
}

// While the PVC is being deleted, the function replaces and starts nothing, and the condition says to copy the data first.
func TestDeletedPVCExplainsCopy(t *testing.T) {
	w := ready(t, image159)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PVCTerminating)
	w.says(finding.UpgradeBlocked, "To copy the data now: kubectl cp -n default demo-1:/data demo-data")
}

// The function never force-deletes a Pod on a lost node. It waits, and the condition lists the options.
func TestLostNodeIsExplained(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	w.SetNodeLost("node-1", true)
	w.Advance(time.Minute)
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.Advance(20 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.NodeLost)
	w.says(finding.ServerReady, "Restart the node", "kubectl taint node node-1 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")
	running := w.Volume(w.pvc("demo").GetUID()).Running()
	if len(running) != 1 || running[0].Forced || w.pod("demo") == nil {
		t.Errorf("the Pod was removed by force, or a second server started: %v", running)
	}
}

// TestLostPVCOutranksRefusedConfig: without a PVC it is not written, so that nobody learns whether the API would
// still refuse it.
func TestLostPVCOutranksRefusedConfig(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: "ConfigMap", Code: 403, Message: "exceeded quota: few"})
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(5 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.ConfigRefused)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.Advance(5 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PVCLost)
	if held := w.chroma("demo").Status.Retries; len(held) > 0 {
		t.Errorf("what is not tried is held as refused: %v", held)
	}
}
