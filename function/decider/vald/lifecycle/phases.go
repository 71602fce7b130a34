package lifecycle

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A phase has a condition. Tools match on its messages, which are those of the Vald Operator.
type phase struct {
	condition finding.ConditionType
	message   string
}

// phases in their order.
func phases() []phase {
	return []phase{
		{finding.WaitingClusterCreate, "Waiting for Cluster Creation."},
		{finding.WaitingCreateVrs, "Waiting for VRS creation."},
		{finding.ValdCompleted, "VRS creation completed successfully."},
	}
}

// An outcome of a phase.
type outcome struct {
	// state is Progressing, Pending, Succeeded or Failed: the reason of the condition.
	state finding.Reason
	// detail is the message of the condition. Default: that of the phase.
	detail string
	// found replaces the detail of a failure that has a reason of its own.
	found finding.Finding
	ttl   time.Duration
}

func failed(detail string, ttl time.Duration) outcome {
	return outcome{state: finding.Failed, detail: detail, ttl: ttl}
}

func (o outcome) condition(p phase, composite finding.Facts) reconcile.Condition {
	found, message := o.found.With(composite), cmp.Or(o.detail, p.message)
	if found.None() {
		found.Reason, found.Detail = o.state, o.detail
	} else {
		message = found.Message()
	}
	if o.state == finding.Failed {
		message = "failed: " + message
	}
	status, _ := statusOf(o.state)
	return reconcile.Condition{Type: p.condition, Status: status, Reason: o.state, Message: message, Finding: found}
}

// statusOf a condition with a state. It is false for reasons that are not ours.
func statusOf(state finding.Reason) (metav1.ConditionStatus, bool) {
	switch state {
	case finding.Succeeded:
		return metav1.ConditionTrue, true
	case finding.Failed:
		return metav1.ConditionFalse, true
	case finding.Progressing, finding.Pending:
		return metav1.ConditionUnknown, true
	}
	return metav1.ConditionUnknown, false
}

// conditions of the phases with an outcome, and later ones as they were: a condition is never removed.
func (w world) conditions(outcomes []outcome) []reconcile.Condition {
	composite := w.composite()
	var conditions []reconcile.Condition
	for i, phase := range phases() {
		before, exists := w.before[phase.condition]
		status, ours := statusOf(finding.Reason(before.Reason))
		switch {
		case i < len(outcomes):
			conditions = append(conditions, outcomes[i].condition(phase, composite))
		case !exists:
			return conditions
		case ours:
			conditions = append(conditions, reconcile.Condition{
				Type: phase.condition, Status: status, Reason: finding.Reason(before.Reason), Message: before.Message,
				Finding: finding.New(finding.Reason(before.Reason), composite),
			})
		default: // Crossplane writes its own reason when it cannot reconcile.
			conditions = append(conditions, outcome{state: finding.Progressing}.condition(phase, composite))
		}
	}
	return conditions
}

// optional condition, which the Vald Operator does not have.
func (w world) optional(kind finding.ConditionType, status metav1.ConditionStatus, found finding.Finding) []reconcile.Condition {
	return []reconcile.Condition{protocol.Condition(kind, status, found.With(w.composite()))}
}

// composite as facts of a finding.
func (w world) composite() finding.Facts {
	return finding.Facts{"kind": w.vor.Kind, "name": w.vor.GetName(), "namespace": w.vor.GetNamespace()}
}

// events for phases that fail, and for the last one when it succeeds.
func (w world) events(conditions []reconcile.Condition) []reconcile.Event {
	var events []reconcile.Event
	for _, condition := range conditions {
		fails := condition.Reason == finding.Failed
		changed := string(w.before[condition.Type].Status) != string(condition.Status)
		if changed && (fails || condition.Type == finding.ValdCompleted && condition.Reason == finding.Succeeded) {
			events = append(events, reconcile.Event{Warning: fails, Reason: condition.Finding.Reason, Message: condition.Message})
		}
	}
	if _, seen := w.before[finding.WaitingCreateVrs]; !seen && len(conditions) > 1 && len(w.config.WithoutMeaning) > 0 {
		unused := finding.New(finding.ConfigWithoutMeaning, finding.Facts{"keys": strings.Join(w.config.WithoutMeaning, ", ")})
		events = append(events, reconcile.Event{Reason: unused.Reason, Message: unused.Message()})
	}
	return events
}

// clustersProvisioned is the first phase: every active cluster has an id and a name. One without holds back all.
func (w world) clustersProvisioned() outcome {
	if len(w.vor.Spec.Infrastructure) == 0 {
		return failed("infrastructure configuration is missing", ttlSettled)
	}
	active := false
	for _, entry := range w.vor.Spec.Infrastructure {
		if !entry.Active {
			continue
		}
		active = true
		if len(entry.Clusters) == 0 {
			return failed("no clusters defined in configuration", ttlSettled)
		}
		for _, cluster := range entry.Clusters {
			if cluster.ID == "" || cluster.Name == "" {
				message := fmt.Sprintf("waiting for cluster to be provisioned: {id: %s, name: %s}", cluster.ID, cluster.Name)
				return outcome{state: finding.Pending, detail: message, ttl: ttlSettled}
			}
		}
	}
	if !active {
		return outcome{state: finding.Pending, detail: "waiting for at least one active infrastructure entry", ttl: ttlSettled}
	}
	if len(w.withoutID) > 0 {
		detail := phases()[0].message + " These clusters have no id in the spec, so the function uses their last ids: " + finding.Few(w.withoutID)
		return outcome{state: finding.Succeeded, detail: detail}
	}
	return outcome{state: finding.Succeeded}
}
