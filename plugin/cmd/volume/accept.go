package volume

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

type acceptOptions struct {
	change.Options
	empty bool
	// retained is the name of a PersistentVolume.
	retained string
}

func newAccept(f factory.Factory) *cobra.Command {
	o := &acceptOptions{Factory: f}
	command := o.Command(&cobra.Command{
		Use:   "accept NAME",
		Short: "Choose the PVC after a loss, or return to a retained volume",
		Long: `Choose the PVC for a Chroma whose PVC was lost. No server starts before that.

Without --new, the Chroma uses the PVC that now has the name of the lost PVC, for example a PVC that you restored from a
snapshot. With --new, the Chroma starts with an empty PVC, without the lost data. --new needs the name to be free: delete
an existing PVC first.

If the PVC still exists, but its volume has lost the data, --new lets the server start empty on that volume.

With --volume, the Chroma returns to a PersistentVolume that restore --replace has retained. The command stops the
server, and retains its volume too. It ends with a backup, so that the returned data is the latest. After an
interruption, run the same command.`,
		Example: `  # Use the PVC that was restored under the old name
  kubectl chroma volume accept demo

  # Start again without the data
  kubectl chroma volume accept demo --new

  # Undo restore --replace, which has printed the name of the volume
  kubectl chroma volume accept demo --volume pvc-1a2b3c4d`,
	}, o.decide)
	command.Flags().BoolVar(&o.empty, "new", false, "start without the lost data")
	command.Flags().StringVar(&o.retained, "volume", "", "`name` of a retained PersistentVolume to return to")
	command.Flags().DurationVar(&o.Timeout, "timeout", 0, "how long each step of --volume waits; 0 means no limit")
	o.AddForceFlag(command.Flags())
	command.MarkFlagsMutuallyExclusive("new", "volume")
	return command
}

// decide which PVC to accept. The function keeps the annotation, so a value that does not apply now could apply later.
func (o *acceptOptions) decide(ctx context.Context, v *live.View) (change.Action, error) {
	refuse := func(format string, args ...any) (change.Action, error) {
		return change.Action{}, exit.Errorf(exit.Refused, format, args...)
	}
	name, pvc, lost := change.Name(v.Object), chroma.PVCName(v.Name()), v.Chroma.Status.PVCUID
	switch {
	case v.Distributed():
		return refuse("%s is distributed: its data is in Postgres and a bucket, not in a PVC", name)
	case lost == "" && o.retained != "":
		return refuse("%s waits for its new PVC, and can return only when that exists. To see why: kubectl chroma status %s",
			name, change.Arguments(v.Object))
	case lost == "":
		return refuse("%s has not used a PVC yet, so there is nothing to accept", name)
	case v.PVCError != nil:
		return change.Action{}, fmt.Errorf("cannot tell whether PVC %s is lost, so nothing was changed: %w", pvc, v.PVCError)
	case o.retained != "":
		return o.decideReturn(ctx, v)
	case v.PVC != nil && string(v.PVC.GetUID()) == lost && isEmptied(v):
		return o.decideEmptied(v)
	case v.PVC != nil && string(v.PVC.GetUID()) == lost:
		return refuse("PVC %s holds the data of %s: it is not lost", pvc, name)
	case v.PVC != nil && v.PVC.GetDeletionTimestamp() != nil:
		return refuse("PVC %s is being deleted: try again when it is gone", pvc)
	case v.PVC != nil && o.empty:
		return refuse("PVC %s exists: delete it first, or omit --new to use it", pvc)
	case v.PVC == nil && !o.empty:
		return refuse("PVC %s does not exist: restore it under this name, or start with an empty one with --new", pvc)
	}
	action := change.Action{Chroma: v.Object}
	status, value := v.Chroma.Status, chroma.AcceptNewPVCPrefix+lost
	action.Explanation = fmt.Sprintf("Lost:  PVC %s, UID %s, version %s",
		pvc, lost, openedBy(string(status.DataProduct), status.DataVersion, status.DataVersionUnknown))
	action.Question = fmt.Sprintf("Start %s with an empty PVC?", name)
	if !o.empty {
		found, err := describe(v.PVC)
		if err != nil {
			return change.Action{}, err
		}
		value = string(v.PVC.GetUID())
		action.Explanation += fmt.Sprintf("\nFound: PVC %s, UID %s, created %s, version %s",
			pvc, value, found.Created, openedBy(found.Product, found.Version, found.Unknown))
		action.Question = fmt.Sprintf("Use this PVC for %s?", name)
	}
	return o.WithEdit(action, change.AnnotationEdit(v.Object, map[string]any{chroma.AnnotationAcceptPVC: value})), nil
}

// isEmptied says whether the function holds the server back, because the volume has lost its data.
func isEmptied(v *live.View) bool {
	last := v.Restore()
	return last.LacksData() && last.EmptiedPVC == v.Chroma.Status.PVCUID && last.Phase == chroma.RestoreFilling && !last.AwaitsServer()
}

// decideEmptied cancels the restore that the loss has begun. Such a request takes effect once, so it accepts no later loss.
func (o *acceptOptions) decideEmptied(v *live.View) (change.Action, error) {
	name, pvc := change.Name(v.Object), chroma.PVCName(v.Name())
	if !o.empty {
		return change.Action{}, exit.Errorf(exit.Refused, "the volume of PVC %s has lost its data. To start without the data: "+
			"kubectl chroma volume accept %s --new", pvc, change.Arguments(v.Object))
	}
	action := change.Action{
		Chroma:      v.Object,
		Explanation: fmt.Sprintf("The volume of PVC %s has lost its data. If its disk is only not mounted, mount it instead.", pvc),
		Question:    fmt.Sprintf("Start %s without the data?", name),
	}
	if v.Chroma.Spec.Backup != nil {
		action.Explanation += " The backups of the empty server will become the latest ones."
	}
	request, err := cancellation(v)
	return o.WithEdit(action, change.AnnotationEdit(v.Object, request)), err
}

// cancellation returns the annotation that ends the last restore.
func cancellation(v *live.View) (map[string]any, error) {
	text, err := json.Marshal(chroma.RestoreRequest{ID: v.NextRestoreID(), Cancel: true})
	if err != nil {
		return nil, fmt.Errorf("cannot encode the request: %w", err)
	}
	return map[string]any{chroma.AnnotationRestore: string(text)}, nil
}
