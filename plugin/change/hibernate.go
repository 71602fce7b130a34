package change

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// Hibernate stops a server, or starts it again.
func Hibernate(o *Options, stop bool) func(context.Context, *live.View) (Action, error) {
	return func(_ context.Context, v *live.View) (Action, error) {
		name := Name(v.Object)
		switch {
		case !v.SingleNode():
			return Action{}, exit.Errorf(exit.Usage, "%s is distributed, and only single-node Chromas can hibernate", name)
		case v.Chroma.Spec.Hibernate == stop:
			action := Action{Explanation: fmt.Sprintf("spec.hibernate of %s is %t already.", name, stop)}
			if stop && o.Follow { // The server may still be stopping, for example after a timeout of this command.
				action.Write = func(context.Context) error { return nil }
				action.Chroma, action.Stops, action.Failure = v.Object, true, keepsRunning
			}
			return action, nil
		}
		action := o.WithEdit(Action{Chroma: v.Object}, SpecEdit(v.Object, "hibernate", stop))
		if stop {
			// status --watch would wait for a ready server.
			action.Stops, action.Failure, action.Next = true, keepsRunning, "kubectl chroma status "+Arguments(v.Object)
			action.Question = fmt.Sprintf("Stop the server of %s? Its data is kept.", name)
			if live.BackupsOf(v.Object).IsContinuous() {
				action.Notes = []string{"the continuous backup ends with a last step. " +
					"About a minute later, kubectl chroma status says whether it has saved all writes"}
			}
		}
		return action, nil
	}
}

// keepsRunning ends the wait for a stop that will not come. For example, the function keeps a Pod that alone keeps its PVC.
func keepsRunning(v *live.View) error {
	if asleep, _, _ := unstructured.NestedBool(v.Object.Object, "spec", "hibernate"); !asleep {
		return exit.Errorf(exit.Refused, "spec.hibernate of %s is false again, so the server does not stop. If Git has this Chroma, set the field there",
			Name(v.Object))
	}
	stopping := []finding.Reason{finding.Observing, finding.PodTerminating, finding.Hibernated}
	if status.Behind(v) || slices.Contains(stopping, finding.Reason(live.ConditionOf(v.Object, string(finding.ServerReady)).Reason)) {
		return nil
	}
	return exit.Errorf(exit.Refused, "the function cannot stop the server of %s yet. To see why: kubectl chroma explain %s", Name(v.Object), Arguments(v.Object))
}
