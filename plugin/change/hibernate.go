package change

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// Hibernate stops a server, or starts it again.
func Hibernate(o *Options, stop bool) func(context.Context, *live.View) (Action, error) {
	return func(_ context.Context, v *live.View) (Action, error) {
		name := Name(v.Object)
		switch {
		case !v.SingleNode():
			return Action{}, exit.Errorf(exit.Usage, "%s is distributed, and only single-node Chromas can hibernate", name)
		case v.Chroma.Spec.Hibernate == stop:
			return Action{Explanation: fmt.Sprintf("spec.hibernate of %s is %t already.", name, stop)}, nil
		}
		action := o.WithEdit(Action{Chroma: v.Object}, SpecEdit(v.Object, "hibernate", stop))
		if stop {
			action.Question = fmt.Sprintf("Stop the server of %s? Its data is kept.", name)
			if live.BackupsOf(v.Object).IsContinuous() {
				action.Notes = []string{"the continuous backup ends with a last step. " +
					"About a minute later, kubectl chroma status says whether it has saved all writes"}
			}
		}
		return action, nil
	}
}
