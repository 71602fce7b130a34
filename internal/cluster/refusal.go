package cluster

import (
	"errors"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// A Refusal is the cause for which the API server has refused a write.
type Refusal int

// The causes.
const (
	// NoRefusal stands for a success, and for an error that says nothing about the request, like a broken connection.
	NoRefusal Refusal = iota
	// NoPermission says that the user lacks a permission. Another user may be able to write the same object.
	NoPermission
	// OverQuota says that a ResourceQuota has no room for the object.
	OverQuota
	// Rejected says that the validation, a policy or a webhook does not accept the object.
	Rejected
)

var byRBAC = regexp.MustCompile(`cannot \w+ resource "`)

// RefusalOf an error. It has to read the message, because the API server gives the same status and reason to RBAC, quotas and policies.
func RefusalOf(err error) Refusal {
	status, isAnswer := errors.AsType[*apierrors.StatusError](err)
	if !isAnswer {
		return NoRefusal
	}
	switch message, isForbidden := status.Status().Message, apierrors.IsForbidden(status); {
	case isForbidden && byRBAC.MatchString(message):
		return NoPermission
	case isForbidden && strings.Contains(message, "exceeded quota"):
		return OverQuota
	case isForbidden, apierrors.IsInvalid(status), apierrors.IsBadRequest(status):
		return Rejected
	// A webhook can choose any status. For an unknown field or a wrong type, a server-side apply answers 500.
	case strings.Contains(message, "denied the request"), strings.HasPrefix(message, "failed to create typed patch object"):
		return Rejected
	}
	return NoRefusal
}
