package allow

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
)

type untestedOptions struct {
	options
	backup bool
}

func newUntestedUpgrade(f factory.Factory) *cobra.Command {
	o := &untestedOptions{Factory: f, keys: []string{chroma.AnnotationAllowUntestedUpgrade}}
	command := o.Command(&cobra.Command{
		Use:   "untested-upgrade NAME",
		Short: "Allow one version of VecturaDB that was never tested on the data",
		Long: `Allow one version of VecturaDB that was never tested on the data. Back up first: the new version can change the data so that
only a backup brings the earlier version back. If the spec has the image already, the upgrade starts at once.
If the agent does not know the data format of the running version, a backup reads the records through the API.

The command writes the version into the annotation ` + chroma.AnnotationAllowUntestedUpgrade + `.
The annotation allows no other version, no downgrade, and no change back to Chroma.`,
		Example: `  # Back up, and allow the image in the spec
  kubectl chroma allow untested-upgrade demo --backup

  # Allow a version before the upgrade
  kubectl chroma allow untested-upgrade demo --image 1.0.0-preview.10

  # Remove the permission again
  kubectl chroma allow untested-upgrade demo --revoke`,
	}, o.decide)
	flags := command.Flags()
	flags.StringVar(&o.image, "image", "", "allow this image before the upgrade, instead of the one in the spec")
	flags.BoolVar(&o.backup, "backup", false, "back up first, and stop if the backup fails")
	flags.DurationVar(&o.Timeout, "timeout", 0, "how long --backup waits, like 10m; 0 means no limit")
	flags.BoolVar(&o.revoke, "revoke", false, "remove the annotation")
	o.AddForceFlag(flags)
	return command
}

func (o *untestedOptions) decide(ctx context.Context, v *live.View) (change.Action, error) {
	name := change.Name(v.Object)
	switch {
	case o.revoke && o.backup:
		return change.Action{}, exit.Errorf(exit.Usage, "--revoke makes no backup. Omit --backup")
	case o.revoke:
		return o.remove(ctx, v)
	case v.Distributed():
		return change.Action{}, exit.Errorf(exit.Usage, "%s is distributed. Only a single-node Chroma can run VecturaDB", name)
	}
	o.image = change.ImageOf(v, o.image)
	verdict, err := change.Judge(ctx, o.Cluster, v, o.image, v.Object.GetAnnotations())
	if err != nil {
		return change.Action{}, err
	}
	if verdict.Allowed {
		return change.Action{Explanation: verdict.Finding().Text() + " No permission is needed."}, nil
	}
	if len(verdict.Needed) != 1 || verdict.Needed[0].Key != chroma.AnnotationAllowUntestedUpgrade {
		return change.Action{}, exit.Errorf(exit.Refused, "this command does not allow %s: %s", verdict.Image, verdict.Message())
	}
	question := fmt.Sprintf("Do you have a current backup or snapshot, and allow %s on the data of %s?", verdict.Version.Title(), name)
	action := o.write(v, question, map[string]any{chroma.AnnotationAllowUntestedUpgrade: verdict.Needed[0].Value})
	action.Explanation = risks(verdict)
	if o.image != "" {
		action.Next = fmt.Sprintf("kubectl chroma upgrade apply %s --image %s", change.Arguments(v.Object), o.image)
	}
	switch obstacle := backupObstacle(v.Chroma.Status.Volume); {
	case obstacle != "" && o.backup:
		return change.Action{}, exit.Errorf(exit.Refused, "cannot back up %s: %s. Omit --backup. %s", name, obstacle, snapshotAdvice(v))
	case obstacle != "":
		action.Explanation += fmt.Sprintf("\nBackups are not possible: %s. %s", obstacle, snapshotAdvice(v))
	case o.backup:
		annotate := action.Write
		action.Question = fmt.Sprintf("Back up %s, and allow %s on its data?", name, verdict.Version.Title())
		action.Write = func(ctx context.Context) error {
			if err := backups.Create(ctx, &o.Options, v); err != nil {
				return fmt.Errorf("the upgrade was not allowed: %w", err)
			}
			return annotate(ctx)
		}
	case v.Chroma.Spec.Backup == nil:
		action.Explanation += "\nBack up first. This Chroma has no spec.backup, so take a snapshot of its volume."
	default:
		action.Explanation += "\nBack up first, with --backup or with: kubectl chroma backup create " + change.Arguments(v.Object) + " --wait"
	}
	return action, nil
}

// backupObstacle says why the agent cannot back up a volume. Empty: nothing is known against it.
func backupObstacle(volume *chroma.VolumeStatus) string {
	if volume != nil && volume.WithoutWAL {
		return "SQLite's WAL mode does not work on the volume"
	}
	return ""
}

// snapshotAdvice stops the server, because the agent may be unable to repair the snapshot of a running one.
func snapshotAdvice(v *live.View) string {
	return "Stop the server, take a snapshot of its volume, and wake it again. To stop it: kubectl chroma hibernate " +
		change.Arguments(v.Object)
}
