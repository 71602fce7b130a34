package scenarios

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestPredictedRefusalKeepsRunningPod until the namespace allows the new Pod.
func TestPredictedRefusalKeepsRunningPod(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		rule   func(most string) *unstructured.Unstructured
		memory string
		says   []string
	}{
		"Quota": {memoryQuota, "2Gi", []string{
			"exceeded quota: memory, requested: limits.memory=2Gi, used: limits.memory=0, limited: limits.memory=1Gi",
			"kubectl describe resourcequota/memory -n default",
		}},
		"QuotaWithoutLimit": {memoryQuota, "", []string{"must specify limits.memory for: chroma"}},
		"LimitRange": {memoryRange, "2Gi", []string{
			"maximum memory usage per Container is 1Gi, but limit is 2Gi", "kubectl describe limitrange/memory -n default",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(tc.rule("1Gi"), chromaOf("demo", image158, withMemory("1Gi")))
			w.settle()
			before := w.pod("demo").GetUID()
			w.apply(chromaOf("demo", image159, withMemory(tc.memory)))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PodRefused)
			w.says(finding.UpgradeBlocked, tc.says...)
			if pod, got := w.pod("demo"), w.chroma("demo").Status.DataVersion; pod == nil || pod.GetUID() != before || got != "1.5.8" {
				t.Fatalf("want the same Pod, and nothing recorded of one that cannot start, got %s", got)
			}
			rule := tc.rule("")
			w.must(w.Delete(rule.GroupVersionKind(), namespace, rule.GetName(), metav1.DeletePropagationBackground))
			w.Advance(15 * time.Second)
			if got := w.running("demo"); got != image159 {
				t.Errorf("without the rule: want %s, got %q", image159, got)
			}
		})
	}
}

// TestQuotaAllowsCorrectedTag: no server runs with the mistyped tag, and a Pod keeps its share of the quota when its image changes.
func TestQuotaAllowsCorrectedTag(t *testing.T) {
	skip.Below(t, level.Merge)
	const mistyped = chromas + ":1.5.90"
	w := newWorld(t, nil)
	w.SetImageFault(mistyped, simulator.ImageFault{Pull: true})
	w.apply(memoryQuota("1Gi"), chromaOf("demo", image158, withMemory("1Gi")))
	w.settle()
	w.apply(chromaOf("demo", mistyped, withMemory("1Gi")))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.ImagePullBackOff)
	w.apply(chromaOf("demo", image159, withMemory("2Gi")))
	w.Advance(10 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PodRefused)
	if got := w.running("demo"); got != image159 {
		t.Errorf("want %s with the last memory limit, got %q", image159, got)
	}
}

// TestStoppedPodFreesItsQuota: there is no room for two Pods.
func TestStoppedPodFreesItsQuota(t *testing.T) {
	w := newWorld(t, nil)
	w.apply(memoryQuota("1Gi"), chromaOf("demo", image158, withMemory("1Gi")))
	w.settle()
	w.apply(chromaOf("demo", image159, withMemory("1Gi")))
	w.settle()
	if got := w.running("demo"); got != image159 {
		t.Errorf("want %s, got %q: %s", image159, got, w.message(finding.UpgradeBlocked))
	}
}

// TestNewPodWaitsForQuota that still counts the old Pod. A single refusal would keep a mistyped tag in the version record.
func TestNewPodWaitsForQuota(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, agent := range []string{"Enabled", "Disabled"} {
		t.Run("Agent"+agent, func(t *testing.T) {
			w := newWorld(t, nil)
			w.setAgent(agent)
			w.apply(memoryQuota("1500Mi"), chromaOf("demo", image158, withMemory("1Gi")))
			w.settle()
			w.Refuse(&faults.Refusal{Actor: simulator.ActorQuotas, Code: 409})
			w.apply(chromaOf("demo", image159, withMemory("1Gi")))
			w.Advance(8 * time.Second)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.Observing)
			w.says(finding.ServerReady, "may still count the old Pod")
			w.Advance(10 * time.Second)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PodRefused)
		})
	}
}

// TestRefusedPodFallsBack: a policy cannot be predicted, so the old Pod is gone when the API server refuses the
// new one.
func TestRefusedPodFallsBack(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	most := resource.MustParse("1Gi")
	w.Admit(func(request *store.Request) error { return memoryPolicy(request, most) })
	w.apply(chromaOf("demo", image158, withMemory("1Gi")))
	w.settle()
	pvc := w.pvc("demo").GetUID()
	w.apply(chromaOf("demo", image159, withMemory("2Gi")))
	w.Advance(30 * time.Second)
	if got := w.running("demo"); got != image158 {
		t.Fatalf("want the last image that was ready, %s, got %q", image158, got)
	}
	w.Advance(time.Hour)
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PodRefused)
	w.says(finding.UpgradeBlocked, "denied request: at most 1Gi", "The server runs with the last spec that was ready", "kubectl chroma restart demo -n default")
	if got := w.podsCreated(); got != 2 || w.pvc("demo").GetUID() != pvc {
		t.Errorf("want one more Pod on the same data, got %d Pods", got)
	}

	most = resource.MustParse("4Gi")
	w.losePod() // As kubectl chroma restart does.
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got := w.running("demo"); got != image159 {
		t.Errorf("the policy allows it, and the server is restarted: want %s, got %q", image159, got)
	}
}

