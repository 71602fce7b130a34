package deletion

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// singleNode deletes a Chroma under a policy for its PVC.
func (o *options) singleNode(ctx context.Context, v *live.View, policy chroma.PVCDeletionPolicy) error {
	before := policyOf(v.Object, "spec")
	if before != policy {
		err := o.Merge(ctx, v.Object, map[string]any{"spec": map[string]any{"pvcDeletionPolicy": string(policy)}})
		if err != nil && !factory.IsTransient(err) {
			return err
		}
		if err != nil {
			return restore(err, v, before, policy)
		}
	}
	if o.Dry() {
		return o.Delete(ctx, v.Object)
	}
	// Without a PVC the policy does not matter.
	if v.PVC != nil {
		if err := o.inEffect(ctx, v, policy); err != nil {
			return restore(err, v, before, policy)
		}
	}
	if err := o.Delete(ctx, v.Object); err != nil {
		return restore(err, v, before, policy)
	}
	if err := o.data(ctx, v, policy); err != nil {
		return err
	}
	return o.backups(v)
}

// aboutLastStep promises nothing for a running server, because a deleted Chroma has no status for the result.
func aboutLastStep(v *live.View) []string {
	switch arguments := change.Arguments(v.Object); {
	case !live.BackupsOf(v.Object).IsContinuous():
		return nil
	case v.LastStepSaved():
		return []string{"the last step of the continuous backup has saved all writes"}
	case v.Chroma.Spec.Hibernate:
		return []string{"the last writes may be only on the volume. To see why: kubectl chroma status " + arguments}
	default:
		return []string{"the continuous backup tries a last step, but a deleted Chroma cannot confirm it. " +
			"For a confirmation, first run: kubectl chroma hibernate " + arguments}
	}
}

// backups of a deleted Chroma are kept. Those through the API restore only into a running server.
func (o *options) backups(v *live.View) error {
	if v.Chroma.Spec.Backup == nil {
		return nil
	}
	how, flag := "To restore the last one", "--name"
	if last := v.Chroma.Status.Backup; v.Distributed() || last != nil && last.Method == chroma.BackupThroughAPI {
		how, flag = "To restore the last one into an empty Chroma", "--into"
	}
	kept := "Its backups are kept"
	if ptr.Deref(v.Chroma.Spec.Backup.RestoreIfNew, true) {
		kept += ", and the same manifest restores them if it finds no data"
	}
	return o.say("%s. %s: kubectl chroma restore latest --of %s/%s %s NAME --secret %s -n %[3]s",
		kept, how, v.Namespace(), v.Name(), flag, v.Chroma.Spec.Backup.RepositorySecret.Name)
}

// restore says how to undo a change of the policy that this command may have made before it failed.
func restore(err error, v *live.View, before, policy chroma.PVCDeletionPolicy) error {
	if before == policy {
		return err
	}
	return fmt.Errorf("%w\nspec.pvcDeletionPolicy may have changed to %s. "+
		"To restore the old policy: kubectl patch chroma.%s -n %s %s --type merge -p '{\"spec\":{\"pvcDeletionPolicy\":\"%s\"}}'",
		err, policy, chroma.Group, v.Namespace(), v.Name(), before)
}

// policyOf the spec, or the one in effect by the status.
func policyOf(object *unstructured.Unstructured, part string) chroma.PVCDeletionPolicy {
	policy := live.Text(object, part, "pvcDeletionPolicy")
	if policy == "" && part == "spec" {
		return chroma.PVCRetain
	}
	return chroma.PVCDeletionPolicy(policy)
}

// inEffect waits for the policy. The status reports Delete one reconciliation before the PVC gets its owner, so the PVC
// itself is checked too.
func (o *options) inEffect(ctx context.Context, v *live.View, policy chroma.PVCDeletionPolicy) error {
	err := o.Wait(ctx, o.timeout, fmt.Sprintf("the policy %s to take effect", policy), func(ctx context.Context) (bool, error) {
		for _, part := range composites(v) {
			object, err := o.Cluster.Get(ctx, part.GroupVersionKind(), part.GetNamespace(), part.GetName())
			if err != nil || !reports(object, policy) {
				return false, err
			}
		}
		pvc, err := o.Cluster.Find(ctx, cluster.PersistentVolumeClaim(), v.Namespace(), chroma.PVCName(v.Name()))
		if err != nil || pvc == nil {
			return err == nil, err
		}
		return slices.ContainsFunc(pvc.GetOwnerReferences(), v.Owns) == (policy == chroma.PVCDelete), nil
	})
	if apierrors.IsNotFound(err) {
		return fmt.Errorf("the Chroma was deleted in the meantime: %w", err)
	}
	if err != nil {
		return fmt.Errorf("%s was not deleted: %w", change.Name(v.Object), err)
	}
	return nil
}

// reports tells whether the policy is in the spec, and in a status that is about this spec. The status of a claim is a copy
// of the composite's, and its generation is another one.
func reports(object *unstructured.Unstructured, policy chroma.PVCDeletionPolicy) bool {
	observed, _, _ := unstructured.NestedInt64(object.Object, "status", "observedGeneration")
	return policyOf(object, "spec") == policy && policyOf(object, "status") == policy && (live.IsClaim(object) || observed >= object.GetGeneration())
}

// data says what happens to the PVC. With --wait it checks that.
func (o *options) data(ctx context.Context, v *live.View, policy chroma.PVCDeletionPolicy) error {
	name := chroma.PVCName(v.Name())
	if o.wait {
		if err := o.gone(ctx, v); err != nil {
			return err
		}
	}
	switch {
	case v.PVC == nil:
		return o.say("It has no PVC %s.", name)
	case policy == chroma.PVCDelete && !o.wait:
		return o.say("Its PVC %s is deleted too. If the PersistentVolume has the reclaim policy Retain, the data stays on the disk.", name)
	case policy == chroma.PVCRetain && !o.wait:
		return o.say("Its PVC %s is kept. To use it again, create a Chroma with the name %s.", name, v.Name())
	}
	exists, deleting := false, false
	find := func(ctx context.Context) (bool, error) {
		pvc, err := o.Cluster.Find(ctx, cluster.PersistentVolumeClaim(), v.Namespace(), name)
		if err == nil {
			exists = pvc != nil && pvc.GetUID() == v.PVC.GetUID()
			deleting = exists && pvc.GetDeletionTimestamp() != nil
		}
		return err == nil && !exists, err
	}
	if policy == chroma.PVCRetain {
		if _, err := find(ctx); err != nil {
			return err
		}
		if !exists || deleting {
			return exit.Errorf(exit.Unhealthy, "PVC %s was deleted, or is being deleted, although it should be kept", name)
		}
		return o.say("PVC %s was kept. To use it again, create a Chroma with the name %s.", name, v.Name())
	}
	if err := o.Wait(ctx, o.timeout, "the deletion of PVC "+name, find); err != nil {
		if deleting {
			return fmt.Errorf("%w. Something still uses it, a Pod for example", err)
		}
		return err
	}
	return o.say("PVC %s was deleted.", name)
}
