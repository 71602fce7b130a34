package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// A comeback gives a Chroma a retained volume back. Each step reads from the cluster whether it is done.
type comeback struct {
	*acceptOptions

	// view is the last one that a step has read.
	view *live.View
	pv   *unstructured.Unstructured
	// newer is the volume that the Chroma gives up. It is empty once its PVC is gone.
	newer replace.Volume
}

func (o *acceptOptions) decideReturn(ctx context.Context, v *live.View) (change.Action, error) {
	pv, err := o.Cluster.Get(ctx, cluster.PersistentVolume(), "", o.retained)
	if apierrors.IsForbidden(err) {
		err = replace.NeedsAdministrator(err, replace.ReturnCommand(v.Object, o.retained))
	}
	if err != nil {
		return change.Action{}, err
	}
	c, name := &comeback{acceptOptions: o, view: v, pv: pv}, change.Name(v.Object)
	if err := c.obstacle(); err != nil {
		return change.Action{}, exit.Errorf(exit.Refused, "%s cannot return to PersistentVolume %s: %w",
			name, o.retained, err)
	}
	if c.isBound() {
		return change.Action{Notes: []string{"the PVC has this volume already"}, Write: c.start}, nil
	}
	c.newer, err = replace.VolumeOf(ctx, o.Cluster, v.PVC)
	if err != nil {
		return change.Action{}, err
	}
	return change.Action{
		Notes:       []string{"if that volume has had a newer version than spec.image, no server starts until you set it"},
		Explanation: strings.Join(append([]string{replace.LastWritesOf(v).String()}, c.newer.Fate()...), "\n"),
		Question:    fmt.Sprintf("Return %s to the data on PersistentVolume %s?", name, o.retained),
		Write:       c.run,
		// The server stops before these writes, so a refusal must come first.
		Edits: []change.Edit{change.AnnotationEdit(v.Object, map[string]any{chroma.AnnotationAcceptPVC: nil, chroma.AnnotationRestore: nil})},
	}, c.checkPermissions(ctx)
}

func (c *comeback) isBound() bool { return live.Text(c.view.PVC, "spec", "volumeName") == c.retained }

func (c *comeback) obstacle() error {
	v, last, pvc := c.view, c.view.Restore(), chroma.PVCName(c.view.Name())
	claim := ptr.Deref(reconcile.Convert[corev1.PersistentVolume](c.pv.Object).Spec.ClaimRef, corev1.ObjectReference{})
	givesUpPVC := last.Runs() && live.RestoreRequest(last.Request).LostPVC == v.Chroma.Status.PVCUID
	switch {
	case claim.Namespace != v.Namespace() || claim.Name != pvc:
		return fmt.Errorf("its spec.claimRef does not name PVC %s/%s, so it can have other data", v.Namespace(), pvc)
	case c.pv.GetDeletionTimestamp() != nil, !c.isBound() && !(replace.Volume{PV: c.pv}).IsRetained():
		return errors.New("it is being deleted, or its reclaim policy is not Retain")
	case v.PodError != nil:
		return v.PodError
	case !status.Paused(v).None():
		return errors.New(status.Paused(v).Message())
	case v.Chroma.Spec.Hibernate:
		return fmt.Errorf("a server must open the data. First run: kubectl chroma wake %s", change.Arguments(v.Object))
	case c.isBound() && v.PVC.GetDeletionTimestamp() != nil:
		return fmt.Errorf("PVC %s is being deleted. Try again when it is gone", pvc)
	case givesUpPVC && !(replace.Volume{PVC: v.PVC}).HasPVC(): // After --cancel, an empty server could start.
		return fmt.Errorf("a restore is replacing PVC %s. Try again when the new PVC exists", pvc)
	case v.PendingRestore() != nil && !v.PendingRestore().Cancel, givesUpPVC:
		return fmt.Errorf("a restore is about to begin. First run: kubectl chroma restore --cancel --into %s -n %s",
			v.Name(), v.Namespace())
	case v.PVC != nil && !c.isBound() && string(v.PVC.GetUID()) != v.Chroma.Status.PVCUID:
		return fmt.Errorf("PVC %s is not the PVC that the Chroma has used. Delete it yourself first", pvc)
	}
	return nil
}

// checkPermissions tries the writes, so that none is forbidden after the server has stopped.
func (c *comeback) checkPermissions(ctx context.Context) error {
	if c.Dry() {
		return nil
	}
	tries := []error{
		c.Cluster.Merge(ctx, c.pv, unbindPatch(), true), c.Cluster.Merge(ctx, c.view.Object, map[string]any{}, true),
	}
	// A quota counts the present PVC too.
	if err := c.Cluster.Create(ctx, c.newPVC(), true); err != nil && cluster.RefusalOf(err) != cluster.OverQuota {
		tries = append(tries, err)
	}
	if c.view.Pod != nil {
		tries = append(tries, c.Cluster.Delete(ctx, c.view.Pod, true))
	}
	forbidden := slices.IndexFunc(tries, apierrors.IsForbidden)
	if forbidden >= 0 {
		return replace.NeedsAdministrator(tries[forbidden], replace.ReturnCommand(c.view.Object, c.retained))
	}
	return c.newer.CheckPermissions(ctx, &c.Options)
}

