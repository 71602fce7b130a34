package simulator

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// stepName of the one step in each pipeline.
const stepName = "compose"

// applyStatus writes the status that the function wants, with the conditions that are there already.
func (r *reconciliation) applyStatus(wanted *structpb.Struct) error {
	intent := r.key.Object(fromStruct(wanted))
	intent.SetUID(r.object.GetUID())
	if conditions := untyped.At[[]any](r.object, "status", "conditions"); len(conditions) > 0 {
		statusOf(intent)["conditions"] = conditions
	}
	stored, err := r.cluster.store.Apply(intent, store.Options{Actor: ActorCrossplane, Manager: managerComposite, Subresource: "status"})
	if err != nil {
		// Crossplane's copy has lost its resourceVersion, so that it cannot update the status any more.
		r.object.SetResourceVersion("lost")
		return err
	}
	r.object = store.Copy(stored)
	return nil
}

// report writes events, and marks the composite resource with the function's conditions and Crossplane's own.
func (r *reconciliation) report(response *fnv1.RunFunctionResponse, all []desired, unsynced []string) {
	claim, claimed := r.kind.claimOf(r.object)
	for _, result := range response.GetResults() {
		kind, reason := EventNormal, cmp.Or(result.GetReason(), eventCompose)
		if result.GetSeverity() != fnv1.Severity_SEVERITY_NORMAL {
			kind = EventWarning
		}
		r.event(kind, reason, fmt.Sprintf("Pipeline step %q: %s", stepName, result.GetMessage()))
		if claimed && result.GetTarget() == fnv1.Target_TARGET_COMPOSITE_AND_CLAIM {
			r.cluster.event(claim, kind, reason, result.GetMessage())
		}
	}
	r.takeConditions(response.GetConditions())
	var unready []string
	for _, d := range all {
		if slices.Contains(unsynced, d.role) {
			r.event(EventNormal, eventCompose, fmt.Sprintf("Composed resource %q is not yet valid", d.role))
		}
		if !d.ready {
			unready = append(unready, d.role)
			r.event(EventNormal, eventCompose, fmt.Sprintf("Composed resource %q is not yet ready", d.role))
		}
	}
	if len(unsynced) > 0 {
		r.mark(notSynced("Unsynced resources: " + some(unsynced)))
	} else {
		r.mark(synced())
	}
	switch is := response.GetDesired().GetComposite().GetReady(); {
	case is == fnv1.Ready_READY_FALSE:
		r.mark(notReady(reasonCreating))
	case is != fnv1.Ready_READY_TRUE && len(unready) > 0:
		waiting := notReady(reasonCreating)
		waiting.message = "Unready resources: " + some(unready)
		r.mark(waiting)
	default:
		r.mark(ready())
	}
}

// some of the roles by name, and how many more there are, as Crossplane lists them.
func some(roles []string) string {
	const named = 3
	roles = slices.Sorted(slices.Values(roles))
	switch more := len(roles) - named; {
	case more > 0:
		return fmt.Sprintf("%s, and %d more", strings.Join(roles[:named], ", "), more)
	case more == 0:
		return strings.Join(roles[:named-1], ", ") + ", and " + roles[named-1]
	}
	return strings.Join(roles, ", ")
}

// takeConditions of the function, except those that are Crossplane's own.
func (r *reconciliation) takeConditions(conditions []*fnv1.Condition) {
	for _, c := range conditions {
		kind := c.GetType()
		if crossplanesOwn(kind) {
			continue
		}
		status := map[fnv1.Status]string{fnv1.Status_STATUS_CONDITION_TRUE: statusTrue, fnv1.Status_STATUS_CONDITION_FALSE: statusFalse}[c.GetStatus()]
		r.given = append(r.given, kind)
		setCondition(r.object, r.cluster.Now(), condition{kind: kind, status: cmp.Or(status, statusUnknown), reason: c.GetReason(), message: c.GetMessage()})
		shown := untyped.At[[]any](r.object, "status", fieldClaimConditions)
		if c.GetTarget() == fnv1.Target_TARGET_COMPOSITE_AND_CLAIM && !r.kind.Claim.Empty() && !slices.Contains(shown, any(kind)) {
			statusOf(r.object)[fieldClaimConditions] = append(slices.Clone(shown), kind)
		}
	}
}

// fromStruct is the content of a message as the API server reads its JSON: numbers without a fraction are integers.
func fromStruct(s *structpb.Struct) map[string]any {
	out, _ := integers(s.AsMap()).(map[string]any)
	return out
}

// integers makes int64 of all whole numbers, in place.
func integers(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			v[key] = integers(inner)
		}
	case []any:
		for i, inner := range v {
			v[i] = integers(inner)
		}
	case int:
		return int64(v)
	case float64:
		if v == math.Trunc(v) && math.Abs(v) < 1<<53 {
			return int64(v)
		}
	}
	return value
}
