package feature

import (
	"maps"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// TTLWaiting is the time to the next reconciliation while something has to change that Crossplane does not watch.
const TTLWaiting = 10 * time.Second

// Input is what each feature gets for its decision.
type Input struct {
	protocol.State

	// Facts fill the placeholders that all findings about this composite share, like its name.
	Facts finding.Facts
	// Previous is the feature's own condition after the last reconciliation.
	Previous Condition
	// ReadOnly says that a newer function has written the state, so all composed resources must stay unchanged.
	ReadOnly bool
}

// Writable returns the resources that a feature may send.
func (in Input) Writable(resources ...protocol.Resource) []protocol.Resource {
	if in.ReadOnly {
		return nil
	}
	return resources
}

// Report returns a condition with a finding.
func (in Input) Report(
	kind finding.ConditionType,
	status metav1.ConditionStatus,
	found finding.Finding,
) []reconcile.Condition {
	return []reconcile.Condition{protocol.Condition(kind, status, found.With(in.Facts))}
}

// A Result is the part of one feature in a response.
type Result struct {
	// Resources to apply, keep or delete. The protocol keeps an observed resource that no feature mentions.
	Resources []protocol.Resource
	// Questions are those that only this decision needs.
	Questions  map[string]reconcile.Requirement
	Conditions []reconcile.Condition
	// Unready says why clients cannot reach or use a ready server, or why it is open to all.
	Unready finding.Finding
	// TTL is the longest time to the next reconciliation. Zero: the feature waits for nothing.
	TTL time.Duration
}

// Merge returns one result with the parts of all. The conditions keep their order.
func Merge(results ...Result) Result {
	merged := Result{Questions: map[string]reconcile.Requirement{}}
	for _, result := range results {
		merged.Resources = append(merged.Resources, result.Resources...)
		merged.Conditions = append(merged.Conditions, result.Conditions...)
		merged.Unready = finding.First(merged.Unready, result.Unready)
		maps.Copy(merged.Questions, result.Questions)
		merged.TTL = Sooner(merged.TTL, result.TTL)
	}
	return merged
}

// Sooner returns the shorter of two times to the next reconciliation. Zero waits for nothing, so the other one counts.
func Sooner(ttl, other time.Duration) time.Duration {
	if ttl == 0 || other > 0 && other < ttl {
		return other
	}
	return ttl
}

// A Condition is what the function reported in the last reconciliation. It has no message, because no decision reads
// our own messages.
type Condition struct {
	Status metav1.ConditionStatus
	Reason finding.Reason
	Since  time.Time
}

// Conditions returns the conditions of a status by their type.
func Conditions(stored []metav1.Condition) map[finding.ConditionType]Condition {
	conditions := make(map[finding.ConditionType]Condition, len(stored))
	for _, c := range stored {
		conditions[finding.ConditionType(c.Type)] = Condition{
			Status: c.Status,
			Reason: finding.Reason(c.Reason),
			Since:  c.LastTransitionTime.Time,
		}
	}
	return conditions
}

// Exists says whether the status has the condition.
func (c Condition) Exists() bool { return c != Condition{} }

// Duration returns for how long the condition has had a reason. It is zero if the condition has another reason.
func (c Condition) Duration(reason finding.Reason, now time.Time) time.Duration {
	if c.Reason != reason {
		return 0
	}
	return now.Sub(c.Since)
}
