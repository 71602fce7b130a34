package protocol

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// An Owner is the composite resource that composes others.
type Owner struct {
	APIVersion, Kind, Name string
	// Namespace of the composite. Empty: it is cluster-scoped.
	Namespace string
	UID       types.UID
	// Marks says whether an object has the labels of what a composite of this name composes. Without a controller such an
	// object was orphaned (kubectl delete --cascade=orphan), and is adopted.
	Marks func(metav1.Object) bool
	// ClaimBacked composites have a generated name: only the labels tell those of one claim.
	ClaimBacked bool
}

// OwnerOf a request. A label with a value marks what it composes.
func OwnerOf(request reconcile.Request, label, value string) Owner {
	xr := request.XR
	return Owner{
		APIVersion: xr.GetAPIVersion(), Kind: xr.GetKind(), Namespace: xr.GetNamespace(), Name: xr.GetName(), UID: xr.GetUID(),
		Marks:       func(object metav1.Object) bool { return object.GetLabels()[label] == value },
		ClaimBacked: request.ClaimBacked,
	}
}

// ObstacleIn the answer to the question for a name.
func (o Owner) ObstacleIn(found reconcile.Found) Obstacle {
	object := found.Object()
	switch {
	case !found.Answered:
		return NameUnanswered
	case object == nil:
		return None
	}
	return o.ObstacleOf(object)
}

// ObstacleOf an existing object that has the name. Server-side apply would take over the object of another owner silently.
func (o Owner) ObstacleOf(object metav1.Object) Obstacle {
	controller, deleting := metav1.GetControllerOf(object), object.GetDeletionTimestamp() != nil
	switch ours := controller != nil && controller.UID == o.UID; {
	case ours && deleting:
		return Deleting
	case ours:
		return None
	case o.Succeeds(object), deleting:
		return HeldByPredecessor
	case controller == nil && o.Marks(object):
		return None // It was orphaned, and is adopted.
	}
	return HeldByAnother
}

// Succeeds says whether the object has an owner of the same kind and name with another UID: a deleted composite.
func (o Owner) Succeeds(object metav1.Object) bool {
	for _, owner := range object.GetOwnerReferences() {
		if owner.UID == o.UID || owner.Kind != o.Kind || groupOf(owner.APIVersion) != groupOf(o.APIVersion) {
			continue
		}
		if owner.Name == o.Name || o.ClaimBacked && o.Marks(object) {
			return true
		}
	}
	return false
}

func groupOf(apiVersion string) string { return schema.FromAPIVersionAndKind(apiVersion, "").Group }
