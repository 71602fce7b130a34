package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
)

// A replacement gives a single node a new volume with a backup. With request.Replace, the user has declared the loss
// of the old volume. Otherwise the cluster proves it.
type replacement struct {
	*options

	view    *live.View
	request chroma.RestoreRequest
	// command is what the user has typed, with --replace.
	command string
	old     replace.Volume
	// loss is the sentence that proves it. Empty: it is declared, or the volume is not lost.
	loss string
	// isSent says that an earlier run has sent the request.
	isSent bool
}

// replaceCommand has the flags of this command that choose the backup.
func (o *options) replaceCommand(object *unstructured.Unstructured, snapshot string) string {
	return o.intoCommand(object, snapshot) + " --replace"
}

// newReplacement finds the volume that a request would give up.
func (o *options) newReplacement(
	ctx context.Context, v *live.View, request chroma.RestoreRequest,
) (*replacement, error) {
	r := &replacement{options: o, view: v, request: request, command: o.replaceCommand(v.Object, request.Snapshot)}
	if !strings.Contains(request.Of, "/") { // The agent lists the backups of one namespace.
		r.request.Of = v.Namespace() + "/" + request.Of
	}
	r.request.LostPVC, r.request.Replace = v.Chroma.Status.PVCUID, o.replace
	if o.rewind != nil {
		r.request.At = new(metav1.NewTime(o.rewind.at))
	}
	// A server has newer data than any backup, also with a PVC in the phase Lost.
	if !o.replace && (r.request.LostPVC == "" || replace.Serves(v)) {
		return r, nil
	}
	return r, r.findVolume(ctx, v)
}

// findVolume reads the old volume, and looks for a proof of its loss unless that is declared.
func (r *replacement) findVolume(ctx context.Context, v *live.View) (err error) {
	name, server := chroma.PVCName(v.Name()), live.ConditionOf(v.Reported(), string(finding.ServerReady))
	switch {
	case v.PVCError != nil:
		return fmt.Errorf("cannot tell whether PVC %s is lost, so nothing was changed: %w", name, v.PVCError)
	case v.PVC == nil, string(v.PVC.GetUID()) == r.request.LostPVC:
	case isFilling(v) && server.Reason != string(finding.PVCLost): // The function has just created this PVC.
		return nil
	default:
		return exit.Errorf(exit.Refused, "PVC %s is not the PVC that %s has used, and can have other data. "+
			"Delete it yourself and run the command again, or use it: kubectl chroma volume accept %s",
			name, change.Name(v.Object), change.Arguments(v.Object))
	}
	r.old, err = replace.VolumeOf(ctx, r.Cluster, v.PVC)
	if err == nil && !r.replace {
		r.loss, err = r.old.ProofOfLoss(ctx, r.Cluster)
	}
	if !apierrors.IsForbidden(err) {
		return err
	}
	scheduled := live.ConditionOf(v.Pod, string(corev1.PodScheduled))
	isPhaseLost := live.Text(v.PVC, "status", "phase") == string(corev1.ClaimLost)
	if r.replace || r.isSent || isPhaseLost || scheduled.Reason == corev1.PodReasonUnschedulable {
		return replace.NeedsAdministrator(err, r.command)
	}
	return nil // Many users cannot read PersistentVolumes or Nodes, and their server may only be starting.
}

// decide checks the backup, and has the question. It stops nothing.
func (r *replacement) decide(ctx context.Context) (change.Action, error) {
	v, intent := r.view, replace.IntentOf(r.view)
	action := change.Action{UID: v.Object.GetUID(), Write: r.run}
	if r.replace {
		switch intent.Stage(r.command, v) {
		case replace.PVCDeleted:
			return r.resume(intent), nil
		case replace.Chosen:
			r.request.Snapshot, r.request.At = intent.Snapshot, intent.At
			action.Notes = []string{"this continues the same command of " + live.Timestamp(intent.Time.Time)}
		case replace.NotBegun:
		}
		if err := cmp.Or(r.checkNewFolder(), r.old.CheckPermissions(ctx, &r.Options)); err != nil {
			return action, err
		}
	}
	warnings, err := r.check(ctx)
	if err != nil {
		return action, err
	}
	current := currentRequest(v)
	r.isSent = current.ID != "" && isSame(current, r.request)
	if r.isSent {
		r.request, action.Notes = current, append(action.Notes, runsAlready)
	}
	action.Explanation = r.explanation(warnings)
	if !r.isSent || r.old.HasPVC() {
		action.Question = r.question()
	}
	return action, nil
}

