package store

import (
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Errors with the messages of the API server.

// NewInvalid is a 422: a field has a value that it cannot have.
func NewInvalid(key Key, format string, args ...any) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusUnprocessableEntity, Reason: metav1.StatusReasonInvalid,
		Message: fmt.Sprintf("%s %q is invalid: ", key.GVK.GroupKind(), key.Name) + fmt.Sprintf(format, args...),
	}}
}

// NewForbidden is a 403: a policy, a quota or a missing permission.
func NewForbidden(key Key, format string, args ...any) error {
	return apierrors.NewForbidden(key.Resource(), key.Name, fmt.Errorf(format, args...))
}

// NewConflict is a 409: the object has changed since the client read it.
func NewConflict(key Key) error {
	return apierrors.NewConflict(key.Resource(), key.Name,
		errors.New("the object has been modified; please apply your changes to the latest version and try again"))
}

// NewNotFound is a 404.
func NewNotFound(key Key) error { return apierrors.NewNotFound(key.Resource(), key.Name) }

// alreadyExists is the answer to a create beside an object, which may be on its way out.
func alreadyExists(key Key, deleting bool) error {
	err := apierrors.NewAlreadyExists(key.Resource(), key.Name)
	if deleting {
		err.ErrStatus.Message = "object is being deleted: " + err.ErrStatus.Message
	}
	return err
}
