// Package backup has the commands that create and list backups.
package backup

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// New command with its subcommands.
func New(f factory.Factory) *cobra.Command {
	return factory.Group(&cobra.Command{
		Use:   "backup COMMAND",
		Short: "Back up a Chroma or a Vald, and list the last backups",
		Long:  "Back up a Chroma or a Vald, and list the last backups. spec.backup of the object has the schedule and the repository.",
		Example: `  kubectl chroma backup create demo --wait
  kubectl chroma backup list -A`,
	}, newCreate(f), newList(f))
}

func newCreate(f factory.Factory) *cobra.Command {
	o, wait := &change.Options{Factory: f}, false
	var loss string
	decide := func(ctx context.Context, v *live.View) (change.Action, error) {
		if loss != "" {
			return confirmLoss(ctx, o, v, loss)
		}
		job, err := backups.JobOf(ctx, o, v)
		if err != nil {
			return change.Action{}, err
		}
		action := change.Action{Write: func(ctx context.Context) error { return o.Create(ctx, job) }}
		if wait {
			action.Write = func(ctx context.Context) error {
				_, err := backups.Run(ctx, o, v, job)
				return err
			}
		} else {
			action.Next = fmt.Sprintf("kubectl logs -n %s job/%s -f", job.GetNamespace(), job.GetName())
		}
		return action, nil
	}
	command := &cobra.Command{
		Use:   "create NAME | vor/NAME",
		Short: "Back up a Chroma or a Vald now",
		Long:  "Back up a Chroma or a Vald now, with a Job from the CronJob of its scheduled backups. The server keeps working.",
		Example: `  kubectl chroma backup create demo --wait
  kubectl chroma backup create vor/demo --wait

  # After a warning about records that you have deleted on purpose
  kubectl chroma backup create demo --confirm-loss 1a2b3c4d

  # In a script
  kubectl chroma backup create demo --wait --timeout 30m`,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error { return o.Either(command.Context(), args[0], decide) },
	}
	o.AddFlags(command.Flags())
	command.Flags().BoolVar(&wait, "wait", false, "wait until the backup has ended")
	command.Flags().StringVar(&loss, "confirm-loss", "",
		"end the warning about the larger backup with this `ID`, and let retention delete it; implies --wait")
	command.Flags().DurationVar(&o.Timeout, "timeout", 0, "how long --wait waits, like 10m; 0 means no limit")
	return command
}
