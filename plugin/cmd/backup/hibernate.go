package backup

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// NewHibernate command.
func NewHibernate(f factory.Factory) *cobra.Command {
	o := &change.Options{Factory: f}
	command := o.Command(&cobra.Command{
		Use:   "hibernate NAME",
		Short: "Stop the server of a single-node Chroma, and keep its data",
		Long: "Stop the server of a single-node Chroma. The volume, the Service and the version record stay. " +
			"There are no backups meanwhile.\nA continuous backup ends with a last step.\n" +
			"About a minute later, kubectl chroma status says whether that step has saved all writes.",
		Example: `  kubectl chroma hibernate demo

  # Start the server again
  kubectl chroma wake demo`,
	}, hibernate(o, true))
	o.AddForceFlag(command.Flags())
	return command
}

// NewWake command.
func NewWake(f factory.Factory) *cobra.Command {
	o := &change.Options{Factory: f}
	command := o.Command(&cobra.Command{
		Use:     "wake NAME",
		Short:   "Start the server of a hibernated Chroma",
		Long:    "Start the server of a hibernated Chroma on its data.",
		Example: `  kubectl chroma wake demo --wait`,
	}, hibernate(o, false))
	o.AddForceFlag(command.Flags())
	o.AddFollowFlags(command.Flags())
	return command
}

// hibernate stops a server, or starts it again.
func hibernate(o *change.Options, stop bool) func(context.Context, *live.View) (change.Action, error) {
	return func(_ context.Context, v *live.View) (change.Action, error) {
		name := change.Name(v.Object)
		switch {
		case !v.SingleNode():
			return change.Action{}, exit.Errorf(exit.Usage, "%s is distributed, and only single-node Chromas can hibernate", name)
		case v.Chroma.Spec.Hibernate == stop:
			return change.Action{Explanation: fmt.Sprintf("spec.hibernate of %s is %t already.", name, stop)}, nil
		}
		action := o.WithEdit(change.Action{Chroma: v.Object}, change.SpecEdit(v.Object, "hibernate", stop))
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
