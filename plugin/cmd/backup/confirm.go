package backup

import (
	"context"
	"fmt"
	"regexp"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
)

var lossPattern = regexp.MustCompile(`^[0-9a-f]{8,64}$`)

// confirmLoss with a backup. It always waits, because only the result shows whether there was a loss to confirm.
func confirmLoss(
	ctx context.Context, o *change.Options, v *live.View, id string,
) (change.Action, error) {
	list := "kubectl chroma backup list " + backups.OwnerOf(v.Object).Arguments()
	if !lossPattern.MatchString(id) {
		return change.Action{}, exit.Errorf(exit.Usage,
			"--confirm-loss is %q, but needs at least 8 characters of the ID in the warning. To see it: %s", id, list)
	}
	job, err := backups.JobOf(ctx, o, v, func(job *batchv1.Job) {
		agent := &job.Spec.Template.Spec.Containers[0]
		agent.Args = append(agent.Args, arguments.ConfirmLoss(id))
	})
	return change.Action{Write: func(ctx context.Context) error {
		saved, err := backups.Run(ctx, o, v, job)
		if saved == nil || err != nil {
			return err
		}
		if saved.ConfirmedLoss == "" {
			return exit.Errorf(exit.Unhealthy, "the backup was saved, but it has confirmed no loss. The agent has found "+
				"none after the backup %.8s. To see the backups: %s", id, list)
		}
		_, err = fmt.Fprintf(o.Streams.Out, "The loss after the backup %.8s is confirmed.\n", id)
		return err
	}}, err
}
