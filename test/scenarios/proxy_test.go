package scenarios

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// crashProxy once. The kubelet then keeps it waiting.
func (w *world) crashProxy() {
	w.t.Helper()
	w.SetImageFault(agentImage, crashingProxy())
	w.reach(func() bool { return w.pod("demo").Status.ContainerStatuses[1].State.Running == nil })
	w.SetImageFault(agentImage, simulator.ImageFault{})
}

// TestNewPodEndsBackOffOfProxy also while the function refuses the image of the spec.
func TestNewPodEndsBackOffOfProxy(t *testing.T) {
	for _, image := range []string{image159, image141} {
		w := ready(t, image159)
		w.settleWith(image)
		w.crashProxy()
		w.reach(func() bool { return w.condition("demo", finding.ServerReady) == "False PodTerminating" })
		w.says(finding.ServerReady, "kept its proxy waiting")
		w.settle()
		w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
		if got := w.podsCreated(); got != 2 || !w.hasAgent() {
			t.Errorf("want a second Pod with the agent, got %d Pods", got)
		}
	}
}

func TestYoungPodOutlastsBackOffOfProxy(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.restart()
	w.crashProxy()
	w.Advance(5 * time.Second)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.ProxyDown)
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if got := w.podsCreated(); got != 2 {
		t.Errorf("want no Pod after the restart, got %d in all", got)
	}
}

func TestSlowServerKeepsAgent(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(20 * time.Minute)
	if got := w.podsCreated(); got != 1 || !w.hasAgent() {
		t.Errorf("want the first Pod with its agent, got %d Pods", got)
	}
}

func TestProxyWithTokensIsRetriedSlowly(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.addSecret(tokensSecret)
	w.SetImageFault(agentImage, crashingProxy())
	w.apply(chromaOf("demo", image159, withAccess))
	w.Advance(12 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.ProxyFailed)
	if got := w.podsCreated(); got != 3 || !w.hasAgent() {
		t.Errorf("want a Pod with the agent every five minutes, got %d Pods", got)
	}
}
