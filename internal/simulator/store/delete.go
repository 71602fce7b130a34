package store

import (
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// defaultGracePeriodSeconds of a Pod that has none of its own.
const defaultGracePeriodSeconds = 30

// DeleteOptions of a deletion. The zero value deletes in the background.
type DeleteOptions struct {
	Actor       string
	Propagation metav1.DeletionPropagation
	// UID of the object. Empty: whatever object has the name.
	UID types.UID
	// GracePeriodSeconds of a Pod, its own when nil. 0 removes it at once, as kubectl delete --force does.
	GracePeriodSeconds *int64
}

// Delete an object: at once, or with a mark when finalizers or a grace period hold it.
func (s *Store) Delete(key Key, o DeleteOptions) error {
	defer s.config.Requested(o.Actor)()
	live := s.Peek(key)
	if live == nil {
		return NewNotFound(key)
	}
	if o.UID != "" && o.UID != live.GetUID() {
		return apierrors.NewConflict(key.Resource(), key.Name,
			fmt.Errorf("Precondition failed: UID in precondition: %s, UID in object meta: %s", o.UID, live.GetUID()))
	}
	request := Request{Actor: o.Actor, Verb: VerbDelete, Key: key, Object: live, Before: live}
	if err := s.config.Admission(&request); err != nil {
		return err
	}
	after := Copy(live)
	grace := gracePeriod(after, o.GracePeriodSeconds)
	if live.GetDeletionTimestamp() == nil {
		switch o.Propagation {
		case metav1.DeletePropagationForeground:
			after.SetFinalizers(append(after.GetFinalizers(), metav1.FinalizerDeleteDependents))
		case metav1.DeletePropagationOrphan:
			after.SetFinalizers(append(after.GetFinalizers(), metav1.FinalizerOrphanDependents))
		case metav1.DeletePropagationBackground:
		}
		if hasGeneration(after) {
			after.SetGeneration(after.GetGeneration() + 1)
		}
	} else if left := live.GetDeletionGracePeriodSeconds(); left == nil || grace >= *left {
		return nil // A second deletion can only shorten the grace period.
	}
	after.SetDeletionTimestamp(new(metav1.NewTime(s.config.Now().UTC().Add(time.Duration(grace) * time.Second))))
	after.SetDeletionGracePeriodSeconds(&grace)
	request.Object = after
	s.store(request, OutcomeMarked)
	return nil
}

// gracePeriod is 0 for everything but Pods that run on a node.
func gracePeriod(object *unstructured.Unstructured, asked *int64) int64 {
	phase := untyped.Text(object, "status", "phase")
	if object.GetKind() != kindPod || untyped.Text(object, "spec", "nodeName") == "" || phase == "Failed" || phase == "Succeeded" {
		return 0
	}
	if asked != nil {
		return *asked
	}
	return untyped.At[int64](object, "spec", "terminationGracePeriodSeconds")
}

// deleted says that nothing holds the deletion of the object any longer.
func deleted(object *unstructured.Unstructured) bool {
	grace := object.GetDeletionGracePeriodSeconds()
	return object.GetDeletionTimestamp() != nil && len(object.GetFinalizers()) == 0 && (grace == nil || *grace == 0)
}
