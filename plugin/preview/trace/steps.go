package trace

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// Verbs of writes.
const (
	creates = "creates"
	changes = "changes"
	deletes = "deletes"
	refused = "refused"
)

// Of the steps of a simulation, those that matter to users. Reconciliations without a change are only counted.
func Of(steps []preview.Step, start time.Time) []v1.PlanStep {
	out := []v1.PlanStep{}
	passes := 0
	shown := map[store.Key]map[string]string{}
	for _, step := range steps {
		at := Seconds(step.At, start)
		if step.Change != nil {
			if text := changeOf(*step.Change); text != "" {
				out = append(out, v1.PlanStep{At: at, By: step.Change.Actor, Object: step.Change.Key.String(), Change: text})
			}
			continue
		}
		passes++
		one := passOf(step.Pass, shown)
		switch last := len(out) - 1; {
		case len(one.Writes)+len(one.Status)+len(one.Conditions) > 0 || one.Error != "":
			one.At, one.Pass = at, passes
			out = append(out, one)
		case last >= 0 && out[last].Quiet > 0:
			out[last].At, out[last].Quiet = at, out[last].Quiet+1
		default:
			out = append(out, v1.PlanStep{At: at, Quiet: 1})
		}
	}
	return out
}

// Seconds since the start, in tenths. The simulated times are not more exact.
func Seconds(at, start time.Time) float64 {
	return math.Round(at.Sub(start).Seconds()*10) / 10
}

// passOf is one reconciliation. It is empty if nothing changed.
func passOf(pass *simulator.Reconciliation, shown map[store.Key]map[string]string) v1.PlanStep {
	out := v1.PlanStep{Object: pass.Composite.String(), Conditions: conditionsOf(pass, shown)}
	for _, write := range pass.Writes {
		if write.Key == pass.Composite {
			out.Status = append(out.Status, statusOf(write)...)
		} else if one := writeOf(write); one.Verb != "" {
			out.Writes = append(out.Writes, one)
		}
	}
	if pass.Err != nil {
		out.Error = fmt.Sprintf("%s: %v", pass.Outcome, pass.Err)
	}
	return out
}

func writeOf(write simulator.Write) v1.PlanWrite {
	out := v1.PlanWrite{Role: write.Role(), Object: write.Key.String()}
	switch {
	case write.Err != nil:
		out.Verb, out.Error = refused, write.Err.Error()
	case write.Outcome == store.OutcomeCreated:
		out.Verb = creates
	case write.Outcome == store.OutcomeMarked, write.Outcome == store.OutcomeRemoved:
		out.Verb = deletes
	default:
		for _, difference := range write.Differences() {
			switch {
			case strings.HasPrefix(difference.Path, "metadata.labels.crossplane.io/"):
				// Crossplane removes its labels before a deletion.
			case write.Key.GVK.Kind == "Secret" && !strings.HasPrefix(difference.Path, "metadata."):
				out.Changes = append(out.Changes, difference.Path+": (left out)")
			case strings.HasPrefix(difference.Path, "metadata.annotations."+protocol.AnnotationReconcileRequest):
				out.Changes = append(out.Changes, "provider-kubernetes reconciles it at once")
			default:
				out.Changes = append(out.Changes, difference.String())
			}
		}
		if len(out.Changes) > 0 {
			out.Verb = changes
		}
	}
	return out
}

// statusOf the composite, as far as it changes and matters to users. Conditions are printed separately.
func statusOf(write simulator.Write) []string {
	internal := []string{"observedGeneration", "podUID", "dataSchema", "dataVersions", "dataAttempt", "dataAttempt.state", "claimConditionTypes", "conditions"}
	var out []string
	for _, difference := range write.Differences() {
		if field, found := strings.CutPrefix(difference.Path, "status."); found && !slices.Contains(internal, field) {
			out = append(out, field+": "+heldChange.ReplaceAllString(simulator.Short(difference.After), "heldChange: ID"))
		}
	}
	return out
}

// conditionsOf a reconciliation that are different from those before.
func conditionsOf(pass *simulator.Reconciliation, shown map[store.Key]map[string]string) []v1.Condition {
	if len(pass.Calls) == 0 {
		return nil
	}
	if shown[pass.Composite] == nil {
		shown[pass.Composite] = map[string]string{}
	}
	before := shown[pass.Composite]
	var out []v1.Condition
	for _, condition := range pass.Calls[len(pass.Calls)-1].Response.GetConditions() {
		text := condition.GetStatus().String() + condition.GetReason() + condition.GetMessage()
		if before[condition.GetType()] == text {
			continue
		}
		before[condition.GetType()] = text
		status := strings.TrimPrefix(condition.GetStatus().String(), "STATUS_CONDITION_")
		out = append(out, v1.Condition{
			Type: condition.GetType(), Status: status[:1] + strings.ToLower(status[1:]), Reason: condition.GetReason(), Message: condition.GetMessage(),
		})
	}
	return out
}

// changeOf others than the function. It is empty if it does not matter to users.
func changeOf(change store.Change) string {
	name := change.Key.String()
	switch {
	case change.Key.GVK.Kind == "Node":
		return ""
	case change.Key.GVK.Kind == "Pod" && untyped.Text(change.After, "metadata", "labels", values.LabelName) == values.ChartName:
		return "" // The simulator has only some Pods of a Vald.
	case change.Outcome == store.OutcomeCreated:
		return "created " + name
	case change.Outcome == store.OutcomeRemoved:
		return "removed " + name
	case change.Subresource != "status" || change.Key.GVK.Kind == "Chroma":
		return ""
	}
	for _, kind := range []string{"Ready", "Synced"} {
		was, _, _ := simulator.Condition(change.Before, kind)
		is, because, _ := simulator.Condition(change.After, kind)
		if was != is && is != "" {
			return strings.TrimSpace(fmt.Sprintf("%s: %s=%s %s", name, kind, is, because))
		}
	}
	return ""
}

// heldChange matches the id of a held change. That of a simulation allows nothing in a cluster.
var heldChange = regexp.MustCompile(`heldChange: [0-9a-f]+`)
