package restore

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// restoreInto asks the function for a restore into an object that exists, and follows it.
func (o *options) restoreInto(ctx context.Context, snapshot string) error {
	if err := checkSnapshot(snapshot); err != nil {
		return err
	}
	if err := o.choice.Validate(); err != nil {
		return err
	}
	for _, name := range []string{o.secret, o.account} {
		if name != "" && len(validation.IsDNS1123Subdomain(name)) > 0 {
			return exit.Errorf(exit.Usage, "--secret and --service-account take the name of an object in the namespace")
		}
	}
	o.Follow = false // The action itself waits.
	return o.Run(ctx, func(ctx context.Context) (change.Action, error) {
		v, err := o.readTarget(ctx, snapshot)
		if err != nil {
			return change.Action{}, err
		}
		// A sync would overwrite the request. The refusal must come before a volume is touched.
		notes, err := o.Weigh(change.AnnotationEdit(v.Object, map[string]any{chroma.AnnotationRestore: nil}))
		if err != nil {
			return change.Action{}, err
		}
		var action change.Action
		if o.cancel {
			action = o.decideCancel(v)
		} else {
			action, err = o.decideInto(ctx, v, snapshot)
		}
		action.Notes = append(action.Notes, notes...)
		return action, err
	})
}

// readTarget returns the object in --into as soon as it can take a request.
func (o *options) readTarget(ctx context.Context, snapshot string) (*live.View, error) {
	client, v, err := live.Either(ctx, o.Factory, o.into)
	if err != nil {
		return nil, err
	}
	o.Cluster = client
	if err := o.obstacle(v, snapshot); err != nil || v.NextRestoreID() != "" || o.Dry() {
		return v, err
	}
	err = o.WatchView(ctx, v, change.Name(v.Object), func(_ context.Context, now *live.View) (string, bool, error) {
		v = now
		state := "waiting until Crossplane has reconciled " + change.Name(v.Object)
		return state, v.NextRestoreID() != "", o.obstacle(v, snapshot)
	})
	return v, err
}

// obstacle says why the function would not run a restore.
func (o *options) obstacle(v *live.View, snapshot string) error {
	name := change.Name(v.Object)
	switch paused := status.Paused(v); {
	case v.Object.GetDeletionTimestamp() != nil:
		return exit.Errorf(exit.Refused, "%s is being deleted. Create it again when it is gone", name)
	case !paused.None():
		return exit.Errorf(exit.Refused, "cannot restore into %s. %s", name, paused.Message())
	case o.replace && !v.SingleNode():
		return exit.Errorf(exit.Usage, "--replace is for the volume of a single node, and %s is none. "+
			"To bring its records back, use --only-missing or --overwrite", name)
	case o.replace && v.CompositeError() != nil: // The status of a claim can be older than that of its composite.
		return fmt.Errorf("cannot read the current state of %s, so nothing was changed: %w", name, v.CompositeError())
	case v.SingleNode() && v.Chroma.Spec.Hibernate && !o.replace && !o.cancel:
		return exit.Errorf(exit.Refused, "the server of %s is stopped, and the restore writes to it. "+
			"To start the server: kubectl chroma wake %s\n%s", name, change.Arguments(v.Object), o.orReplace(v, snapshot))
	case len(v.RemoteValds()) > 0:
		return exit.Errorf(exit.Refused, "%s delivers its Vald through Objects, so no Pod here can reach it. "+
			"Restore into a ValdOperatorRelease with the delivery Local", name)
	}
	return nil
}

const runsAlready = "this restore runs already"

// intoCommand restores the backup of this command into a Chroma.
func (o *options) intoCommand(object *unstructured.Unstructured, snapshot string) string {
	return o.commandWith(snapshot, "--into", object.GetName(), object.GetNamespace())
}

// commandWith has a flag that names the target, and the flags of this command that choose the backup.
func (o *options) commandWith(snapshot, flag, name, namespace string) string {
	words := []string{"kubectl chroma restore", snapshot, flag, name, "-n", namespace}
	flags := [][2]string{{"--at", o.at}, {"--of", o.of}, {"--secret", o.secret}, {"--service-account", o.account}}
	for _, flag := range flags {
		if flag[1] != "" {
			words = append(words, flag[:]...)
		}
	}
	return strings.Join(words, " ")
}

