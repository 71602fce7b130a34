package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// resume follows a replacement whose old PVC an earlier run has deleted.
func (r *replacement) resume(intent replace.Intent) change.Action {
	last := r.view.Restore()
	r.request = live.RestoreRequest(last.Request)
	action := change.Action{Notes: []string{runsAlready}}
	if r.Dry() {
		return action
	}
	action.Write = func(ctx context.Context) error {
		r.old = replace.Volume{}
		if intent.Volume != "" {
			r.old.PV, _ = r.Cluster.Find(ctx, cluster.PersistentVolume(), "", intent.Volume) // It is only for advice.
		}
		fmt.Fprint(r.Streams.Out, r.old.ReturnAdvice(r.view.Object))
		return r.finish(ctx)
	}
	return action
}

// finish follows the restore and the backup of its data, and prints where the old and the new data are.
func (r *replacement) finish(ctx context.Context) error {
	if err := r.follow(ctx, r.view, r.request.ID); err != nil {
		return err
	}
	r.adviseDeletion(ctx)
	if !r.replace {
		return nil
	}
	const what = "the backup of the restored data"
	err := r.WatchView(ctx, r.view, what, func(_ context.Context, now *live.View) (string, bool, error) {
		r.view = now
		switch last := now.Restore(); {
		case last == nil, last.ID != r.request.ID:
			return "", false, exit.Errorf(exit.Unhealthy, "another restore has replaced this one. %s", seeStatus(now))
		case last.AwaitsBackup():
			return cmp.Or(status.Stalled(now), "waiting for "+what+", in Job "+chroma.ReplacementBackupName(now.Name())),
				false, nil
		}
		server := live.ConditionOf(now.Reported(), string(finding.ServerReady))
		return cmp.Or(status.Stalled(now), server.Message), replace.IsSettled(now), nil
	})
	if err != nil {
		return fmt.Errorf("%w\nThe data is restored, and its backup goes on. %s", err, seeStatus(r.view))
	}
	r.printAbandoned(ctx)
	return errors.Join(r.printLatest(), replace.Intent{}.Store(ctx, &r.Options, r.view.Object))
}

// adviseDeletion of the old volume, now that there is a new one to compare it with.
func (r *replacement) adviseDeletion(ctx context.Context) {
	if r.old.PV == nil {
		return
	}
	// After an error, the new volume is unknown, and the advice says so.
	namespace, name := r.view.Object.GetNamespace(), chroma.PVCName(r.view.Name())
	pvc, _ := r.Cluster.Find(ctx, cluster.PersistentVolumeClaim(), namespace, name)
	inUse, _ := replace.VolumeOf(ctx, r.Cluster, pvc)
	fmt.Fprint(r.Streams.Out, r.old.DeletionAdvice(inUse))
}

// printLatest returns an error if the next disaster would bring the abandoned data back.
func (r *replacement) printLatest() error {
	v, text := r.view, "The restored data is backed up, so it is now latest."
	saved := v.Chroma.Status.Backup
	isSavedSince := saved != nil && saved.Replacement == v.Restore().ID
	switch {
	case v.Chroma.Spec.Backup == nil:
		text = "The restored data is not backed up, because the Chroma has no spec.backup. So latest is unchanged."
	case v.Restore().Replacement != chroma.ReplacementBackedUp && !isSavedSince:
		return replace.NotLatest(v, errors.New("its backup has failed"))
	case replace.CheckLatest(saved) != nil:
		return replace.CheckLatest(saved)
	}
	_, err := fmt.Fprintln(r.Streams.Out, text)
	return err
}

// printAbandoned names the last backup of the old volume. Its server was gone before the new PVC was created.
func (r *replacement) printAbandoned(ctx context.Context) {
	v := r.view
	if v.Chroma.Spec.Backup == nil || v.PVC == nil {
		return
	}
	all, err := backups.List(ctx, &r.Options, v, job.Limits{Start: listStart, End: r.Timeout}, jobFindsAbandoned)
	switch last := replace.Abandoned(all, ownerUID(v), v.PVC.GetCreationTimestamp().Time); {
	case err != nil:
		fmt.Fprintf(r.Streams.ErrOut, "note: cannot name the backup with the abandoned writes: %v\n"+
			"To look for it: kubectl chroma backup list %s\n", err, change.Arguments(v.Object))
	case last == nil, last.Snapshot == r.request.Snapshot && r.request.At == nil:
		fmt.Fprintln(r.Streams.Out, "No backup has later writes. If there were any, only the old volume has them.")
	default:
		fmt.Fprintf(r.Streams.Out,
			"The abandoned writes until %s are still in the backup %.8s. Any later ones are only on the old volume.\n",
			live.Timestamp(last.Time.Time), last.Snapshot)
	}
}