// checkNewFolder refuses a new volume that would be the old folder, unless that folder has lost its data.
func (r *replacement) checkNewFolder() error {
	if last := r.view.Restore(); last != nil && last.EmptiedPVC != "" && last.EmptiedPVC == r.request.LostPVC {
		return nil
	}
	asNew := *r.options
	asNew.of = cmp.Or(r.of, r.view.Name())
	return r.old.CheckNextDiffers(asNew.commandWith(r.request.Snapshot, "--name", r.view.Name()+"-restored", r.view.Namespace()))
}

// check the backup, and put its ID into the request. A volume that is provably lost has nothing to lose by a try.
func (r *replacement) check(ctx context.Context) (warnings []string, err error) {
	chosen, err := r.choose(ctx, r.view, r.request)
	if err != nil || chosen == nil {
		return nil, err
	}
	if !chosen.isListed {
		for _, note := range stepsNotes(r.view.Object, r.request.Snapshot) {
			warnings = append(warnings, "Warning: "+note)
		}
	}
	r.request.Snapshot = chosen.Snapshot
	if !r.replace {
		return warnings, nil
	}
	ofTarget, err := replace.TargetOf(r.view).Check(chosen.full)
	if err != nil {
		return nil, exit.Errorf(exit.Refused, "the volume was not replaced: %w", err)
	}
	return append(warnings, ofTarget...), r.readChosen(ctx, r.view, r.request)
}

// run has an order in which the same command can continue after each step.
func (r *replacement) run(ctx context.Context) error {
	if err := r.old.Retain(ctx, &r.Options); err != nil {
		return err
	}
	if err := r.prepare(ctx); err != nil {
		return err
	}
	if !r.Dry() { // If the PVC is being deleted, the request alone stops the server.
		fmt.Fprint(r.Streams.Out, r.old.ReturnAdvice(r.view.Object))
	}
	if err := r.submit(ctx, r.view, r.request, r.isSent); err != nil {
		return err
	}
	r.isSent = true
	if err := r.deletePVC(ctx); err != nil || r.Dry() {
		return stillRuns(r.view, err)
	}
	return r.finish(ctx)
}

// prepare a declared replacement. The intent comes first, because a new backup changes the meaning of latest.
func (r *replacement) prepare(ctx context.Context) error {
	if !r.replace {
		return nil
	}
	intent := replace.Intent{
		Command: r.command, Time: metav1.NewTime(r.Now()), Volume: live.Text(r.old.PV, "metadata", "name"),
		ID: r.request.ID, Snapshot: r.request.Snapshot, At: r.request.At, LostPVC: r.request.LostPVC,
	}
	if err := intent.Store(ctx, &r.Options, r.view.Object); err != nil || r.isSent {
		return err
	}
	err := replace.LastWritesOf(r.view).Save(ctx, &r.Options, r.view)
	if errors.Is(err, change.ErrDeclined) && ctx.Err() == nil { // The next run must choose again.
		return errors.Join(err, replace.Intent{}.Store(ctx, &r.Options, r.view.Object))
	}
	if err != nil {
		return err
	}
	return r.checkStillListed(ctx, r.view, r.request, false)
}

// deletePVC deletes the old PVC, if the function waits for that. The volume can have changed since the question.
func (r *replacement) deletePVC(ctx context.Context) error {
	switch {
	case !r.old.HasPVC():
		return nil
	case r.Dry():
		return r.Delete(ctx, r.old.PVC)
	}
	if err := r.checkStillListed(ctx, r.view, r.request, true); err != nil {
		return err
	}
	now, err := r.Reread(ctx, r.view)
	if err != nil {
		return err
	}
	// A request that was refused or cancelled fills no new volume.
	if !isFilling(now) || !awaitsPVCDeletion(now) || currentRequest(now).ID != r.request.ID {
		return now.PVCError
	}
	if err := r.findVolume(ctx, now); err != nil {
		return err
	}
	if !r.replace && r.loss == "" {
		return r.notLost()
	}
	if err := r.old.Retain(ctx, &r.Options); err != nil {
		return err
	}
	return r.Delete(ctx, r.old.PVC)
}

func (r *replacement) notLost() error {
	return exit.Errorf(exit.Refused, "a restore waits for the deletion of PVC %s, but its volume no longer seems lost.\n"+
		"To keep its data: %s\nTo replace it: %s", chroma.PVCName(r.view.Name()), cancelCommand(r.view), r.command)
}

// repeats says whether a command without --replace asks for the restore that fills the new volume already.
func (r *replacement) repeats(ctx context.Context) (bool, error) {
	current := currentRequest(r.view)
	switch {
	case current.LostPVC == "":
		return false, nil
	case awaitsPVCDeletion(r.view):
		return false, r.notLost()
	}
	_, err := r.check(ctx)
	r.request.LostPVC, r.request.Replace = current.LostPVC, current.Replace
	return isSame(r.request, current), err
}
