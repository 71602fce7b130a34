package protocol

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// slow is the longest time to the next reconciliation while Crossplane's circuit breaker is open: then it drops watch
// events and reconciles every 30 s only.
const slow = 10 * time.Second

// Condition of the composite with a finding.
func Condition(kind finding.ConditionType, status metav1.ConditionStatus, f finding.Finding) reconcile.Condition {
	return reconcile.Condition{Type: kind, Status: status, Reason: f.Reason, Message: f.Message(), Finding: f}
}

// Status is True or False.
func Status(so bool) metav1.ConditionStatus {
	if so {
		return metav1.ConditionTrue
	}
	return metav1.ConditionFalse
}

// Events for conditions whose reason has changed. The conditions in the status are those of the last reconciliation: they
// show which events were recorded.
func (s State) Events(conditions []reconcile.Condition) []reconcile.Event {
	var events []reconcile.Event
	for _, condition := range conditions {
		before, level := s.Condition(condition.Type), condition.Finding.Level()
		switch {
		case before.Reason == string(condition.Reason), condition.Reason == finding.Observing:
			continue
		case before.Type == "" && level != finding.Problem && condition.Type != finding.ServerReady:
			continue // It was never otherwise.
		}
		events = append(events, reconcile.Event{Warning: level == finding.Problem, Reason: condition.Reason, Message: condition.Message})
	}
	return events
}

// Condition in the status of the composite. Its type is empty when there is none.
func (s State) Condition(kind finding.ConditionType) metav1.Condition {
	return conditionOf(s.Conditions, string(kind))
}

// Responsive limits the time to the next reconciliation while Crossplane's circuit breaker is open.
func (s State) Responsive(ttl time.Duration) time.Duration {
	if conditionOf(s.Conditions, "Responsive").Status == metav1.ConditionFalse {
		return min(ttl, slow)
	}
	return ttl
}

func conditionOf(conditions []metav1.Condition, kind string) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(conditions, kind), metav1.Condition{})
}

// ConditionOf any observed object. Its type is empty when there is none.
func ConditionOf(object *unstructured.Unstructured, kind string) metav1.Condition {
	fields := conditionIn(object, kind)
	if fields == nil {
		return metav1.Condition{}
	}
	status, _ := fields["status"].(string)
	because, _ := fields["reason"].(string)
	message, _ := fields["message"].(string)
	return metav1.Condition{Type: kind, Status: metav1.ConditionStatus(status), Reason: because, Message: message}
}

// conditionIn an observed object, as it is written there. Nil: there is none.
func conditionIn(object *unstructured.Unstructured, kind string) map[string]any {
	for fields := range untyped.Items(object, "status", "conditions") {
		if fields["type"] == kind {
			return fields
		}
	}
	return nil
}
