package scenarios

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestPodOfPredecessorIsReported: it goes last. Each other object that goes meanwhile would change the
// condition, and back.
func TestPodOfPredecessorIsReported(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.must(w.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
	w.reach(func() bool { return w.Get(kindChroma, namespace, "demo") == nil })
	w.reconciliations = nil
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	var messages []string
	for _, p := range w.reconciliations {
		for _, c := range p.Calls[len(p.Calls)-1].Response.GetConditions() {
			if c.GetReason() == string(finding.WaitingForPredecessor) && c.GetType() == string(finding.ServerReady) {
				messages = append(messages, c.GetMessage())
			}
		}
	}
	messages = slices.Compact(messages)
	if len(messages) == 0 || !strings.HasPrefix(messages[0], "Pod demo-1 ") {
		t.Errorf("want the Pod first, got %q", messages)
	}
	slices.Sort(messages)
	if once := slices.Compact(slices.Clone(messages)); len(once) != len(messages) {
		t.Errorf("a message came back: %q", messages)
	}
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}
