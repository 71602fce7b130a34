package setup

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
)

// Shared tells whether another application may have installed an object: Chroma's own chart also has the definition of MemberLists.
func Shared(object *unstructured.Unstructured) bool {
	return object.GroupVersionKind() == cluster.CustomResourceDefinition()
}

// CreateMissing applies a shared object unless it exists. apply must not force: a conflict also shows that the object exists.
func CreateMissing(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured, apply func() error) (existed bool, err error) {
	_, err = client.Get(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName())
	// A user who may apply the object need not have the permission to read it.
	if !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
		return err == nil, err
	}
	if err = apply(); apierrors.IsConflict(err) {
		return true, nil
	}
	return false, err
}

// createShared objects that are missing.
func (i Installation) createShared(ctx context.Context) error {
	return i.await(ctx, func() (string, error) {
		for _, object := range i.Before {
			if !Shared(object) {
				continue
			}
			if _, err := CreateMissing(ctx, i.Client, object, func() error { return i.Client.Apply(ctx, object, false, false) }); err != nil {
				return "", err
			}
		}
		return "", nil
	})
}