func (c *comeback) run(ctx context.Context) error {
	for _, step := range []func(context.Context) error{c.save, c.stop, c.cancelRestore, c.bind, c.start} {
		switch err := step(ctx); {
		case errors.Is(err, errEmptied): // The same command would not bring the data back.
			return fmt.Errorf("%w\n%s", err, c.wayOut())
		case err != nil:
			return fmt.Errorf("%w\nTo continue: %s", err, replace.ReturnCommand(c.view.Object, c.retained))
		}
	}
	return nil
}

func (c *comeback) save(ctx context.Context) error {
	if err := c.newer.Retain(ctx, &c.Options); err != nil {
		return err
	}
	// The next restore with the same words is a new one.
	if err := (replace.Intent{}).Store(ctx, &c.Options, c.view.Object); err != nil {
		return err
	}
	return replace.LastWritesOf(c.view).Save(ctx, &c.Options, c.view)
}

// stop deletes the PVC before the Pod, so that the function starts no other server.
func (c *comeback) stop(ctx context.Context) error {
	if !c.Dry() {
		fmt.Fprint(c.Streams.Out, c.newer.ReturnAdvice(c.view.Object), c.newer.DeletionAdvice(replace.Volume{PV: c.pv}))
	}
	if c.newer.HasPVC() {
		if err := c.Delete(ctx, c.newer.PVC); err != nil {
			return err
		}
	}
	return c.await(ctx, "the server to stop", func(v *live.View) (bool, error) {
		if v.Pod == nil || v.Pod.GetDeletionTimestamp() != nil {
			return v.Pod == nil && v.PVC == nil && serverOf(v).Reason == string(finding.PVCLost), nil
		}
		if err := c.Delete(ctx, v.Pod); !apierrors.IsNotFound(err) {
			return false, err
		}
		return false, nil
	})
}

// cancelRestore comes after the stop, because the Chroma would otherwise serve its half-filled volume.
func (c *comeback) cancelRestore(ctx context.Context) error {
	hasEnded := func(v *live.View) bool {
		return !v.Restore().Runs() && !v.Restore().LacksData() && !v.Restore().AwaitsBackup()
	}
	if hasEnded(c.view) {
		return nil
	}
	request, err := cancellation(c.view)
	if err != nil {
		return err
	}
	if err := c.Annotate(ctx, c.view.Object, request); err != nil {
		return err
	}
	return c.await(ctx, "the end of the restore", func(v *live.View) (bool, error) { return hasEnded(v), nil })
}

// unbindPatch keeps the name in claimRef, so that no other PVC can get the volume.
func unbindPatch() map[string]any {
	return map[string]any{"spec": map[string]any{"claimRef": map[string]any{"uid": nil, "resourceVersion": nil}}}
}

