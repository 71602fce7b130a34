package singlenode

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestTTLOfStoppingPod(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	cases := map[string]struct {
		reason string
		since  time.Duration
		grace  *int64
		want   time.Duration
	}{
		"Asked":      {"It was just asked to end.", 0, new(int64(30)), ttlQuickStop},
		"Soon":       {"Without open requests it is gone by now.", 4 * time.Second, new(int64(30)), ttlQuickStop},
		"Serving":    {"It finishes open requests, which can take its whole grace period.", 6 * time.Second, new(int64(30)), ttlSlowStop},
		"Overdue":    {"Its grace period is over.", time.Minute, new(int64(30)), ttlSlowStop},
		"WithoutAny": {"A deletion without a grace period ends at once.", 0, nil, ttlQuickStop},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			end := now.Add(-tc.since)
			if tc.grace != nil {
				end = end.Add(time.Duration(*tc.grace) * time.Second)
			}
			pod := &corev1.Pod{DeletionTimestamp: new(metav1.NewTime(end)), DeletionGracePeriodSeconds: tc.grace}
			if got := ttlOfEnd(now, pod); got != tc.want {
				t.Errorf("\n%s\nttlOfEnd(...): want %s, got %s", tc.reason, tc.want, got)
			}
		})
	}
}

// TestDeletePVCOnlyIfNeverBound: a PVC whose PersistentVolume disappeared (phase Lost) did hold data.
func TestDeletePVCOnlyIfNeverBound(t *testing.T) {
	for phase, want := range map[corev1.PersistentVolumeClaimPhase]bool{corev1.ClaimPending: true, corev1.ClaimBound: false, corev1.ClaimLost: false} {
		t.Run(string(phase), func(t *testing.T) {
			w := worldOf(pvcWith("a", func(pvc *corev1.PersistentVolumeClaim) {
				pvc.Status.Phase = phase
			}), chroma.ChromaStatus{PVCUID: "a"})
			w.pod = observedPod(&corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse}}}})
			size := resource.MustParse("20Gi")
			w.chroma.Spec.Storage.Size = &size
			a := assessment{world: w, volume: w.currentVolume()}
			held := a.volume.PlanSize(nil, false, chroma.Retry{}, w.Now).Held
			for what, found := range map[string]finding.Finding{"Pod": a.keep().server, "size": held} {
				if what == "size" && phase == corev1.ClaimBound {
					continue // The size can change.
				}
				if got := strings.Contains(found.With(w.facts).Message(), "kubectl delete"); got != want {
					t.Errorf("%s: want the advice to delete the PVC: %v, got %s", what, want, found.With(w.facts).Message())
				}
			}
		})
	}
}
