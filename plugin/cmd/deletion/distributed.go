package deletion

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// distributed deletes a Chroma whose data is elsewhere, and its MemberLists.
func (o *options) distributed(ctx context.Context, v *live.View) error {
	// Kubernetes deletes the Objects with the Chroma, so read them first.
	holders, listErr := o.Cluster.List(ctx, cluster.Object(), v.Namespace(), selectorOf(v))
	if err := o.Delete(ctx, v.Object); err != nil {
		return err
	}
	if listErr != nil && !cluster.NoKind(listErr) {
		fmt.Fprintf(o.Streams.ErrOut,
			"Warning: the MemberLists stay, because the Objects that hold them cannot be listed. To see the lists: kubectl get memberlists.%s -n %s\n",
			memberListKind().Group, v.Namespace())
	}
	lists := memberLists(v, holders, true)
	if o.Dry() {
		if len(lists) == 0 {
			return nil
		}
		return o.say("Its MemberLists would be deleted too.")
	}
	if err := o.backups(v); err != nil {
		return err
	}
	if !o.wait {
		o.deleteMemberLists(ctx, v.Namespace(), lists)
		return o.say("The data in Postgres and the bucket is kept.")
	}
	if err := o.gone(ctx, v); err != nil { // Its components may still run, and need the lists.
		return err
	}
	objects, err := o.objectsGone(ctx, v)
	// A Chroma that was created again meanwhile has taken over the lists.
	taken := memberLists(v, objects, false)
	// Also after a timeout: a second run of the command would not find the Chroma.
	o.deleteMemberLists(ctx, v.Namespace(), slices.DeleteFunc(lists, func(name string) bool { return slices.Contains(taken, name) }))
	if err != nil {
		return err
	}
	return o.say("%s is deleted. The data in Postgres and the bucket is kept.", change.Name(v.Object))
}

// objectsGone waits for the deletion of the Objects that hold the MemberLists: provider-kubernetes may fail to
// delete them once their namespace is being deleted. It returns the Objects that it saw last.
func (o *options) objectsGone(ctx context.Context, v *live.View) ([]*unstructured.Unstructured, error) {
	var objects []*unstructured.Unstructured
	left := []string{"unknown"}
	selector := selectorOf(v)
	err := o.Wait(ctx, o.timeout, "the deletion of the Objects that hold the MemberLists", func(ctx context.Context) (bool, error) {
		found, err := o.Cluster.List(ctx, cluster.Object(), v.Namespace(), selector)
		if err != nil {
			return false, err
		}
		objects, left = found, nil
		for _, object := range objects {
			// Others belong to a Chroma that was created again, or were orphaned.
			if slices.ContainsFunc(object.GetOwnerReferences(), v.Owns) {
				left = append(left, object.GetName())
			}
		}
		return len(left) == 0, nil
	})
	if err != nil {
		err = fmt.Errorf("%w\n%s is deleted, but not all of its Objects: %s. Do not delete the namespace before they are gone: it can hang in Terminating. "+
			"To list them: kubectl get objects.%s -n %s -l %s", err, change.Name(v.Object), strings.Join(left, ", "), cluster.Object().Group, v.Namespace(), selector)
	}
	return objects, err
}

func selectorOf(v *live.View) string { return chroma.LabelChroma + "=" + v.Name() }

func memberListKind() schema.GroupVersionKind {
	return schema.FromAPIVersionAndKind(chart.MemberListAPIVersion, chart.KindMemberList)
}

// memberLists returns the names of the lists that the Objects of this Chroma hold, or those of other owners. Only an Object
// shows whose a list is: the sysdb removes its labels and owners, and each Chroma uses the same names.
func memberLists(v *live.View, objects []*unstructured.Unstructured, own bool) []string {
	var names []string
	for _, object := range objects {
		if live.Text(object, "spec", "forProvider", "manifest", "kind") == chart.KindMemberList &&
			slices.ContainsFunc(object.GetOwnerReferences(), v.Owns) == own {
			names = append(names, live.Text(object, "spec", "forProvider", "manifest", "metadata", "name"))
		}
	}
	slices.Sort(names)
	return names
}

// deleteMemberLists only warns if it fails, because the Chroma is deleted, and a list that stays does no harm.
func (o *options) deleteMemberLists(ctx context.Context, namespace string, names []string) {
	kind := memberListKind()
	for i, name := range names {
		list, err := o.Cluster.Get(ctx, kind, namespace, name)
		if err == nil {
			err = o.Cluster.Delete(ctx, list, false)
		}
		// After a conflict, the name belongs to a new list.
		if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
			fmt.Fprintf(o.Streams.ErrOut, "Warning: %v\nThe remaining MemberLists do no harm. To delete them: kubectl delete memberlists.%s -n %s %s\n",
				err, kind.Group, namespace, strings.Join(names[i:], " "))
			return
		}
	}
}