func (c *comeback) bind(ctx context.Context) error {
	if err := c.Merge(ctx, c.pv, unbindPatch()); err != nil {
		return err
	}
	err := c.Create(ctx, c.newPVC())
	if c.Dry() && apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

// newPVC has no version record, so the agent reads the one on the volume.
func (c *comeback) newPVC() *unstructured.Unstructured {
	v, pv := c.view, reconcile.Convert[corev1.PersistentVolume](c.pv.Object).Spec
	size, metadata := pv.Capacity.Storage(), v.Chroma.Spec.Storage.Metadata.OrEmpty()
	// A volume that has grown keeps its size, because the status takes the present size from this request.
	if _, largest := live.VolumeSizes(v.Chroma); !largest.IsZero() && largest.Cmp(*size) < 0 {
		size = &largest
	}
	spec := applycorev1.PersistentVolumeClaimSpec().
		WithVolumeName(c.retained).WithStorageClassName(pv.StorageClassName).WithAccessModes(pv.AccessModes...).
		WithResources(applycorev1.VolumeResourceRequirements().
			WithRequests(corev1.ResourceList{corev1.ResourceStorage: *size}))
	spec.VolumeAttributesClassName = pv.VolumeAttributesClassName
	pvc := applycorev1.PersistentVolumeClaim(chroma.PVCName(v.Name()), v.Namespace()).WithSpec(spec).
		WithLabels(metadata.LabelSet()).WithAnnotations(metadata.Annotations).
		WithAnnotations(map[string]string{chroma.AnnotationNeedsData: chroma.AnnotationTrue}).
		WithLabels(map[string]string{chroma.LabelChroma: v.Name(), chroma.LabelManagedBy: chroma.ManagedByOperator})
	return reconcile.Convert[unstructured.Unstructured](pvc)
}

// start a server on the new PVC, and back it up.
func (c *comeback) start(ctx context.Context) error {
	if c.Dry() {
		return nil
	}
	err := c.await(ctx, "the PVC to be bound", func(v *live.View) (bool, error) {
		return c.isBound() && live.Text(v.PVC, "status", "phase") == string(corev1.ClaimBound), nil
	})
	if err != nil {
		return err
	}
	uid := string(c.view.PVC.GetUID())
	if err := c.Annotate(ctx, c.view.Object, map[string]any{chroma.AnnotationAcceptPVC: uid}); err != nil {
		return err
	}
	err = c.await(ctx, "the server", func(v *live.View) (bool, error) {
		if v.Chroma.Status.PVCUID != uid {
			return false, nil
		}
		return serverOf(v).Reason == string(finding.PodReady), cmp.Or(errIfEmptied(v), refusalOfImage(v))
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Streams.Out, "The server is ready on PersistentVolume %s.\n", c.retained)
	return c.backUp(ctx)
}

func (c *comeback) backUp(ctx context.Context) error {
	if c.view.Chroma.Spec.Backup == nil {
		return nil
	}
	object, err := backups.JobOf(ctx, &c.Options, c.view, backups.WithoutRetention, c.declareReturn)
	if err != nil {
		return replace.NotLatest(c.view, err)
	}
	saved, err := backups.Run(ctx, &c.Options, c.view, object)
	if err != nil {
		return replace.NotLatest(c.view, err)
	}
	if err := replace.CheckLatest(saved); err != nil {
		return err
	}
	_, err = fmt.Fprintln(c.Streams.Out, "The returned data is now latest.")
	return err
}

// declareReturn tells the backup that the newer data is abandoned: retention keeps it, and fewer records are no loss.
func (c *comeback) declareReturn(job *batchv1.Job) {
	const replacement = "--replacement="
	agent := &job.Spec.Template.Spec.Containers[0]
	agent.Args = slices.DeleteFunc(agent.Args, func(argument string) bool {
		return strings.HasPrefix(argument, replacement) || strings.HasPrefix(argument, "--restored=")
	})
	agent.Args = append(agent.Args, replacement+c.view.Chroma.Status.PVCUID)
}

func (c *comeback) await(ctx context.Context, what string, isDone func(*live.View) (bool, error)) error {
	if c.Dry() {
		return nil
	}
	return c.WatchView(ctx, c.view, what, func(_ context.Context, now *live.View) (string, bool, error) {
		if err := cmp.Or(now.PVCError, now.PodError); err != nil {
			return "", false, err
		}
		c.view = now
		state, server := "waiting for "+what, serverOf(now)
		// The advice for a lost PVC would mislead here.
		if server.Reason != string(finding.PVCLost) && server.Reason != string(finding.PVCTerminating) {
			state += ": " + server.Message
		}
		done, err := isDone(now)
		return cmp.Or(status.Stalled(now), state), done, err
	})
}

// errIfEmptied is an error if the returned volume has lost its data. With restoreOnCreate, it can be filled already.
func errIfEmptied(v *live.View) error {
	last := ptr.Deref(v.Restore(), chroma.RestoreStatus{})
	isRefilled := last.ID == chroma.RestoreEmptied && v.PVC != nil && last.Time.After(v.PVC.GetCreationTimestamp().Time)
	startedEmpty := v.Chroma.Status.Volume != nil && v.Chroma.Status.Volume.HadNoData()
	if last.EmptiedPVC != v.Chroma.Status.PVCUID && !isRefilled && !startedEmpty {
		return nil
	}
	return exit.Errorf(exit.Unhealthy, "%w, so latest is unchanged", errEmptied)
}

var errEmptied = errors.New("the volume has come back without its data")

// wayOut of a volume without data.
func (c *comeback) wayOut() string {
	if newer := live.Text(c.newer.PV, "metadata", "name"); newer != "" {
		return "To return to the newer volume: " + replace.ReturnCommand(c.view.Object, newer)
	}
	return "To see the next step: kubectl chroma status " + change.Arguments(c.view.Object)
}

// refusalOfImage is an error if no server starts until the user acts. Only the agent sees the version of a volume.
func refusalOfImage(v *live.View) error {
	refusals := []finding.Reason{
		finding.Downgrade, finding.DowngradeChangesFormat, finding.ProductChange, finding.ProductChangeNotKnown,
		finding.UpgradeNotKnown,
	}
	server := serverOf(v)
	if status.Behind(v) || !slices.Contains(refusals, finding.Reason(server.Reason)) {
		return nil
	}
	return exit.Errorf(exit.Refused, "the volume is back, but spec.image may not open it. Set the image that it had. %s",
		server.Message)
}

func serverOf(v *live.View) v1.Condition {
	return live.ConditionOf(v.Reported(), string(finding.ServerReady))
}
