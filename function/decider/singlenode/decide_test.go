package singlenode

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestLongWaitsAreCheckedLessOften(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	condition := func(kind string, status metav1.ConditionStatus, because finding.Reason, age time.Duration) metav1.Condition {
		return metav1.Condition{Type: kind, Status: status, Reason: string(because), LastTransitionTime: metav1.NewTime(now.Add(-age))}
	}
	waiting := func(age time.Duration) metav1.Condition {
		return condition(string(finding.ServerReady), metav1.ConditionFalse, finding.VersionRecordPending, age)
	}
	cases := map[string]struct {
		reason     string
		conditions []metav1.Condition
		server     finding.Reason
		ttl        time.Duration
		want       time.Duration
	}{
		"New":   {"At the start of a wait, the next reconciliation comes soon.", nil, finding.VersionRecordPending, ttlChanging, ttlChanging},
		"Short": {"After a minute, it still comes soon.", []metav1.Condition{waiting(time.Minute)}, finding.VersionRecordPending, ttlChanging, ttlChanging},
		"Long": {
			"A provider that is down can be down for hours.", []metav1.Condition{waiting(61 * time.Second)}, finding.VersionRecordPending, ttlChanging, ttlWaiting,
		},
		"LongEnding": {"A Pod can stop for hours.", []metav1.Condition{waiting(61 * time.Second)}, finding.VersionRecordPending, ttlSlowStop, ttlWaiting},
		"Another":    {"A wait for something else starts again.", []metav1.Condition{waiting(time.Hour)}, finding.PodTerminating, ttlSlowStop, ttlSlowStop},
		"Settled":    {"A ready Chroma is reconciled every minute.", []metav1.Condition{waiting(time.Hour)}, finding.PodReady, ttlSettled, ttlSettled},
		"BreakerOpen": {
			"Crossplane drops watch events, so only a reconciliation shows a change.",
			[]metav1.Condition{condition("Responsive", metav1.ConditionFalse, "WatchCircuitOpen", 0)}, finding.PodReady, ttlSettled, ttlWaiting,
		},
		"BreakerBusy": {
			"The next change comes soon, and nothing else reports it.",
			[]metav1.Condition{waiting(time.Second), condition("Responsive", metav1.ConditionFalse, "WatchCircuitOpen", 0)},
			finding.PodReady, ttlSettled, ttlEventsDropped,
		},
		"BreakerShut": {
			"Crossplane handles watch events again.",
			[]metav1.Condition{condition("Responsive", metav1.ConditionTrue, "WatchCircuitClosed", 0)}, finding.PodReady, ttlSettled, ttlSettled,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := world{
				State: protocol.Observe(protocol.Input{Conditions: tc.conditions, Now: now}), memory: decodeMemory(chroma.ChromaStatus{Conditions: tc.conditions}),
			}
			if got := w.adjustedTTL(tc.server, tc.ttl); got != tc.want {
				t.Errorf("\n%s\nadjustedTTL(...): want %s, got %s", tc.reason, tc.want, got)
			}
		})
	}
}
