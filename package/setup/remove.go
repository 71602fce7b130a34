package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
)

// Remove the installation, unless it has users.
func (i Installation) Remove(ctx context.Context) error {
	users, err := i.Users(ctx)
	if err != nil {
		return err
	}
	if len(users) > 0 {
		i.Tell(fmt.Sprintf("Nothing was removed, because %s %s exists. To list all: kubectl chroma status -A", users[0].GetKind(), users[0].GetName()))
		return nil
	}
	return i.RemoveUnused(ctx)
}

// Users of the installation. Kubernetes deletes every XChroma with the Configuration, and the others
// need the function, the permissions and the policies.
func (i Installation) Users(ctx context.Context) ([]*unstructured.Unstructured, error) {
	var users []*unstructured.Unstructured
	for _, kind := range []schema.GroupVersionKind{cluster.Chroma(), cluster.XChroma(), cluster.ValdOperatorRelease()} {
		found, err := i.Client.List(ctx, kind, "", "")
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("nothing was removed: %w", err)
		}
		users = append(users, found...)
	}
	return users, nil
}

// RemoveUnused removes an installation in which the caller has found no Users.
func (i Installation) RemoveUnused(ctx context.Context) error {
	for _, object := range i.Removable() {
		// The deletions before it can take minutes, in which a tool can create a Chroma again.
		if object.GroupVersionKind() == packageKind("Configuration") {
			if users, err := i.Users(ctx); err != nil || len(users) > 0 {
				return errors.Join(errors.New("the removal has stopped, because a Chroma or a Vald can exist again. Install function-chroma again"), err)
			}
		}
		if err := i.await(ctx, func() (string, error) { return i.remove(ctx, object) }); err != nil {
			return err
		}
	}
	i.Tell("function-chroma was removed. The PVCs, provider-kubernetes and the definition of MemberLists stay.")
	return nil
}

// Removable objects, in the order in which to delete them. Other applications may use the definition of MemberLists.
func (i Installation) Removable() []*unstructured.Unstructured {
	objects := slices.Concat(i.Before, i.After)
	slices.Reverse(objects)
	return slices.DeleteFunc(objects, func(object *unstructured.Unstructured) bool { return !isOurs(object) })
}

func isOurs(object *unstructured.Unstructured) bool {
	return object.GetLabels()[labelName] == manifests.Name
}

// remove an object, and say what still exists. The provider needs its permissions until the ClusterProviderConfig is gone.
func (i Installation) remove(ctx context.Context, object *unstructured.Unstructured) (string, error) {
	found, err := i.Client.Get(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName())
	if err == nil && isOurs(found) {
		if found.GetDeletionTimestamp() == nil {
			err = i.Client.Delete(ctx, found, false)
		}
		if err == nil && len(found.GetFinalizers()) > 0 {
			return "the deletion of " + found.GetKind() + " " + found.GetName(), nil
		}
	}
	if err != nil && !apierrors.IsNotFound(err) {
		return "", err
	}
	if object.GroupVersionKind() != packageKind("Configuration") {
		return "", nil
	}
	// While a revision depends on the function, Crossplane would install the function again.
	revisions, err := i.Client.List(ctx, packageKind("ConfigurationRevision"), "", "pkg.crossplane.io/package="+object.GetName())
	if len(revisions) == 0 {
		return "", err
	}
	return "the deletion of ConfigurationRevision " + revisions[0].GetName(), nil
}