// orReplace names the command that works in every state of a single node.
// It is empty for a user who asks for some records, and so wants to keep the others.
func (o *options) orReplace(v *live.View, snapshot string) string {
	if o.onlyMissing || o.overwrite || o.choice.IsSet() {
		return ""
	}
	return "To replace the volume and all its data with the backup: " + o.replaceCommand(v.Object, snapshot)
}

// decideInto chooses between a new volume and a restore into what the object has.
func (o *options) decideInto(ctx context.Context, v *live.View, snapshot string) (change.Action, error) {
	request, err := o.requestFor(ctx, v, snapshot)
	if err != nil {
		return change.Action{}, err
	}
	if !v.SingleNode() {
		return o.decideInPlace(v, request)
	}
	r, err := o.newReplacement(ctx, v, request)
	switch {
	case err != nil:
		return change.Action{}, err
	case (r.loss != "" || isFilling(v)) && !isWhole(request):
		return change.Action{}, exit.Errorf(exit.Refused, "%s needs a whole backup for its new volume. "+
			"Omit --only-missing, --overwrite, and the flags that choose or rename", change.Name(v.Object))
	case o.replace, r.loss != "":
		return r.decide(ctx)
	}
	repeats, err := r.repeats(ctx)
	if err != nil {
		return change.Action{}, err
	}
	if repeats {
		request = currentRequest(v)
	}
	return o.decideInPlace(v, request)
}

func (o *options) decideInPlace(v *live.View, request chroma.RestoreRequest) (change.Action, error) {
	action, name, current := change.Action{UID: v.Object.GetUID()}, change.Name(v.Object), currentRequest(v)
	if isOwn(v, request) {
		action.Notes = stepsNotes(v.Object, request.Snapshot)
	}
	isSent := current.ID != "" && isSame(current, request)
	switch {
	case isSent:
		request, action.Notes = current, []string{runsAlready}
	case v.Restore().AwaitsServer():
		return action, exit.Errorf(exit.Refused, "the restore of %s only waits for the server to start. %s\n%s",
			name, seeStatus(v), o.orReplace(v, request.Snapshot))
	case current.ID != "":
		action.Question = fmt.Sprintf("Stop the running restore (%s) of %s, and start this one? "+
			"The records that it has written stay.", current.ID, name)
	}
	if o.overwrite && !isSent {
		action.Question = strings.TrimSpace(action.Question + fmt.Sprintf(
			" Overwrite the records of %s that differ from the backup? Their later changes are lost.", name))
	}
	if v.SingleNode() && !replace.Serves(v) && !isFilling(v) {
		action.Notes = append(action.Notes,
			"this restore waits for the server, which is not ready. "+o.orReplace(v, request.Snapshot))
	}
	action.Write = func(ctx context.Context) error { return o.runInPlace(ctx, v, request, isSent) }
	return action, nil
}

func (o *options) runInPlace(
	ctx context.Context, v *live.View, request chroma.RestoreRequest, isSent bool,
) error {
	if err := o.submit(ctx, v, request, isSent); err != nil || o.Dry() {
		return err
	}
	err := o.follow(ctx, v, request.ID)
	// The agent advises --replace itself when it refuses a backup of files, but not when it refuses records.
	if v.SingleNode() && exit.CodeOf(err) == exit.Refused && isOwn(v, request) && backups.ThroughAPI(v.Chroma.Status.Backup) {
		return fmt.Errorf("%w\n%s", err, o.orReplace(v, request.Snapshot))
	}
	return err
}