// TestRefusedSpecCanBeSetBack without another restart.
func TestRefusedSpecCanBeSetBack(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.Admit(func(request *store.Request) error { return memoryPolicy(request, resource.MustParse("1Gi")) })
	w.apply(chromaOf("demo", image159, withMemory("1Gi")))
	w.settle()
	w.apply(chromaOf("demo", image159, withMemory("2Gi")))
	w.settle()
	before := w.pod("demo").GetUID()
	w.apply(chromaOf("demo", image159, withMemory("1Gi")))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if w.pod("demo").GetUID() != before {
		t.Error("the Pod with this spec was replaced")
	}
}

// TestRefusedUpgradeStartsLastReadyImage: no Pod with 1.5.9 was ever created, so the data is still that of 1.4.1.
func TestRefusedUpgradeStartsLastReadyImage(t *testing.T) {
	w := newWorld(t, nil)
	w.Admit(func(request *store.Request) error { return memoryPolicy(request, resource.MustParse("1Gi")) })
	w.apply(chromaOf("demo", image141, withMemory("1Gi")))
	w.settle()
	w.apply(chromaOf("demo", image159, withMemory("2Gi")))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PodRefused)
	if got := w.running("demo"); got != image141 {
		t.Errorf("want %s with the last memory limit, got %q", image141, got)
	}
}

// TestRefusedSpecStartsOnRestoredData, which is too new for the last spec that was ready.
func TestRefusedSpecStartsOnRestoredData(t *testing.T) {
	skip.Below(t, level.Merge)
	w, refuses := ready(t, image141), true
	w.Admit(func(request *store.Request) error {
		if refuses && request.Key.GVK == kindPod && request.Before == nil {
			return store.NewForbidden(request.Key, "denied request")
		}
		return nil
	})
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.apply(foreign(handedOver(), map[string]any{chroma.AnnotationDataVersion: "1.5.9"}))
	w.annotate("demo", chroma.AnnotationAcceptPVC, string(w.pvc("demo").GetUID()))
	w.settle()
	refuses = false
	w.settle()
	if got := w.running("demo"); got != image159 {
		t.Errorf("want %s, got %q: %s", image159, got, w.message(finding.ServerReady))
	}
}

// TestNoAllowedDowngradeToLastReadyImage: 1.5.9 has changed the data, and the user wants it to continue with more memory.
func TestNoAllowedDowngradeToLastReadyImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.Admit(func(request *store.Request) error { return memoryPolicy(request, resource.MustParse("1Gi")) })
	w.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
	w.apply(chromaOf("demo", image141, withMemory("1Gi")))
	w.settle()
	w.apply(chromaOf("demo", image159, withMemory("1Gi")))
	w.settle()
	for _, left := range []string{chroma.AnnotationAllowDowngrade, chroma.AnnotationAllowFormatDowngrade} {
		w.annotate("demo", left, chroma.AnnotationTrue)
	}
	w.apply(chromaOf("demo", image159, withMemory("2Gi")))
	w.Advance(5 * time.Minute)
	if got := w.pod("demo"); got == nil || got.Spec.Containers[0].Image != image159 {
		t.Errorf("want %s with the last memory limit, got %v", image159, got)
	}
}

// TestUnseenPodOfRefusedUpgradeCounts: a Pod with 1.5.9 changed the data and was deleted while the function was down. After the
// refusal of the next one, 1.4.1 must not start on this data.
func TestUnseenPodOfRefusedUpgradeCounts(t *testing.T) {
	skip.Below(t, level.All)
	for times := range 6 {
		t.Run(fmt.Sprint(times), func(t *testing.T) { unseenPodCounts(t, times) })
	}
}

func unseenPodCounts(t *testing.T, times int) {
	t.Helper()
	w := ready(t, image141)
	w.apply(chromaOf("demo", image159, nil))
	w.reach(func() bool { pod := w.pod("demo"); return pod != nil && pod.Spec.Containers[0].Image == image159 })
	w.SetFunctionDown(true)
	w.Advance(time.Minute)
	if got := w.running("demo"); got != image159 {
		t.Fatalf("want %s running, got %q", image159, got)
	}
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.Advance(time.Minute)
	if times > 0 {
		w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: "Pod", Code: 403, Message: "denied request", Times: times})
	}
	w.SetFunctionDown(false)
	w.Advance(5 * time.Minute)
	if got := w.running("demo"); got != image159 {
		t.Errorf("want %s, which can read the data, got %q", image159, got)
	}
}

// TestRefusedSpecKeepsRollback: the user added a priority class that does not exist before the older server was ready.
func TestRefusedSpecKeepsRollback(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
	w.apply(chromaOf("demo", image158, nil))
	w.reach(func() bool { pod := w.pod("demo"); return pod != nil && pod.Spec.Containers[0].Image == image158 })
	w.apply(chromaOf("demo", image158, func(c *chroma.Chroma) { c.Spec.PriorityClassName = absentClass }))
	w.settle()
	if got := w.running("demo"); got != image158 {
		t.Fatalf("rolled back: want %s, got %q", image158, got)
	}
	w.losePod()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PodRefused)
	if got := w.running("demo"); got != image158 {
		t.Errorf("after the Pod was lost: want %s, got %q", image158, got)
	}
}
