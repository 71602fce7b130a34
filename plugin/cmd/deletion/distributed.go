package deletion

import (
	"context"
	"fmt"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// distributed deletes a Chroma whose data is elsewhere. With --wait it also waits for the Objects that hold the MemberLists:
// provider-kubernetes cannot delete those of an earlier function once their namespace is being deleted.
func (o *options) distributed(ctx context.Context, v *live.View) error {
	if err := o.Delete(ctx, v.Object); err != nil || o.Dry() {
		return err
	}
	if err := o.backups(v); err != nil {
		return err
	}
	if !o.wait {
		return o.say("The data in Postgres and the bucket is kept.")
	}
	if err := o.gone(ctx, v); err != nil {
		return err
	}
	left := []string{"unknown"}
	selector := chroma.LabelChroma + "=" + v.Name()
	err := o.Wait(ctx, o.timeout, "the deletion of the Objects that hold the MemberLists", func(ctx context.Context) (bool, error) {
		objects, err := o.Cluster.List(ctx, cluster.Object(), v.Namespace(), selector)
		if err != nil {
			return false, err
		}
		left = nil
		for _, object := range objects {
			// Others belong to a Chroma that was created again, or were orphaned.
			if slices.ContainsFunc(object.GetOwnerReferences(), v.Owns) {
				left = append(left, object.GetName())
			}
		}
		return len(left) == 0, nil
	})
	if err != nil {
		return fmt.Errorf("%w\n%s is deleted, but not all of its Objects: %s. Do not delete the namespace before they are gone: it can hang in Terminating. "+
			"To list them: kubectl get objects.%s -n %s -l %s", err, change.Name(v.Object), strings.Join(left, ", "), cluster.Object().Group, v.Namespace(), selector)
	}
	return o.say("%s is deleted. The data in Postgres and the bucket is kept.", change.Name(v.Object))
}