// submit a request unless an earlier run has sent it, and wait until the function has accepted it.
func (o *options) submit(ctx context.Context, v *live.View, request chroma.RestoreRequest, isSent bool) error {
	if isSent {
		return o.awaitAcceptance(ctx, v, request)
	}
	if vald, _ := v.LocalVald(ctx, o.Cluster); vald != nil { // Without its Pods, the user gets a warning.
		if err := vald.RefuseOtherIndex(o.Streams.ErrOut, vald.Agents(ctx, o.Cluster), change.Name(v.Object)); err != nil {
			return err
		}
	}
	o.warnOfPolicies(ctx, v, request)
	if err := o.send(ctx, v, request); err != nil {
		return err
	}
	return o.awaitAcceptance(ctx, v, request)
}

func (o *options) decideCancel(v *live.View) change.Action {
	action, name, last := change.Action{UID: v.Object.GetUID()}, change.Name(v.Object), v.Restore()
	keepsOldPVC := awaitsPVCDeletion(v) && replace.Volume{PVC: v.PVC}.HasPVC()
	switch {
	case currentRequest(v).Replace && !keepsOldPVC: // The status says only later that data is missing.
		action.Explanation = fmt.Sprintf("The old PVC is deleted, and --cancel does not bring it back. "+
			"So %s can start empty, and then serves and backs up the data that it has.", name)
		intent := replace.IntentOf(v)
		if intent.ID == currentRequest(v).ID && intent.Volume != "" {
			command := replace.ReturnCommand(v.Object, intent.Volume)
			action.Notes = []string{"to return to the old volume instead, wait for the new PVC, and run: " + command}
		}
		action.Question = "Cancel the restore?"
	case last.LacksData():
		action.Explanation = fmt.Sprintf("The restore (%s) is not complete, so %s is empty or lacks records. "+
			"It then serves and backs up the data that it has, and that backup becomes the latest one.", last.ID, name)
		action.Question = "Cancel the restore?"
	case v.PendingRestore() == nil && !last.Runs() && (last == nil || last.Phase != chroma.RestoreFailed):
		return change.Action{Explanation: name + " has no restore to cancel."}
	}
	request := chroma.RestoreRequest{ID: v.NextRestoreID(), Cancel: true}
	action.Write = func(ctx context.Context) error {
		if err := o.send(ctx, v, request); err != nil {
			return err
		}
		return o.awaitAcceptance(ctx, v, request)
	}
	action.Next = "kubectl chroma status " + backups.OwnerOf(v.Object).Arguments()
	return action
}

// podFor a request has the labels and the identity of the function's Pod.
func podFor(v *live.View, request chroma.RestoreRequest) *job.Transfer {
	t := job.NewTransfer(chroma.ComponentBackup)
	t.Namespace, t.Labels = v.Namespace(), workload.ValdLabels(v.Name(), chroma.ComponentTransfer)
	if v.Chroma != nil {
		t.Labels, t.Nodes = workload.ComponentLabels(v.Name(), chroma.ComponentTransfer), workload.NodesOf(v.Chroma.Spec)
	}
	t.Settings.ServiceAccountName, t.Settings.PodMetadata = request.ServiceAccountName, request.PodMetadata
	t.Settings.Resources = request.Resources
	return t
}

// warnOfPolicies that can keep the Pod of the restore from the server.
func (o *options) warnOfPolicies(ctx context.Context, v *live.View, request chroma.RestoreRequest) {
	if v.Chroma != nil {
		podFor(v, request).WarnOfPolicies(ctx, o.Cluster, o.Streams.ErrOut, job.Endpoint(v.Chroma))
		return
	}
	vald, _ := v.LocalVald(ctx, o.Cluster) // The error is about its Pods.
	if vald == nil {
		return
	}
	if !vald.Values.Admits(v.Name()) { // Helm would undo an edit of these policies.
		fmt.Fprintln(o.Streams.ErrOut, "Warning: the NetworkPolicies of Vald's chart may keep out the restore. "+
			"If a change is held, revert it.")
	} else if at, err := vald.Values.Addresses(v.Namespace(), 1); err == nil { // The function reports the error.
		podFor(v, request).WarnOfPolicies(ctx, o.Cluster, o.Streams.ErrOut, append([]string{at.Gateway}, at.Agents...)...)
	}
}
