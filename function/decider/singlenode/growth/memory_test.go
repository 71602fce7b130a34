package growth

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// The scheduler of test/scenarios preempts no Pod. That package has the other cases.
func TestNominatedPodWaitsForItsNode(t *testing.T) {
	now, try := time.Unix(1_800_000_000, 0), Memory{Remembered: chroma.Sizes{PreviousMemory: Quantity(1 << 30)}}
	scheduled := corev1.PodCondition{Status: corev1.ConditionFalse, Message: "0/1 nodes are available: 1 Insufficient memory."}
	for _, tc := range []struct {
		node string
		age  time.Duration
		want bool
	}{{"", 10 * time.Second, false}, {"", 20 * time.Second, true}, {"node-1", time.Minute, false}, {"node-1", 6 * time.Minute, true}} {
		pod := &corev1.Pod{CreationTimestamp: metav1.NewTime(now.Add(-tc.age)), Status: corev1.PodStatus{NominatedNodeName: tc.node}}
		if got := try.HasNoRoom(pod, scheduled, now); got != tc.want {
			t.Errorf("%+v: got %t", tc, got)
		}
	}
}
